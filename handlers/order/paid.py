"""The write that announces an order as paid, and releases it to the warehouse. `state` says when it is paid."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from handlers.common.environment import WAREHOUSE
from handlers.common.settings import flag
from handlers.order import outbox, row
from handlers.order.ledger import charge_from
from handlers.order.shipment import ShipmentState
from handlers.order.state import OrderState, attributes_for
from handlers.order.status import Status

if TYPE_CHECKING:
    from handlers.common.expressions import Change

RELEASE_ATTRIBUTES: Final = attributes_for(
    OrderState.paid_in_full, OrderState.announced, OrderState.pending, row.EVENTS, row.PAID_AT
)
"""What `release_of` needs."""


def release_of(state: OrderState, at: str) -> list[Change]:
    """For an order whose units are sold, while `PAID_AT` is absent. Nothing if it must not be shipped (again)."""
    # An order that ended before there were events may have been shipped long ago.
    recent = state.pending or outbox.statuses(state.item)
    if row.PAID_AT in state.item or not recent or not state.announced or not state.paid_in_full:
        return []
    charge = charge_from(state.item)
    otherwise = {"pagoPorFora": True} if charge is not None and charge.taken_cents < charge.amount_cents else {}
    event = outbox.entry(outbox.EventType.PAID, Status.CONFIRMADO, at, **otherwise)
    to_warehouse = [row.SHIPMENT.set({row.Shipment.STATE: ShipmentState.RELEASED})] if flag(WAREHOUSE) else []
    return [row.PAID_AT.set(at), row.EVENTS.append(event), *to_warehouse]
