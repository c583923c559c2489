"""How far the warehouse is with a paid order (``entrega`` in its row)."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING

from handlers.common.table import member, optional_text
from handlers.order import row

if TYPE_CHECKING:
    from handlers.common.table import Item


class ShipmentState(StrEnum):
    """``entrega.estado``."""

    RELEASED = "LIBERADA"
    PACKING = "SEPARANDO"
    DISPATCHED = "DESPACHADA"
    DELIVERED = "ENTREGUE"
    CANCELLED = "CANCELADA"


@dataclass(frozen=True)
class Shipment:
    """An order that was released to the warehouse."""

    state: ShipmentState
    tracking_code: str | None = None
    delivered_at: str | None = None

    def as_json(self) -> dict[str, str]:
        """As the API has it."""
        fields = {"estado": self.state.value, "rastreio": self.tracking_code, "entregueEm": self.delivered_at}
        return {name: value for name, value in fields.items() if value is not None}


def shipment_from(item: Item) -> Shipment | None:
    """None if the order was not released: it is unpaid, or the stack had no warehouse then."""
    if row.SHIPMENT not in item:
        return None
    state = member(item, row.Shipment.STATE, ShipmentState)
    return Shipment(
        state, optional_text(item, row.Shipment.TRACKING_CODE), optional_text(item, row.Shipment.DELIVERED_AT)
    )
