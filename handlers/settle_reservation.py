"""EfetivarReserva: the units of a confirmed order are sold. It is repeated until it succeeds and never undone."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypedDict

from handlers.order.errors import ErroInesperado
from handlers.order.status import Status, StepName
from handlers.saga.runtime import step
from handlers.wiring import repositories

if TYPE_CHECKING:
    from handlers.order.orders import Orders
    from handlers.saga.event import StepEvent
    from handlers.stock.reservations import Reservations


class Settlement(TypedDict):
    """Whether this run settled the reservation. False if an earlier one did."""

    efetivada: bool


def settle(order_id: str, *, orders: Orders, reservations: Reservations) -> Settlement:
    """Settle the reservation, then take the order out of the pending ones.

    In this order, because after a crash in between the reconciler still finds the order.
    """
    status = orders.read_status(order_id)
    if status is not Status.CONFIRMADO:
        raise _not_confirmed(order_id, status)
    settled = reservations.settle(order_id)
    if not orders.take_out_of_pending(order_id):
        raise _not_confirmed(order_id, orders.read_status(order_id))
    return {"efetivada": settled}


def _not_confirmed(order_id: str, status: Status | None) -> ErroInesperado:
    return ErroInesperado(
        order_id,
        f"only the reservation of a CONFIRMADO order is settled, this one is {status or 'missing'}; "
        "check the execution",
    )


@step(StepName.SETTLE_RESERVATION)
def handler(event: StepEvent) -> Settlement:
    """The Lambda entry point."""
    return settle(event.order_id, orders=repositories.orders(), reservations=repositories.reservations())
