"""Answers that Stripe's SDK documents and the simulator never gives."""

import pytest

from handlers.order.errors import GatewayIndisponivelError
from handlers.order.gateway import Refusal, Rejection
from tests.gateway.scripted import REF, answers, charge, look_up, payment, stripe_on


@pytest.mark.parametrize(
    ("code", "reason", "expected"),
    [
        ("card_declined", "insufficient_funds", Refusal.BALANCE),
        ("card_declined", "highest_risk_level", Refusal.OTHER_CARD),
        ("expired_card", None, Refusal.DATA),
        (None, None, None),
    ],
)
def test_a_decline_is_still_known_after_the_void_cleared_the_last_error(code, reason, expected):
    latest = {"amount_refunded": 0, "failure_code": code, "outcome": {"reason": reason}}
    voided = payment("canceled", last_payment_error=None, latest_charge=latest)
    assert look_up(answers((200, voided))).refusal is expected


def test_an_attempt_that_failed_inside_stripe_is_no_decline():
    error = {"type": "api_error"}
    failed = (200, payment("requires_payment_method", last_payment_error=error))
    for found in (charge(answers((500, {"error": error}), failed)), look_up(answers(failed))):
        assert (found.refusal, found.rejection) == (None, Rejection("api_error"))


@pytest.mark.parametrize("status", [408, 424])
def test_a_refund_that_broke_off_is_unknown(status):
    with pytest.raises(GatewayIndisponivelError):
        stripe_on(answers((status, {}))).refund(REF, number="1", amount_cents=1)
