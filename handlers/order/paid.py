"""When an order is paid. GET's ``pago``, the event PedidoPago and the release to the warehouse share this rule."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from handlers.common.environment import WAREHOUSE
from handlers.common.settings import flag
from handlers.common.table import member, optional_integer
from handlers.order import outbox
from handlers.order.basket import is_test_order, lines_from
from handlers.order.ledger import charge_from
from handlers.order.row import EVENTS, PAID_AT, SHIPMENT
from handlers.order.shipment import ShipmentState
from handlers.order.status import Status

if TYPE_CHECKING:
    from handlers.common.expressions import Change
    from handlers.common.table import Item
    from handlers.order.ledger import LedgerCharge

RELEASE_ATTRIBUTES: Final = (
    *("status", "itens", "valorCentavos", "cobranca"),
    *("pendenteDesde", "migradoEm", "eventos", "pagoEm"),
)
"""What `release_of` needs."""


def is_paid(status: Status, charge: LedgerCharge | None, *, free: bool, settled: bool) -> bool:
    """Confirmed, nothing left to pay, and its reservation settled. A refund does not undo it."""
    covered = free if charge is None else charge.unpaid_cents == 0 and not charge.abandoned
    return status is Status.CONFIRMADO and covered and settled


def is_announced(row: Item) -> bool:
    """Whether anybody hears of the order: not of the first release's orders, nor of those of `cesta doctor`."""
    return "migradoEm" not in row and not is_test_order(lines_from(row))


def release_of(row: Item, at: str) -> list[Change]:
    """What announces a settled order as paid, while `PAID_AT` is absent. Nothing if it must not be shipped (again)."""
    # An order that ended before there were events may have been shipped long ago.
    recent = "pendenteDesde" in row or any("tipo" not in entry for entry in outbox.entries(row))
    if "pagoEm" in row or not recent or not is_announced(row):
        return []
    charge, free = charge_from(row), optional_integer(row, "valorCentavos") == 0
    if not is_paid(member(row, "status", Status), charge, free=free, settled=True):
        return []
    otherwise = {"pagoPorFora": True} if charge is not None and charge.taken_cents < charge.amount_cents else {}
    event = outbox.entry(outbox.EventType.PAID, Status.CONFIRMADO, at, **otherwise)
    to_warehouse = [SHIPMENT.set({"estado": ShipmentState.RELEASED})] if flag(WAREHOUSE) else []
    return [PAID_AT.set(at), EVENTS.append(event), *to_warehouse]
