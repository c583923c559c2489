"""A gateway that is half down loses no sales either."""

import os
from collections import Counter
from dataclasses import replace
from functools import partial

import pytest

from handlers.common import environment
from infra.local.gateway import tokens
from infra.local.gateway.answers import UNAVAILABLE
from tests.inprocess.cancelling import customer, get, send
from tests.inprocess.process import Moment
from tests.inprocess.world import HOUR, MINUTE, START, Order
from tests.kit.shop import ONE, QUOTAS, SOLD, UNDONE, GatewayDown, Shop, Waiting, add_table

PLACES = 5
REFUSED_KEY = replace(UNAVAILABLE, status=403, body={"error": {"type": "invalid_request_error"}})
CLOSES_THE_BREAKER = pytest.mark.xfail(
    strict=True, raises=AssertionError, reason="one answer of a bank closes the breaker, and those who waited give up"
)


@pytest.fixture(autouse=True)
def _pix(shop):
    os.environ.update({environment.PAYMENT_METHODS: "cartao pix", environment.QUOTAS_TABLE: QUOTAS})
    add_table(shop, QUOTAS, "cota")


@pytest.fixture
def few_places(monkeypatch):
    for name in ("outage.admission", "outage.marks", "reconciliation.round"):
        monkeypatch.setattr(f"handlers.{name}.MOST_WAITING", PLACES)


def refuse_voids(shop):
    GatewayDown(shop, lambda request: request.path.endswith("cancel"), REFUSED_KEY)


def good_cards_after_ten_minutes(shop):
    for number in range(5):
        shop.order_at(START + 5 * MINUTE, f"good-{number}")
    shop.settle(START + 15 * MINUTE)
    return Counter(shop.status(f"good-{number}") for number in range(5))


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="the customer is told to wait for the gateway")
def test_a_declined_customer_hears_of_it_at_once_although_the_key_for_voids_is_refused(shop):
    refuse_voids(shop)
    shop.order_at(START, "p-1", card_token="tok-recusa-saldo")
    shop.settle(START + MINUTE)
    assert "não faça o pedido de novo" not in get(shop)["mensagem"]
    assert not get(shop).get("podeRefazer"), "not until the payment is voided"


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="orders that wait for a void take every waiting place")
@pytest.mark.usefixtures("few_places")
def test_cards_sell_while_only_the_key_for_voids_is_refused(shop):
    refuse_voids(shop)
    for number in range(PLACES):
        shop.order_at(START, f"declined-{number}", card_token="tok-recusa-saldo")
    assert good_cards_after_ten_minutes(shop) == {SOLD: 5}


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="orders by Pix take every waiting place")
@pytest.mark.usefixtures("few_places")
def test_cards_sell_while_only_pix_payments_cannot_be_made(shop):
    GatewayDown(shop, lambda request: "=pix" in request.form)
    for number in range(PLACES):
        shop.at(START, partial(shop.post, Waiting(f"pix-{number}", ONE)))
    assert good_cards_after_ten_minutes(shop) == {SOLD: 5}


@pytest.mark.parametrize(
    "tenth", ["tok-ok", *(pytest.param(card, marks=CLOSES_THE_BREAKER) for card in ("tok-3ds", "tok-forcar-recusa"))]
)
def test_a_challenge_or_a_decline_does_not_cost_other_customers_their_orders(shop, tenth):
    def authorisations_fail(request):
        if not request.path.endswith("confirm") or shop.now >= START + 15 * MINUTE:
            return False
        payment = shop.gateway.payment(request.path.split("/")[-2])
        return payment.card == "tok-ok" or payment.authenticated

    GatewayDown(shop, authorisations_fail)
    cards = {f"p-{number}": tenth if number % 10 == 9 else "tok-ok" for number in range(30)}
    for number, (order_id, card) in enumerate(cards.items()):
        shop.at(START + 30 * number, partial(shop.post, (Waiting if card == "tok-3ds" else Order)(order_id, ONE, card)))
    shop.settle(START + HOUR)
    assert sum(shop.status(order_id) != SOLD for order_id, card in cards.items() if card == "tok-ok") <= 5


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="'nobody could be asked' is taken for a bank's decline")
@pytest.mark.parametrize(
    "refusal",
    [
        tokens.Refusal("processing_error", "processing_error", "An error occurred."),
        tokens.Refusal("card_declined", "issuer_not_available", "Your card was declined."),
    ],
    ids=["processing_error", "issuer_not_available"],
)
def test_orders_that_waited_out_an_outage_survive_ten_minutes_without_banks(shop, refusal, monkeypatch):
    monkeypatch.setitem(tokens.TOKENS, "tok-ok", card := tokens.TOKENS["tok-ok"])
    shop.outage("authorisations 503", START, 15 * MINUTE)
    for number in range(30):
        shop.order_at(START + 30 * number, f"p-{number}")
    shop.settle(START + 15 * MINUTE)
    waited = [order_id for order_id in shop.orders if shop.status(order_id) == "RECEBIDO"]
    assert len(waited) > 20
    tokens.TOKENS["tok-ok"] = replace(card, refusal=refusal)
    shop.settle(START + 25 * MINUTE)
    tokens.TOKENS["tok-ok"] = card
    shop.settle(START + 2 * HOUR)
    assert sum(shop.status(order_id) != SOLD for order_id in waited) <= 10


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="one customer's failures open the breaker for everybody")
def test_one_customer_with_a_failing_card_does_not_hold_up_the_others(shop):
    body = Order(units=ONE, card_token="tok-indisponivel").body()
    del body["pedidoId"]
    for number in range(80):  # as fast as the quota allows
        shop.at(START + 3 * number, partial(send, shop, "/pedidos", body, key=str(number), caller=customer("ana")))
    others = [f"good-{number}" for number in range(3)]
    for number, order_id in enumerate(others):
        shop.order_at(START + 100 + 61 * number, order_id)
    shop.settle(START + 4 * MINUTE)
    assert [(shop.status(order_id), order_id in shop.waited) for order_id in others] == [(SOLD, False)] * 3


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="errors of AWS count against the order however far apart")
def test_five_passing_errors_hours_apart_do_not_cancel_a_waiting_order():
    shop, errors = Shop(), []
    shop.fault_of = lambda call: errors.pop() if errors and call.function == "CobrarPagamento" else None
    down = GatewayDown(shop)
    shop.place(Order())
    for _ in range(5):
        shop.wait()
        errors.append(Moment.THROTTLED)
    shop.wait()
    down.end()
    assert shop.wait() == SOLD


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="GET says that the order goes on by itself")
def test_a_customer_whose_pix_is_delayed_is_not_told_that_nothing_is_left_to_do():
    shop = Shop()
    GatewayDown(shop)
    shop.place(Waiting())
    assert shop.wait(MINUTE) != UNDONE
    assert "segue sozinho" not in shop.get()["mensagem"]
