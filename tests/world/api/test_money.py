"""Orders from POST to GET: what is paid, what is free, and whose fault it is when nothing can be charged."""

from dataclasses import replace

import pytest

from handlers.common import environment
from handlers.deciding.decisions import Choice
from handlers.payments.stripe import Stripe
from infra.local.gateway.tokens import TOKENS, Behaviour
from infra.ops.cases.case import plan
from infra.ops.orders.describe import describe
from infra.ops.orders.order import read_order
from infra.ops.phrases.words import Words
from tests.inprocess.person import cases, decide
from tests.inprocess.world import DAY, HOUR, MINUTE, PRICE
from tests.world.api.test_doors import KEY, cognito, iam, pool

SHOP = iam("loja")
LINE = {"sku": "sku-abc", "quantidade": 2, "precoCentavos": PRICE}
GIFT = {"sku": "sku-ultimo", "quantidade": 1, "precoCentavos": 0}
ORDER = {"pedidoId": "p-1", "itens": [LINE], "valorCentavos": 14000, "cartaoToken": "tok-ok"}
FREE = {"descontoCentavos": 14000, "valorCentavos": 0, "cartaoToken": None}
SAVED = {"cartaoToken": "tok-salvo", "clienteGateway": "cus_NffrFeUfNV2Hib"}
STUCK = "tok-captura-indisponivel"


def body(**changes):
    return {name: value for name, value in (ORDER | changes).items() if value is not None}


def later(world, seconds=2 * HOUR):
    world.scene.call_seconds = 0.005  # a case must come back later than the decision before it
    world.scene.settle(world.scene.now + seconds)
    return world.get("p-1", context=SHOP).body


def place(world, **changes):
    assert world.post(body(**changes), context=SHOP).status == 202
    return later(world)


def paid(order):
    assert order["status"] == "CONFIRMADO"
    return order["pago"], order["pagoCentavos"]


def view(world):
    return describe(read_order(world.scene.target, "p-1"), world.scene.target)


def headline(world):
    seen = view(world)
    return Words().sentence("headline", seen.headline, **seen.facts)


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"cartaoToken": "tok-debito"},
        SAVED,
        {"itens": [LINE, GIFT]},
        {"freteCentavos": 1500, "valorCentavos": 15500},
    ],
    ids=["credit", "debit", "saved card", "gift", "freight"],
)
def test_a_sold_order_is_paid_with_what_the_gateway_captured(world, changes):
    assert paid(place(world, **changes)) == (True, body(**changes)["valorCentavos"]) == (True, world.scene.money())


def test_an_order_that_was_never_captured_is_paid_only_once_a_person_waives_it(world):
    order = place(world, cartaoToken=STUCK)
    assert paid(order) == (False, 0)
    assert "não foi concluído" in order["mensagem"]
    assert decide(world.scene, "p-1", Choice.CLOSE)
    assert paid(later(world)) == (True, 0)


def test_an_order_is_not_paid_until_its_reservation_is_settled(world_with_faults):
    world = world_with_faults
    assert paid(place(world, falhas={"EfetivarReserva": "antes"})) == (False, 14000)
    for choice, expected in ((Choice.CLOSE, False), (Choice.SETTLE, True)):
        assert decide(world.scene, "p-1", choice)
        assert paid(later(world)) == (expected, 14000)


@pytest.fixture
def captured_in_part(world, monkeypatch):
    place(world, cartaoToken=STUCK)
    monkeypatch.setitem(TOKENS, STUCK, Behaviour())
    world.scene.ask(f"/{world.scene.payments()[0]['id']}/capture", amount_to_capture=5000)


def test_a_partial_capture_shows_its_amount_and_a_person_decides_about_the_rest(world, captured_in_part):
    for _ in range(2):
        assert decide(world.scene, "p-1", Choice.RETRY)
        assert paid(later(world, 5 * MINUTE)) == (False, 5000)
    case = cases(world.scene)["p-1"]
    assert (case.cause, case.amount, world.scene.stock_now()[1]) == ("paid_in_part", 9000, "ATIVA")
    assert headline(world) == "The order is confirmed: only R$50.00 were charged, and R$90.00 are not paid."
    assert decide(world.scene, "p-1", Choice.CLOSE)
    assert paid(later(world)) == (True, 5000)
    assert "R$50.00 were charged; another way" in headline(world)
    assert view(world).money_account.total.amount == 5000


def test_a_capture_at_the_gateway_is_not_taken_for_an_expired_authorisation(world, captured_in_part):
    later(world, 8 * DAY)
    world.scene.reconcile()
    assert cases(world.scene)["p-1"].cause == "paid_in_part"


def test_a_partial_capture_that_an_earlier_release_sold_is_not_called_paid(world):
    place(world)
    world.rows["p-1"]["cobranca"]["M"]["capturadoCentavos"] = {"N": "5000"}
    assert paid(later(world)) == (False, 5000)
    assert (view(world).verdict, view(world).next.code) == ("not_paid", "collect")


@pytest.mark.parametrize(
    "look", [lambda scene: decide(scene, "p-1", Choice.RETRY), lambda scene: scene.reconcile()], ids=["retry", "round"]
)
def test_an_expired_authorisation_is_not_called_reserved(world, look):
    place(world, cartaoToken=STUCK)
    later(world, 8 * DAY)
    look(world.scene)
    assert paid(later(world)) == (False, 0)
    seen, case = view(world), cases(world.scene)["p-1"]
    assert (seen.money.code, seen.next.code, case.cause, case.amount) == (
        "expired",
        "decide_collect",
        "hold_gone",
        14000,
    )
    assert [entry.code for entry in seen.money_account.entries] == ["expired"]
    assert [step.code for step in plan([case], Choice.RETRY)] == ["nothing_to_capture"]


@pytest.mark.parametrize(
    "changes",
    [
        FREE,
        FREE | {"cartaoToken": "tok-forcar-recusa"},
        {"itens": None, "sku": "sku-abc", "quantidade": 2, "valorCentavos": 0, "cartaoToken": None},
    ],
    ids=["discount", "with a card", "only a gift"],
)
def test_a_free_order_is_sold_without_the_gateway(world, changes):
    world.post(body(**changes), context=SHOP)
    assert "cartaoToken" not in world.rows["p-1"]
    assert paid(place(world, **changes)) == (True, 0)
    assert world.scene.stock_now() == (8, "EFETIVADA")
    assert not [call for call in world.scene.calls if call.name.startswith("gateway")]
    assert "it is free" in headline(world)


def test_a_free_order_that_fails_is_undone_and_not_paid(world_with_faults):
    order = place(world_with_faults, **FREE, falhas={"ConfirmarPedido": "antes"})
    assert (order["status"], order["pago"], world_with_faults.scene.stock_now()[0]) == ("FALHOU_COMPENSADO", False, 10)


def test_a_gift_needs_stock_like_any_line(world):
    order = place(world, itens=[LINE, GIFT | {"quantidade": 2}])
    assert order["itensRecusados"] == [{"sku": "sku-ultimo", "quantidade": 2, "disponivel": 1}]


def test_an_order_that_costs_something_needs_a_card(world):
    assert world.post(body(cartaoToken=None), context=SHOP).fields == ["cartaoToken"]


@pytest.mark.parametrize("changes", [SAVED, FREE, {"itens": [LINE, GIFT]}], ids=["saved card", "free", "gift"])
@pytest.mark.parametrize(
    ("stack", "caller", "status"),
    [
        ("prod", cognito("ana"), 400),
        ("prod", pool("ana"), 400),
        ("dev", None, 400),
        ("local", cognito("ana"), 400),
        ("local", None, 202),
    ],
)
def test_nobody_but_the_local_stacks_user_stands_for_the_shop(
    world_with_faults, monkeypatch, changes, stack, caller, status
):
    monkeypatch.setenv(environment.STACK, stack)
    assert world_with_faults.post(body(pedidoId=None, **changes), headers=KEY, context=caller).status == status


@pytest.mark.parametrize(("first", "second"), [({}, SAVED), (SAVED | {"clienteGateway": "unknown"}, {})])
def test_a_repeated_order_changes_card_and_customer_together(world, first, second):
    world.post(body(**first), context=SHOP)
    assert paid(place(world, **second)) == (True, 14000)


def test_an_adapter_without_saved_cards_is_not_given_a_customer(world, monkeypatch):
    monkeypatch.setattr(Stripe, "traits", replace(Stripe.traits, saved_cards=False))
    assert place(world, **SAVED)["motivo"] == "RequisicaoRejeitadaError"
    assert "saved_cards_not_supported" in view(world).reason.message


@pytest.mark.parametrize(
    ("changes", "reason", "told"),
    [
        ({"descontoCentavos": 13951, "valorCentavos": 49}, "ValorForaDoLimiteError", "mínimo de R$ 0,50"),
        ({"freteCentavos": 10**8 - 14000, "valorCentavos": 10**8}, "ValorForaDoLimiteError", "máximo de R$ 999.999,99"),
        ({"cartaoToken": "tok-salvo"}, "RequisicaoRejeitadaError", "a loja não conseguiu"),
    ],
)
def test_what_the_gateway_cannot_take_is_not_blamed_on_the_card(world, changes, reason, told):
    order = place(world, **changes)
    assert (order["status"], order["motivo"], order["motivoRecusa"]) == ("FALHOU_COMPENSADO", reason, None)
    assert told in order["mensagem"]
    assert "cartão" not in order["mensagem"]
    assert (view(world).money.code, world.scene.stock_now()[0]) == ("rejected", 10)
    assert view(world).money.transaction is None
