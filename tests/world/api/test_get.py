"""``GET /pedidos/{pedidoId}``: an order's status, stage and message."""

from __future__ import annotations

import json

import pytest

from api.chalicelib.order_status import message
from handlers.order.basket import OrderLine
from handlers.order.errors import EstoqueInsuficienteError, PrecoDivergenteError, SkuInexistenteError
from handlers.order.ledger import ChargeState, LedgerCharge
from handlers.order.orders import OrderSummary
from handlers.order.state import OrderState
from handlers.order.status import Status
from tests.inprocess.functions import ORDERS
from tests.inprocess.scene import Scene
from tests.inprocess.scene import charge as ledger_charge
from tests.inprocess.scene import charge as stored_charge
from tests.kit import contract
from tests.world.api.client import TOKEN, URL, ApiClient

STEPS = {"recebido", "cobrando", "confirmando", "confirmado", "desfazendo", "cancelado", "em_analise"}
CASES = [
    ("RECEBIDO", None, None, "recebido", "Pedido recebido"),
    ("RECEBIDO", "INICIADA", None, "cobrando", "reservado, aguardando pagamento"),
    ("RECEBIDO", "APROVADA", None, "confirmando", "Pagamento aprovado"),
    ("RECEBIDO", "RECUSADA", None, "desfazendo", "pagamento não foi aprovado"),
    ("CONFIRMADO", "APROVADA", None, "confirmado", "Pedido confirmado"),
    ("COMPENSANDO", "APROVADA", "ErroInesperado", "desfazendo", "desfazendo"),
    ("FALHOU_SEM_RESERVA", None, "EstoqueInsuficienteError", "cancelado", "não há estoque suficiente"),
    ("FALHOU_SEM_RESERVA", None, "SkuInexistenteError", "cancelado", "não foi encontrado"),
    ("FALHOU_SEM_RESERVA", None, "ReservaCanceladaError", "cancelado", "Nada foi cobrado"),
    (
        "FALHOU_COMPENSADO",
        "RECUSADA",
        "CartaoRecusadoError",
        "cancelado",
        "não tem saldo ou limite suficiente. Nada foi cobrado",
    ),
    ("FALHOU_COMPENSADO", "CANCELADA", "ErroInesperado", "cancelado", "reservado no cartão foi liberado"),
    ("FALHOU_COMPENSADO", "APROVADA", "ErroInesperado", "cancelado", "estorno do valor está em andamento"),
    ("FALHOU_COMPENSADO", None, "States.Timeout", "cancelado", "Nada foi cobrado"),
    ("FALHOU_COMPENSADO", "INICIADA", "GatewayIndisponivelError", "cancelado", "continuamos verificando"),
    ("REQUER_INTERVENCAO_HUMANA", "APROVADA", "ErroInesperado", "em_analise", "em análise"),
    ("RESOLVIDO_MANUALMENTE", "APROVADA", "ErroInesperado", "cancelado", "atendimento"),
]


@pytest.mark.parametrize(("status", "charge", "reason", "step_name", "piece"), CASES)
def test_each_state_has_its_stage_and_its_message_as_the_contract_says(
    world: ApiClient, status: str, charge: str | None, reason: str | None, step_name: str, piece: str
) -> None:
    world.post()
    row = world.rows["p-1"]
    row["status"] = {"S": status}
    if charge:
        row["cobranca"] = ledger_charge(charge)
        if charge == "RECUSADA":
            row["cobranca"]["M"]["recusa"] = {"S": "saldo"}
    if reason:
        row["motivo"] = {"S": reason}
    answer = world.get("p-1")
    assert answer.status == 200
    contract.named("Pedido").validate(answer.body)
    assert (answer.body["status"], answer.body["etapa"], answer.body["motivo"]) == (status, step_name, reason)
    assert piece in answer.body["mensagem"]
    assert answer.body["criadoEm"] == row["criadoEm"]["S"]
    assert answer.body["links"] == {"self": f"{URL}/pedidos/p-1"}
    assert TOKEN not in answer.text


@pytest.mark.parametrize("status", Status)
@pytest.mark.parametrize("charge", [None, *ChargeState])
def test_every_order_has_a_message_that_is_true_about_its_money(status: Status, charge: ChargeState | None) -> None:
    tried = LedgerCharge(charge, "stripe", "pi_1", 1, 0, 0, 0, 1) if charge is not None else None
    state = OrderState(Scene().order(status=status, **({"cobranca": stored_charge(charge)} if charge else {})))
    text = message(OrderSummary("p-1", state, "", "", None, tried))
    assert text.endswith(".")
    if "Nada foi cobrado" in text:
        assert charge in (None, ChargeState.RECUSADA, ChargeState.CANCELADA) or status is Status.FALHOU_SEM_RESERVA
    if "estorno" in text:
        assert charge is ChargeState.APROVADA


def test_the_customer_reads_which_products_stopped_the_order(world: ApiClient) -> None:
    """From the row, as the saga leaves it there."""
    scene = world.shop
    coffee, milk = OrderLine("coffee", 2, 100), OrderLine("milk", 1, 100)
    for error, expected in (
        (EstoqueInsuficienteError("p-1", [(coffee, 1)]), [{"sku": "coffee", "quantidade": 2, "disponivel": 1}]),
        (SkuInexistenteError("p-1", ["coffee", "milk"]), [{"sku": "coffee"}, {"sku": "milk"}]),
        (
            PrecoDivergenteError("p-1", [(coffee, 120), (milk, None)]),
            [
                {"sku": "coffee", "precoCentavos": 100, "precoAtualCentavos": 120},
                {"sku": "milk", "precoCentavos": 100, "precoAtualCentavos": None},
            ],
        ),
    ):
        name = type(error).__name__
        detail = json.dumps({"Error": name, "Cause": json.dumps({"errorType": name, "errorMessage": str(error)})})
        scene.closed_order("p-1", Status.FALHOU_SEM_RESERVA, motivo={"S": name}, detalhe={"S": detail})
        answer = world.get("p-1")
        contract.named("Pedido").validate(answer.body)
        assert answer.body["itensRecusados"] == expected
        scene.tables[ORDERS].clear()


@pytest.mark.parametrize("detail", [None, "", "{}", "[]", '{"Cause": "killed"}', '{"Cause": "{}"}'])
def test_an_order_that_no_product_stopped_names_none(world: ApiClient, detail: str | None) -> None:
    row = world.shop.closed_order("p-1", motivo={"S": "ErroInesperado"})
    if detail is not None:
        row["detalhe"] = {"S": detail}
    assert "itensRecusados" not in world.get("p-1").body


def test_an_unknown_order_is_a_404(world: ApiClient) -> None:
    answer = world.get("p-nenhum")
    assert (answer.status, answer.body["type"]) == (404, "urn:cesta:problema:pedido-nao-encontrado")
    assert answer.headers["Content-Type"] == "application/problem+json"


@pytest.mark.parametrize("order_id", ["", "a b", "é", "x" * 65, "%2e%2e", "a\n", "../x"])
def test_a_malformed_id_is_a_400_that_reads_nothing(world: ApiClient, order_id: str) -> None:
    answer = world.get(order_id)
    assert (answer.status, answer.body["erros"][0]["campo"]) == (400, "pedidoId")
    assert not world.dynamo.requests


def test_a_corrupt_row_is_a_503_that_shows_nothing_of_it(world: ApiClient) -> None:
    world.rows["p-1"] = {"pedidoId": {"S": "p-1"}, "status": {"S": "OUTRO"}, "cartaoToken": {"S": TOKEN}}
    answer = world.get("p-1")
    assert answer.status == 503
    assert "OUTRO" not in answer.text + world.log.getvalue()


def test_links_use_the_stacks_own_url_if_it_is_set(world: ApiClient, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("API_URL_BASE", "http://127.0.0.1:4566/restapis/x/api/_user_request_")
    assert world.post().headers["Location"] == "http://127.0.0.1:4566/restapis/x/api/_user_request_/pedidos/p-1"
