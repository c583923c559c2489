"""The writes that move a shipment forward, each with its event."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from handlers.common.clock import iso
from handlers.common.table import Table
from handlers.order.outbox import EventType, entry
from handlers.order.row import EVENTS, SHIPMENT
from handlers.order.sale import SALE_ATTRIBUTES, sale_from
from handlers.order.shipment import Shipment, ShipmentState
from handlers.order.status import Status

if TYPE_CHECKING:
    from collections.abc import Mapping

    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock
    from handlers.order.basket import Lines

REPORTED: Final[Mapping[ShipmentState, EventType]] = {
    ShipmentState.PACKING: EventType.PACKING,
    ShipmentState.DISPATCHED: EventType.DISPATCHED,
    ShipmentState.DELIVERED: EventType.DELIVERED,
}
"""The states that the warehouse reports, in their order, and the event of each."""


@dataclass(frozen=True)
class OrderToShip:
    """What the warehouse may know of an order."""

    lines: Lines  # less what was cancelled
    shipment: Shipment | None
    held: bool = False  # its payment is disputed or refunded, and a person decides


class Shipments:
    """``entrega`` in the orders' rows."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock) -> None:
        self._table = Table(client, table, "pedidoId")
        self._now = now

    def read(self, order_id: str) -> OrderToShip | None:
        """None if there is no such order."""
        row = self._table.read(order_id, SALE_ATTRIBUTES)
        if row is None:
            return None
        sale = sale_from(row)
        return OrderToShip(sale.remaining, sale.shipment, sale.reversed)

    def advance(self, order_id: str, shipment: Shipment, reported: ShipmentState, tracking_code: str | None) -> bool:
        """Write the next state and its event. False if the shipment is no longer in the state that was read."""
        now, known = iso(self._now()), tracking_code or shipment.tracking_code
        event = entry(REPORTED[reported], Status.CONFIRMADO, now, **({"rastreio": known} if known else {}))
        fields = Shipment(reported, tracking_code, now if reported is ShipmentState.DELIVERED else None).as_json()
        changes = EVENTS.append(event), *((SHIPMENT / name).set(value) for name, value in fields.items())
        return self._table.write(order_id, *changes, when=(SHIPMENT / "estado").equals(shipment.state))

    def track(self, order_id: str, shipment: Shipment, tracking_code: str) -> bool:
        """Add or correct the tracking code, without an event. False as for `advance`."""
        tracked = (SHIPMENT / "rastreio").set(tracking_code)
        return self._table.write(order_id, tracked, when=(SHIPMENT / "estado").equals(shipment.state))
