"""What happened to a confirmed order after its sale, as codes."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from handlers.order.cases import SaleCause
from infra.ops.orders.facts import OrderRow, sale_of
from infra.ops.orders.order import Units
from infra.ops.orders.tell import Tell, tell
from infra.ops.phrases.words import clean_sku

if TYPE_CHECKING:
    from handlers.order.basket import Lines
    from handlers.order.sale import Sale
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


def units_of(lines: Lines) -> list[Units]:
    """The lines, fit to be shown."""
    return [Units(clean_sku(line.sku), line.quantity) for line in lines]


def cancellations_of(sale: Sale) -> list[CancellationView]:
    """Oldest first."""
    return [
        CancellationView(
            one.number,
            sale.state_of(one),
            one.origin,
            units_of(one.lines),
            one.amount_cents,
            one.restock,
            one.by_hand_cents,
        )
        for one in sale.cancellations
    ]


def verdict_after_sale(row: OrderRow) -> str:
    """Empty if nothing happened."""
    if not row.keys() & {"cancelamentos", "devolucoes"} and row.get("causa") != SaleCause.REVERSED:
        return ""
    sale = sale_of(row)
    if sale.cause is not None:
        return "payment_reversed" if sale.cause is SaleCause.REVERSED else "cancel_stuck"
    if sale.running or sale.awaits_return:
        return "cancelling" if sale.running else "return_requested"
    return "" if not sale.cancellations else "partly_cancelled" if sale.remaining else "cancelled"


def tell_after_sale(verdict: str, sale: Sale, money: Money) -> Tell:
    """What the customer may know."""
    if verdict in {"payment_reversed", "return_requested"}:
        return tell(verdict, money)
    facts = tell("partly_cancelled" if sale.remaining else "cancelled", money).facts
    if sale.by_hand_cents:
        facts += ("repaid_by_hand",)
    if sale.owed_cents:
        return Tell((*facts, "will_refund"), "nothing_to_do", ("when",))
    if sale.repaid_cents > sale.by_hand_cents:
        return Tell((*facts, "bank_days"), asked=("on_the_bill", "not_found"))
    return Tell(facts)
