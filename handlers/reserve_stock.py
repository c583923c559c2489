"""ReservarEstoque: reserves all lines of the order, or none. LiberarEstoque undoes it."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING, TypedDict

from handlers.order.status import StepName
from handlers.saga import wiring
from handlers.saga.runtime import step

if TYPE_CHECKING:
    from handlers.saga.event import StepEvent


class ReservedUnits(TypedDict):
    """The state machine keeps this in ``$.reserva``."""

    unidades: int


@step(StepName.RESERVE_STOCK)
def handler(event: StepEvent) -> ReservedUnits:
    """The Lambda entry point."""
    # Without a date, the prices of today count.
    ordered_at = event.created_at if event.created_at is not None else time.time()
    wiring.stock().reserve(event.order_id, event.lines, ordered_at=ordered_at)
    return {"unidades": sum(line.quantity for line in event.lines)}
