"""The payment ledger in an order's row: its payment (``cobranca``) and the refunds of it (``estornos``).

No ``cobranca`` means that the card was surely not tried. It holds the gateway's id of the payment, and the id is a
permission: it is written only while the order is RECEBIDO, and only who wrote it, or read it under RECEBIDO, charges.
What the gateway says is written whatever the order's status is. Starting something new depends on the status.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from handlers.common.clock import from_iso, iso
from handlers.common.table import Table, integer, member, optional_integer, optional_text, submap, text
from handlers.order.gateway import Method, PaymentRef, PaymentState, Refund, RefundState, Refusal, Rejection
from handlers.order.row import CANCELLING, CARD_TOKEN, CHARGE, GAVE_UP_AT, REFUNDS, STATUS, UPDATED_AT
from handlers.order.status import Status

if TYPE_CHECKING:
    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock
    from handlers.common.expressions import Change, Value
    from handlers.common.table import Item
    from handlers.order.gateway import Payment

CHARGE_ATTRIBUTES: Final = (
    *("status", "cobranca", "valorCentavos", "cartaoToken", "clienteGateway"),
    *("meio", "urlRetorno", "pagarAte", "desistiuEm"),
)
"""What `PaymentLedger.read_to_charge` reads. Nothing else reads the card token."""

PAYMENT_ATTRIBUTES: Final = ("status", "cobranca", "estornos")
"""What `PaymentLedger.read` reads."""


_STATE: Final = CHARGE / "estado"
_TAKEN: Final = CHARGE / "capturadoCentavos"
_KEY: Final = CHARGE / "chave"
_WANTED: Final = STATUS.equals(Status.RECEBIDO) & GAVE_UP_AT.absent
"""The card is tried only while the customer has not given up."""


class ChargeState(StrEnum):
    """How far a charge got."""

    INICIADA = "INICIADA"  # the card may have been tried
    APROVADA = "APROVADA"  # the money is held or taken
    RECUSADA = "RECUSADA"
    CANCELADA = "CANCELADA"  # the hold was ended, and no money taken


@dataclass(frozen=True)
class LedgerCharge:
    """The payment as we know it."""

    state: ChargeState
    gateway: str  # the gateway and account that was charged, as in the setting `gateways`
    payment_id: str
    amount_cents: int
    taken_cents: int
    first_attempt: int  # epoch seconds
    last_attempt: int  # epoch seconds: at a gateway without a fence, a late charge is waited for from here on
    key: int  # numbers the gateway's idempotency keys
    refusal: Refusal | None = None
    capture_by: int | None = None  # when the hold ends, epoch seconds
    disputed_cents: int = 0
    waived: bool = False  # a person agreed with the customer on another way to pay
    rejection: Rejection | None = None  # why a CANCELADA payment never reached the bank
    expired: bool = False  # the authorisation ended at the gateway, with nothing captured
    abandoned: bool = False  # waived because the order was cancelled unpaid, which is no payment

    @property
    def unpaid_cents(self) -> int:
        """What was neither captured nor waived."""
        return 0 if self.waived else max(self.amount_cents - self.taken_cents, 0)

    def ref(self, order_id: str) -> PaymentRef:
        """For the gateway to find it."""
        return PaymentRef(order_id, self.payment_id, self.amount_cents, self.key)

    def kept_cents(self, refunds: tuple[Refund, ...]) -> int:
        """The money taken and neither given back, nor on its way back, nor disputed by the customer's bank."""
        return self.taken_cents - self.disputed_cents - returned_cents(refunds)


@dataclass(frozen=True)
class OrderToCharge:
    """What a charge needs to know of an order."""

    status: Status
    amount_cents: int
    charge: LedgerCharge | None
    card_token: str | None = field(repr=False)  # None once the order left RECEBIDO
    gateway_customer: str | None = None  # whose saved card it is
    method: Method | None = None  # None if it never waits for its customer
    return_url: str | None = field(default=None, repr=False)
    pay_by: float | None = None  # the customer's deadline, once the order has begun to wait
    gave_up: bool = False


@dataclass(frozen=True)
class OrderPayment:
    """What became of an order's money."""

    status: Status
    charge: LedgerCharge | None
    refunds: tuple[Refund, ...]


class PaymentLedger:
    """The ledger of every order. Each write returns whether its condition held."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock) -> None:
        self._table = Table(client, table, "pedidoId")
        self._now = now

    def read_to_charge(self, order_id: str) -> OrderToCharge | None:
        """With the card token; None if there is no such order."""
        item = self._table.read(order_id, CHARGE_ATTRIBUTES)
        if item is None:
            return None
        return OrderToCharge(
            status=member(item, "status", Status),
            amount_cents=integer(item, "valorCentavos"),
            charge=charge_from(item),
            card_token=optional_text(item, "cartaoToken"),
            gateway_customer=optional_text(item, "clienteGateway"),
            method=method_from(item),
            return_url=optional_text(item, "urlRetorno"),
            pay_by=from_iso(text(item, "pagarAte")) if "pagarAte" in item else None,
            gave_up="desistiuEm" in item,
        )

    def read(self, order_id: str) -> OrderPayment | None:
        """Without the card token; None if there is no such order."""
        item = self._table.read(order_id, PAYMENT_ATTRIBUTES)
        if item is None:
            return None
        return OrderPayment(member(item, "status", Status), charge_from(item), refunds_from(item))

    def is_free(self, order_id: str) -> bool:
        """Whether the order costs nothing, and so never gets a payment."""
        return optional_integer(self._table.read(order_id, ("valorCentavos",)) or {}, "valorCentavos") == 0

    # --- The charge ---

    def begin_charge(self, order_id: str, charge: LedgerCharge, *, card_token: str) -> bool:
        """Record a payment before the card is tried.

        False if the order left RECEBIDO, has a payment, or got another card token meanwhile. From here on the token
        stays, so all attempts try the same card.
        """
        stored = {
            "estado": charge.state,
            "gateway": charge.gateway,
            "pagamentoId": charge.payment_id,
            "autorizadoCentavos": charge.amount_cents,
            "capturadoCentavos": charge.taken_cents,
            "em": charge.first_attempt,
            "ultimaTentativa": charge.last_attempt,
            "chave": charge.key,
            "recusa": charge.refusal,
            "rejeicao": charge.rejection and _as_stored(charge.rejection),
        }
        when = _WANTED & CHARGE.absent & CARD_TOKEN.equals(card_token)
        return self._table.write(order_id, CHARGE.set(stored), REFUNDS.set({}), self._touch(), when=when)

    def repeat_charge(self, order_id: str) -> bool:
        """Record another attempt, before it is made. False if the order left RECEBIDO or the outcome is known."""
        # Up, so that we never stop waiting for a late charge a fraction of a second too early.
        tried = (CHARGE / "ultimaTentativa").set(math.ceil(self._now()))
        return self._table.write(order_id, tried, when=_WANTED & _STATE.equals(ChargeState.INICIADA))

    def next_key(self, order_id: str, key: int) -> bool:
        """Count the idempotency keys on: the gateway saved an answer under this one. False if somebody did already."""
        return self._table.write(order_id, _KEY.set(key + 1), when=_KEY.equals(key))

    def approve_charge(self, order_id: str, payment: Payment) -> bool:
        """Record that the money is held or taken. False if there is no payment, or it was cancelled.

        An approval overwrites a refusal: if the gateway ever contradicts itself, we must not lose track of money taken.
        An approved payment that the gateway now shows as cancelled is marked as expired.
        """
        if payment.state is PaymentState.CANCELLED:
            return self._mark_expired(order_id)
        return self._table.write(
            order_id,
            _STATE.set(ChargeState.APROVADA),
            _TAKEN.set(payment.taken_cents),
            (CHARGE / "contestadoCentavos").set(payment.disputed_cents),
            *([] if payment.capture_by is None else [(CHARGE / "capturarAte").set(payment.capture_by)]),
            self._touch(),
            when=_STATE.among(ChargeState.INICIADA, ChargeState.RECUSADA, ChargeState.APROVADA)
            # A late answer about the hold must not undo what a capture wrote.
            & _TAKEN.at_most(payment.taken_cents),
        )

    def refuse_charge(self, order_id: str, refusal: Refusal) -> bool:
        """Record that the card was refused, and why. False if there is no payment, or money was held."""
        changes = _STATE.set(ChargeState.RECUSADA), (CHARGE / "recusa").set(refusal), self._touch()
        return self._table.write(order_id, *changes, when=_STATE.among(ChargeState.INICIADA, ChargeState.RECUSADA))

    def record_rejection(self, order_id: str, payment: Payment) -> bool:
        """Record why a payment is about to be voided. False if nothing was rejected, or its outcome is known."""
        return payment.rejection is not None and self._table.write(
            order_id, (CHARGE / "rejeicao").set(_as_stored(payment.rejection)), when=_STATE.equals(ChargeState.INICIADA)
        )

    def cancel_charge(self, order_id: str, *, unless_confirmed: bool = False) -> bool:
        """Record that the payment ended without money. False if there is none, or money was taken.

        Before a refusal, say ``unless_confirmed``: the stock is released next, and another run may be confirming.
        """
        when = _STATE.among(ChargeState.INICIADA, ChargeState.APROVADA, ChargeState.CANCELADA) & _TAKEN.equals(0)
        if unless_confirmed:
            when &= STATUS.none_of(Status.CONFIRMADO)
        return self._table.write(order_id, _STATE.set(ChargeState.CANCELADA), self._touch(), when=when)

    def _mark_expired(self, order_id: str) -> bool:
        """Record that the authorisation expired, or somebody voided it at the gateway. False if money was taken."""
        when = _STATE.equals(ChargeState.APROVADA) & _TAKEN.equals(0)
        return self._table.write(order_id, (CHARGE / "vencida").set(True), when=when)

    def mark_in_doubt(self, order_id: str) -> bool:
        """Mark a charge that the gateway does not know, so that it is looked up again later. False if it is known."""
        return self._table.write(order_id, (CHARGE / "duvidosa").set(True), when=_STATE.equals(ChargeState.INICIADA))

    # --- Refunds ---

    def begin_refund(self, order_id: str, *, number: str, amount_cents: int) -> bool:
        """Record a refund before it is asked for.

        False if that number is taken, no money was taken, or the order is neither being undone nor cancelled.
        """
        refund = {"estado": RefundState.INICIADO, "valorCentavos": amount_cents, "em": int(self._now())}
        wanted = CANCELLING.exists | STATUS.none_of(Status.RECEBIDO, Status.CONFIRMADO)
        when = (REFUNDS / number).absent & _STATE.equals(ChargeState.APROVADA) & wanted
        return self._table.write(order_id, (REFUNDS / number).set(refund), self._touch(), when=when)

    def record_refund(self, order_id: str, refund: Refund) -> bool:
        """Record what the gateway says of a refund. False if the order has no payment."""
        fields = {"estado": refund.state, "valorCentavos": refund.amount_cents, "em": int(self._now())}
        return self._table.write(order_id, (REFUNDS / refund.number).set(fields), self._touch(), when=CHARGE.exists)

    def _touch(self) -> Change:
        return UPDATED_AT.set(iso(self._now()))


def method_from(item: Item) -> Method | None:
    """How the order is paid; None if it came with ``cartaoToken``, or is free."""
    return member(item, "meio", Method) if "meio" in item else None


def charge_from(item: Item) -> LedgerCharge | None:
    """The payment in an order's row; None if none was tried."""
    charge = submap(item, "cobranca")
    if charge is None:
        return None
    return LedgerCharge(
        state=member(charge, "estado", ChargeState),
        gateway=text(charge, "gateway"),
        payment_id=text(charge, "pagamentoId"),
        amount_cents=integer(charge, "autorizadoCentavos"),
        taken_cents=integer(charge, "capturadoCentavos"),
        first_attempt=integer(charge, "em"),
        last_attempt=integer(charge, "ultimaTentativa"),
        key=integer(charge, "chave"),
        refusal=member(charge, "recusa", Refusal) if "recusa" in charge else None,
        capture_by=optional_integer(charge, "capturarAte"),
        disputed_cents=optional_integer(charge, "contestadoCentavos") or 0,
        waived="dispensadaEm" in charge,
        rejection=_rejection_from(charge),
        expired="vencida" in charge,
        abandoned="canceladaEm" in charge,
    )


def _rejection_from(charge: Item) -> Rejection | None:
    stored = submap(charge, "rejeicao")
    if stored is None:
        return None
    code, parameter, request_id = (optional_text(stored, name) or "" for name in ("codigo", "parametro", "requisicao"))
    return Rejection(code, parameter, request_id, optional_integer(stored, "limiteCentavos"))


def _as_stored(rejection: Rejection) -> Value:
    return {
        "codigo": rejection.code,
        "parametro": rejection.parameter,
        "requisicao": rejection.request_id,
        "limiteCentavos": rejection.limit_cents,
    }


def returned_cents(refunds: tuple[Refund, ...]) -> int:
    """The money given back or on its way back."""
    on_its_way = (RefundState.PENDENTE, RefundState.CONCLUIDO)
    return sum(refund.amount_cents for refund in refunds if refund.state in on_its_way)


def refunds_from(item: Item) -> tuple[Refund, ...]:
    """The refunds in an order's row."""
    entries = submap(item, "estornos") or {}
    refunds = ((number, submap(entries, number) or {}) for number in entries)
    return tuple(
        Refund(
            number,
            integer(refund, "valorCentavos"),
            member(refund, "estado", RefundState),
            recorded_at=optional_integer(refund, "em") or 0,
        )
        for number, refund in refunds
    )
