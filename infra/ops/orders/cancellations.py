"""What happened to a confirmed order after its sale, as codes."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from handlers.order import row
from handlers.order.cases import SaleCause
from infra.ops.orders.order import Units, units_of
from infra.ops.orders.tell import CustomerScript, tell

if TYPE_CHECKING:
    from handlers.order.sale import Sale
    from handlers.order.state import OrderState
    from infra.ops.orders.money import Money


@dataclass(frozen=True)
class CancellationView:
    """One cancellation. Amounts are centavos."""

    number: int
    state: str
    origin: str
    lines: list[Units]
    amount: int
    restock: bool
    repaid_by_hand: int


def cancellations_of(state: OrderState) -> list[CancellationView]:
    """Oldest first."""
    return [
        CancellationView(
            one.number,
            state.progress_of(one),
            one.origin,
            units_of(one.lines),
            one.amount_cents,
            one.restock,
            one.by_hand_cents,
        )
        for one in state.sale.cancellations
    ]


def verdict_after_sale(state: OrderState) -> str:
    """Empty if nothing happened."""
    if state.sale_cause is not None:
        return "payment_reversed" if state.sale_cause is SaleCause.REVERSED else "cancel_stuck"
    if row.CANCELLATIONS not in state.item and row.RETURNS not in state.item:
        return ""
    sale = state.sale
    if sale.running or sale.awaits_return:
        return "cancelling" if sale.running else "return_requested"
    return "" if not sale.cancellations else "partly_cancelled" if sale.remaining else "cancelled"


def tell_after_sale(verdict: str, sale: Sale, money: Money) -> CustomerScript:
    """What the customer may know."""
    if verdict in {"payment_reversed", "return_requested"}:
        return tell(verdict, money)
    facts = tell("partly_cancelled" if sale.remaining else "cancelled", money).facts
    if sale.by_hand_cents:
        facts += ("repaid_by_hand",)
    if sale.owed_cents:
        return CustomerScript((*facts, "will_refund"), "nothing_to_do", ("when",))
    if sale.repaid_cents > sale.by_hand_cents:
        return CustomerScript((*facts, "bank_days"), asked=("on_the_bill", "not_found"))
    return CustomerScript(facts)
