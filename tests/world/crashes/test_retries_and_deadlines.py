"""What becomes of the money when retries run out or a bank is late, and a case that nobody answers in time."""

import json

import pytest
from botocore.exceptions import ClientError

from tests.exhaustive.crash.scenarios import Scenario, run
from tests.inprocess.world import DAY, Order

UNCONFIRMED = {"ConfirmarPedido": "antes"}
SOLD, UNDONE, CASE = "CONFIRMADO", "FALHOU_COMPENSADO", "REQUER_INTERVENCAO_HUMANA"


@pytest.mark.parametrize(
    ("card", "faults", "end"),
    [
        ("tok-recusa-saldo", {}, UNDONE),
        ("tok-indisponivel", {}, UNDONE),
        ("tok-indisponivel-2", {}, SOLD),
        ("tok-timeout-sem-cobrar", {}, UNDONE),
        ("tok-500-sem-cobrar", {}, SOLD),
        ("tok-processando", UNCONFIRMED, UNDONE),
        ("tok-cobranca-tardia", UNCONFIRMED, UNDONE),
        ("tok-estorno-lento-3", UNCONFIRMED, UNDONE),
    ],
)
def test_only_a_sale_moves_money(here, card, faults, end):
    ran = run(here, Scenario(card, end, Order(card_token=card, faults=faults)))
    assert not ran.wrongs(end), ran.told(end)
    moved = [sum(payment[kind] for payment in ran.world.payments()) for kind in ("held", "captured", "refunded")]
    assert moved == [0, 21_000 if end == SOLD else 0, 0]
    assert "pendenteDesde" not in ran.world.row("p-1")
    assert [execution.status for execution in ran.world.executions_of("p-1")] == ["SUCCEEDED"]


def test_a_case_nobody_answers_is_asked_again_and_the_old_token_is_refused(here):
    order = Order(card_token="tok-forcar-recusa", faults={"LiberarEstoque": "antes"})
    world = run(here, Scenario("unanswered", CASE, order)).world
    first = world.row("p-1")["tokenDoCaso"]["S"]
    world.settle(world.now + 14 * DAY)
    second = world.row("p-1")["tokenDoCaso"]["S"]
    assert (world.status("p-1"), second == first) == (CASE, False)
    answer = json.dumps({"decisao": "REPROCESSAR", "responsavel": "ana", "justificativa": "teste"})
    with pytest.raises(ClientError, match="TaskTimedOut"):
        world.machines.send_task_success(taskToken=first, output=answer)
    world.machines.send_task_success(taskToken=second, output=answer)
