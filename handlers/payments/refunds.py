"""Ends an order's payment without money: cancels it, or gives back what was taken.

EstornarPagamento and DevolverPagamento do this, and a charge that was approved after its order was given up.
"""

from __future__ import annotations

import math
from dataclasses import replace
from enum import StrEnum
from typing import TYPE_CHECKING

from handlers.order.errors import (
    CobrancaIndefinidaError,
    ConflitoTransitorioError,
    ErroInesperado,
)
from handlers.order.gateway import PaymentState, Refund, RefundState, Refusal
from handlers.order.ledger import ChargeState
from handlers.payments.gateways import unchanged

if TYPE_CHECKING:
    from handlers.common.clock import Clock
    from handlers.order.gateway import PaymentGateway
    from handlers.order.ledger import LedgerCharge, OrderPayment, PaymentLedger


class MoneyState(StrEnum):
    """What became of the order's money."""

    NOTHING = "nada"
    CANCELLED = "cancelado"
    REFUNDED = "estornado"
    REFUND_UNDER_WAY = "estorno_em_andamento"
    IN_DOUBT = "em_duvida"
    CLOSED = "encerrado"
    """The order was closed before, so nothing was done."""


def undo_payment(
    order_id: str,
    entry: OrderPayment,
    *,
    ledger: PaymentLedger,
    gateway: PaymentGateway,
    now: Clock,
    window_seconds: float,
    keep_cents: int = 0,
) -> MoneyState:
    """End the payment in the ledger, or raise while its outcome is unknown.

    ``window_seconds``: how long after the last attempt a charge may still turn up at a gateway without a fence.
    ``keep_cents``: the price of what a cancellation leaves of the order.
    """
    charge = entry.charge
    if charge is None or charge.state in (ChargeState.RECUSADA, ChargeState.CANCELADA):
        return MoneyState.NOTHING
    # Before the question, so that its answer is at least this recent.
    asked_at = now()
    ref = charge.ref(order_id)
    # Money that was taken cannot be cancelled, but the customer's bank may have taken it back since.
    payment = gateway.look_up(ref) if charge.taken_cents > 0 else gateway.cancel(ref)
    in_doubt_until = math.ceil(charge.last_attempt + window_seconds)
    if payment is None:
        if asked_at < in_doubt_until:
            raise CobrancaIndefinidaError(order_id, in_doubt_until=in_doubt_until)
        if not ledger.mark_in_doubt(order_id):
            raise _changed(order_id)
        return MoneyState.IN_DOUBT
    match payment.state:
        case PaymentState.CANCELLED:
            if not ledger.cancel_charge(order_id):
                raise _changed(order_id)
            return MoneyState.CANCELLED if charge.state is ChargeState.APROVADA else MoneyState.NOTHING
        case PaymentState.REFUSED if not gateway.traits.fence:
            if not ledger.refuse_charge(order_id, payment.refusal or Refusal.OTHER_CARD):
                raise _changed(order_id)
            return MoneyState.NOTHING
        case PaymentState.TAKEN:
            if not ledger.approve_charge(order_id, payment):
                raise _changed(order_id)
            taken = replace(charge, taken_cents=payment.taken_cents - keep_cents, disputed_cents=payment.disputed_cents)
            known = tuple(replace(r, overdue=asked_at > r.recorded_at + window_seconds) for r in entry.refunds)
            state = _give_back(order_id, taken, known, ledger, gateway)
            if state is MoneyState.IN_DOUBT:
                since = max((refund.recorded_at for refund in known), default=asked_at)
                raise CobrancaIndefinidaError(order_id, in_doubt_until=math.ceil(since + window_seconds), what="refund")
            return state
        case PaymentState.IN_PROGRESS:
            # It is undecided, however long it takes.
            ledger.next_key(order_id, charge.key)
            raise CobrancaIndefinidaError(order_id, in_doubt_until=in_doubt_until)
        case _:
            raise unchanged(order_id, charge, payment, ledger)


def _give_back(
    order_id: str,
    charge: LedgerCharge,
    known: tuple[Refund, ...],
    ledger: PaymentLedger,
    gateway: PaymentGateway,
) -> MoneyState:
    """Refund what is still kept. The gateway's own list comes first: somebody may have refunded at its panel."""
    ref = charge.ref(order_id)
    shown = record_refunds(order_id, gateway.refunds(ref), known, ledger)
    if charge.disputed_cents:
        raise ErroInesperado(
            order_id, "the customer's bank disputes the charge; a refund as well would pay twice: answer the dispute"
        )
    owed = charge.kept_cents(shown)
    if owed > 0 and charge.taken_cents < charge.amount_cents:
        # The gateway would pay two partial refunds, so one in doubt keeps its number, and another amount waits for it.
        unknown = (r for r in known if r.state is RefundState.INICIADO and all(r.number != one.number for one in shown))
        if any(refund.amount_cents != owed and not refund.overdue for refund in unknown):
            return MoneyState.IN_DOUBT
        known = tuple(replace(refund, overdue=False) for refund in known)
    if owed > 0:
        refund = gateway.refund(ref, number=_begin(order_id, known, shown, owed, ledger), amount_cents=owed)
        if refund.state is RefundState.INICIADO:
            return MoneyState.IN_DOUBT
        ledger.record_refund(order_id, refund)
        if refund.state is RefundState.FALHOU:
            raise ErroInesperado(
                order_id,
                f"the gateway did not refund {owed} centavos: {refund.problem}; "
                "mend the cause on its panel, or refund there, then retry the case",
            )
        shown = (*shown, refund)
    under_way = any(refund.state is RefundState.PENDENTE for refund in shown)
    return MoneyState.REFUND_UNDER_WAY if under_way else MoneyState.REFUNDED


def record_refunds(
    order_id: str, shown: tuple[Refund, ...], known: tuple[Refund, ...], ledger: PaymentLedger
) -> tuple[Refund, ...]:
    """Write to the ledger what is news in the gateway's list; returns the list."""
    states = {refund.number: refund.state for refund in known}
    for refund in shown:
        if states.get(refund.number) is not refund.state:
            ledger.record_refund(order_id, refund)
    return shown


def _begin(
    order_id: str, known: tuple[Refund, ...], shown: tuple[Refund, ...], owed: int, ledger: PaymentLedger
) -> str:
    """The number of the refund to ask for: that of a request whose outcome is unknown, or the next.

    A gateway may replay a 500 for a day, so a number is given up after the doubt window. That is safe only because
    everything left is refunded: should both requests arrive, the gateway refuses the second.
    """
    answered = {refund.number for refund in shown}
    for refund in known:
        unknown = refund.state is RefundState.INICIADO and refund.number not in answered
        if unknown and not refund.overdue and refund.amount_cents == owed:
            return refund.number
    number = str(len({refund.number for refund in known} | answered) + 1)
    if not ledger.begin_refund(order_id, number=number, amount_cents=owed):
        raise ConflitoTransitorioError(order_id, "another attempt has just started the refund; try again")
    return number


def _changed(order_id: str) -> ConflitoTransitorioError:
    return ConflitoTransitorioError(order_id, "its payment changed in the ledger just now; try again")
