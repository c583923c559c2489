"""An order's money, by the payment ledger in its row. Claims no more than the ledger knows."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime
from typing import TYPE_CHECKING, Any, Final, Literal

from handlers.common import host
from handlers.order.errors import AutorizacaoVencidaError
from handlers.order.first_release import OLD_GATEWAY
from handlers.order.gateway import RefundState
from handlers.order.ledger import ChargeState
from handlers.order.status import Status
from handlers.order.waiting import Wait, waits_for
from handlers.reconciliation.rows import CaseReason

if TYPE_CHECKING:
    from infra.ops.orders.facts import OrderRow

_UNDONE: Final = {Status.FALHOU_SEM_RESERVA, Status.FALHOU_COMPENSADO}


@dataclass(frozen=True)
class Money:
    """Amounts in centavos. ``code`` says what is known, more finely than ``state``."""

    state: Literal["none", "held", "charged", "refunding", "refunded", "unknown"]
    code: str
    amount: int
    """What was asked of the card; once it is captured, what was captured."""
    charged: int
    refunded: int
    transaction: str | None
    """The gateway's number for the payment: what a bank or the gateway's support asks for."""
    unpaid = 0
    """What a confirmed order has yet to pay. Only in `_Owing` is it a field, and so a key of the JSON."""

    @property
    def turned_down(self) -> bool:
        """Whether the bank declined the card, the gateway rejected our request, or the customer did not pay."""
        return self.code.startswith(("declined", "rejected", "abandoned"))

    @property
    def may_be_held(self) -> bool:
        """Whether the customer may be out of pocket, or have money reserved on the card."""
        return self.state in {"held", "charged", "unknown"}


@dataclass(frozen=True)
class _Owing(Money):
    unpaid: int = 0


def money_of(row: OrderRow) -> Money:
    """What the ledger says was held, taken and given back, unless a person settled it by hand."""
    money = _by_the_ledger(row)
    if money.transaction == "nenhum":  # the gateway made no payment
        money = replace(money, transaction=None)
    settled = "acerto" in row and "lista" not in row and row["status"] == Status.RESOLVIDO_MANUALMENTE
    return replace(money, state="none", code="settled_by_hand") if settled and money.may_be_held else money


def pay_by(row: OrderRow) -> datetime | None:
    """The deadline of an order that waits for its customer; None for any other."""
    waits = waits_for(row.get("lista")) is Wait.CUSTOMER and row["status"] == Status.RECEBIDO
    return datetime.fromisoformat(row["pagarAte"]) if waits and "desistiuEm" not in row else None


def open_at_old_gateway(row: OrderRow) -> bool:
    """Whether the order waits to be undone, and its money is where only a person can give it back."""
    if row["status"] != Status.REQUER_INTERVENCAO_HUMANA or row.get("cobranca", {}).get("gateway") != OLD_GATEWAY:
        return False
    return money_of(row).state not in {"none", "refunded"}


def _by_the_ledger(row: OrderRow) -> Money:
    charge: dict[str, Any] = row.get("cobranca", {})
    if not charge and row.get("valorCentavos") == 0:
        return Money("none", "nothing_due", 0, 0, 0, None)
    if not charge:
        # A moment later the card may be tried.
        return Money("none", "nothing_yet" if row["status"] == Status.RECEBIDO else "nothing", 0, 0, 0, None)
    amount, taken, payment = charge["autorizadoCentavos"], charge["capturadoCentavos"], charge["pagamentoId"]
    if charge["estado"] == ChargeState.RECUSADA:
        return Money("none", f"declined_{charge['recusa']}", amount, 0, 0, payment)
    if charge["estado"] == ChargeState.CANCELADA:
        if "rejeicao" in charge:
            return Money("none", "rejected", amount, 0, 0, payment)
        if "pagarAte" in row and "capturarAte" not in charge:
            return Money("none", "abandoned", amount, 0, 0, payment)
        # A payment that got no answer is cancelled too. Only one that was seen to hold money has a last day.
        return Money("none", "set_free" if "capturarAte" in charge else "set_free_if_held", amount, 0, 0, payment)
    # Any other state means that the card may have been charged.
    if charge["estado"] != ChargeState.APROVADA:
        return Money("unknown", _doubt(row, charge), amount, 0, 0, payment)
    confirmed, waived = row["status"] == Status.CONFIRMADO, "dispensadaEm" in charge
    if "canceladaEm" in charge:  # cancelled unpaid: nobody agreed on another way to pay
        confirmed = waived = False
    money = _approved(row, amount, taken, payment, confirmed=confirmed, waived=waived)
    return _Owing(**vars(money), unpaid=amount - taken) if confirmed and not waived and taken < amount else money


def _approved(row: OrderRow, amount: int, taken: int, payment: str, *, confirmed: bool, waived: bool) -> Money:
    if taken:
        money = _taken(row, taken, payment)
        if confirmed and money.code == "charged" and taken < amount:
            return replace(money, code="rest_waived" if waived else "charged_in_part")
        return money
    if waived:
        return Money("none", "waived", amount, 0, 0, payment)
    # Earlier releases recorded it only as the case's cause.
    if "vencida" in row["cobranca"] or row.get("causa") == AutorizacaoVencidaError.__name__:
        return Money("none", "expired", amount, 0, 0, payment)
    if "capturarAte" in row["cobranca"] and host.now() >= row["cobranca"]["capturarAte"]:
        # Still open: a capture may have arrived in time, and only the gateway knows.
        return Money("held", "overdue", amount, 0, 0, payment)
    return Money("held", "held_to_take" if confirmed else "held", amount, 0, 0, payment)


def _taken(row: OrderRow, taken: int, payment: str) -> Money:
    if row["cobranca"].get("contestadoCentavos"):
        return Money("refunded", "disputed", taken, taken, 0, payment)
    returned = dict.fromkeys(RefundState, 0)
    for refund in row.get("estornos", {}).values():
        returned[RefundState(refund["estado"])] += refund["valorCentavos"]
    done, under_way = returned[RefundState.CONCLUIDO], returned[RefundState.PENDENTE]
    if done >= taken:
        return Money("refunded", "refunded", taken, taken, done, payment)
    if done + under_way >= taken:
        return Money("refunding", "refunding", taken, taken, done, payment)
    if row["status"] == Status.CONFIRMADO and done + under_way:
        code = "refunding_in_part" if under_way else "refunded_in_part"
    elif returned[RefundState.FALHOU]:
        code = "refund_failed"
    elif returned[RefundState.INICIADO]:
        code = "refund_unconfirmed"
    else:
        code = "charged" if row["status"] in {Status.CONFIRMADO, Status.RECEBIDO} else "not_refunded"
    return Money("charged", code, taken, taken, done, payment)


def _doubt(row: OrderRow, charge: dict[str, Any]) -> str:
    if charge.get("gateway") == OLD_GATEWAY and row["status"] not in _UNDONE:
        return "check_at_gateway"
    if pay_by(row) is not None:
        return "awaited"
    if not charge.get("duvidosa"):
        return "no_answer"
    if _is_left_to_people(row):
        return "check_at_gateway"
    return "never_found" if row["status"] in _UNDONE and "verificarEm" not in row else "not_found_yet"


def _is_left_to_people(row: OrderRow) -> bool:
    """Whether only a person looks for the charge in doubt any more.

    The reconciler calls one when the gateway never answers, or shows a charge that the ledger cannot hold.
    """
    if row["status"] in _UNDONE:
        return False
    called = row.get("caso", {}).get("motivo") == CaseReason.MONEY_IN_CLOSED_ORDER
    return called or (row["status"] == Status.RESOLVIDO_MANUALMENTE and "verificarEm" not in row)
