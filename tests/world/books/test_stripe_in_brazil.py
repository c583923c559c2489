"""Answers that Stripe documents: refunds draw on the shop's balance, and a Pix has a maximum."""

import pytest

from infra.local.gateway.answers import Answer
from infra.local.gateway.tokens import TOKENS, Behaviour
from tests.inprocess.world import DAY, HOUR
from tests.kit.shop import GatewayDown, Waiting

pytestmark = pytest.mark.usefixtures("offered")


def refuse(shop, path, **error):
    answer = Answer(400, {"error": {"type": "invalid_request_error", **error}})
    return GatewayDown(shop, lambda request: (request.method, request.path) == ("POST", path), answer)


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="a pending refund calls nobody for weeks")
def test_a_refund_that_waits_for_the_shops_own_balance_calls_a_person_within_a_week(shop, monkeypatch):
    # The simulator sends ``pending_reason: insufficient_funds`` with each pending refund.
    monkeypatch.setitem(TOKENS, "tok-sem-saldo", Behaviour(refund_status="pending"))
    shop.sell("tok-sem-saldo")
    shop.cancel()
    shop.wait()
    shop.hear()
    for _ in range(7):
        shop.rounds(after=DAY - 600)
    assert shop.case


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="a refused refund is sent again and again")
def test_a_pix_refund_that_is_refused_for_the_balance_is_not_asked_for_again_at_once(shop):
    refusals = refuse(shop, "/v1/refunds", code="balance_insufficient")
    shop.place(Waiting())
    shop.customer("pay")
    shop.sold()
    shop.cancel()
    shop.wait(3 * DAY)
    assert shop.case
    assert sum(at < refusals.failed_at[0] + HOUR for at in refusals.failed_at) == 1


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="the simulator takes a Pix of any amount")
def test_the_simulator_refuses_a_pix_far_above_its_maximum(shop):
    form = "amount=10000000&currency=brl&payment_method=tok-pix&payment_method_types[]=pix"
    assert shop.gateway.request("POST", "/v1/payment_intents", form).status == 400


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="the customer is not told what else to try")
def test_a_pix_above_its_maximum_is_told_to_use_a_card(shop):
    # The code is assumed: Stripe documents the limit, not its error.
    refuse(shop, "/v1/payment_intents", code="amount_too_large", param="amount")
    shop.place(Waiting())
    shop.wait()
    assert "cartão" in shop.get()["mensagem"]
