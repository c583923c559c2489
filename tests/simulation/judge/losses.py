"""The sales that may be lost: those that docs/outages.md names. A test holds the two lists together."""

from collections import Counter

from tests.simulation.judge.rules import loss
from tests.simulation.judge.sales import ended_at

NOT_SIMULATED = ("If Stripe ends an authorisation with an error of its own",)
"""The gateway's simulator cannot do it, so it excuses nothing."""

_ORDERS_TO_OPEN = 5
_LAST_ATTEMPTS_SECONDS = 10 * 60


@loss("With 0 nothing waits")
def its_time_to_wait_was_over(order, evidence):
    minutes = min(evidence.notes.setting("gatewayWaitMinutes", order.purchase.began_at, ended_at(order)))
    return ended_at(order) >= order.purchase.began_at + 60 * minutes and (order.waited or last_failures(order))


@loss("Free orders, the test orders of `cesta doctor`, and executions that began under saga version 1 never wait")
def its_saga_cannot_wait(order, evidence):
    return _follows_saga_1(order) and last_failures(order)


@loss("When only authorisations fail, up to four orders are cancelled before the breaker opens")
def the_breaker_was_not_open_yet(order, evidence):
    if order.purchase.method == "pix" or not any(one.operation == "confirm" for one in last_failures(order)):
        return False
    confirms = [one for one in evidence.requests if one.operation == "confirm" and not one.is_pix]
    answered_at = bank_answered_at(evidence, ended_at(order))
    since = max(answered_at, ended_at(order) - 3600)
    failing = Counter(one.order for one in confirms if one.failed and since < one.at < ended_at(order) - 60)
    # An order that failed before that answer is not counted, and nor is an attempt whose function crashed.
    earlier = {one.order for one in confirms if one.at <= answered_at + 1}
    # The breaker also hears nothing of orders that could not wait anyway.
    unheard = {one.purchase.id for one in evidence.orders if _cannot_wait(one, evidence)}
    counted = [name for name, times in failing.items() if times > 2 and name not in earlier | unheard]
    return len(counted) < _ORDERS_TO_OPEN and not (order.waited and order.purchase.id in earlier)


@loss("Stripe gives a card that passed 3-D Secure one hour to be authorised")
def its_challenge_expired(order, evidence):
    return met(order, "expired challenge")


@loss("A Pix that was made just as the outage began expires unseen")
def its_pix_expired_unseen(order, evidence):
    made = any(one.operation == "confirm" and one.trouble for one in order.requests)
    return order.purchase.method == "pix" and made and order.waited and not order.announced("PedidoAguardandoPagamento")


@loss("When only Pix codes fail, those orders are cancelled after a step's few retries")
def only_pix_codes_failed(order, evidence):
    return order.purchase.method == "pix" and any(one.operation == "confirm" for one in last_failures(order))


@loss("A rate limit that outlasts a step's few retries cancels the order")
def a_rate_limit_outlasted_its_retries(order, evidence):
    return sum(one.status == 429 for one in last_failures(order)) > 1


@loss("An order in the queue has reserved nothing")
def its_price_changed_twice(order, evidence):
    since, until = order.purchase.began_at, ended_at(order) + 60
    changes = Counter(sku for at, sku in evidence.notes.price_changes if since <= at <= until)
    return order.shown["motivo"] == "PrecoDivergenteError" and any(changes[sku] > 1 for sku in order.purchase.units)


@loss("A short-lived card token expires")
def its_token_expired(order, evidence):
    return met(order, "expired token") and order.shown["motivoRecusa"] == "token_vencido"


def _follows_saga_1(order):
    return any(", saga 1-" in machine for machine in order.machines)


def _cannot_wait(order, evidence):
    minutes = evidence.notes.setting("gatewayWaitMinutes", order.purchase.began_at, ended_at(order))
    return _follows_saga_1(order) or 0 in minutes


def met(order, kind):
    """Whether one of its requests met trouble of that kind."""
    return any(one.trouble is not None and one.trouble.kind == kind for one in order.requests)


def last_failures(order):
    """Its requests that failed shortly before it was given up."""
    end = ended_at(order)
    return [one for one in order.requests if one.failed and end - _LAST_ATTEMPTS_SECONDS < one.at <= end]


def bank_answered_at(evidence, before):
    """When a bank last approved, declined or challenged a card; 0 if none did."""
    cards = (one for one in evidence.requests if one.operation == "confirm" and not one.is_pix)
    return max((one.at for one in cards if one.status in (200, 402) and one.at < before), default=0)
