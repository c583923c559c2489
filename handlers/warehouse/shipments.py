"""The writes that move a shipment forward, each with its event."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from handlers.common.clock import iso
from handlers.common.table import Table
from handlers.order import row
from handlers.order.outbox import EventType, entry
from handlers.order.shipment import Shipment, ShipmentState
from handlers.order.state import OrderState, attributes_for
from handlers.order.status import Status

if TYPE_CHECKING:
    from collections.abc import Mapping

    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock

REPORTED: Final[Mapping[ShipmentState, EventType]] = {
    ShipmentState.PACKING: EventType.PACKING,
    ShipmentState.DISPATCHED: EventType.DISPATCHED,
    ShipmentState.DELIVERED: EventType.DELIVERED,
}
"""The states that the warehouse reports, in their order, and the event of each."""


class Shipments:
    """``entrega`` in the orders' rows."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock) -> None:
        self._table = Table(client, table, row.ID)
        self._now = now

    def read(self, order_id: str) -> OrderState | None:
        """Enough to ask `OrderState.may_ship`; None if there is no such order."""
        item = self._table.read(order_id, attributes_for(OrderState.may_ship))
        return None if item is None else OrderState(item)

    def advance(self, order_id: str, shipment: Shipment, reported: ShipmentState, tracking_code: str | None) -> bool:
        """Write the next state and its event. False if the shipment is no longer in the state that was read."""
        now, known = iso(self._now()), tracking_code or shipment.tracking_code
        event = entry(REPORTED[reported], Status.CONFIRMADO, now, **({"rastreio": known} if known else {}))
        changes = [row.EVENTS.append(event), row.Shipment.STATE.set(reported)]
        if tracking_code is not None:
            changes.append(row.Shipment.TRACKING_CODE.set(tracking_code))
        if reported is ShipmentState.DELIVERED:
            changes.append(row.Shipment.DELIVERED_AT.set(now))
        return self._table.write(order_id, *changes, when=row.Shipment.STATE.equals(shipment.state))

    def track(self, order_id: str, shipment: Shipment, tracking_code: str) -> bool:
        """Add or correct the tracking code, without an event. False as for `advance`."""
        tracked = row.Shipment.TRACKING_CODE.set(tracking_code)
        return self._table.write(order_id, tracked, when=row.Shipment.STATE.equals(shipment.state))
