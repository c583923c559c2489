"""Where an order stands, by its row alone. GET, the commands and the panel all ask here."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from handlers.common.table import member, optional_text, submap
from handlers.order import row
from handlers.order.cases import CaseList
from handlers.order.sale import sale_from
from handlers.order.status import CustomerStage, Status, customer_stage
from handlers.order.waiting import Wait, waits_for

if TYPE_CHECKING:
    from handlers.common.table import Item


@dataclass(frozen=True)
class OrderState:
    """It reads nothing, so a test needs no table."""

    status: Status
    charge_state: str | None = None
    mark: str | None = None
    pending: bool = False
    gave_up: bool = False
    cancelled: bool = False  # every line of it

    @property
    def waits_for(self) -> Wait | None:
        """None if for nothing."""
        return waits_for(self.mark)

    @property
    def settled(self) -> bool:
        """Whether the order saga is over, and nobody left anything open."""
        return not self.pending and self.mark != CaseList.LEFT_OPEN

    @property
    def stage(self) -> CustomerStage:
        """What the customer is told (``etapa``)."""
        if self.cancelled:
            return CustomerStage.CANCELLED
        awaited = self.waits_for is Wait.CUSTOMER and not self.gave_up
        return customer_stage(self.status, self.charge_state, awaits_customer=awaited)


def state_from(item: Item) -> OrderState:
    """The state in an order's row."""
    return OrderState(
        member(item, row.STATUS, Status),
        optional_text(submap(item, row.CHARGE) or {}, "estado"),
        optional_text(item, row.LIST),
        pending=row.PENDING_SINCE in item,
        gave_up=row.GAVE_UP_AT in item,
        cancelled=row.CANCELLATIONS in item and not sale_from(item).remaining,
    )
