"""Corrections of the free units: breakage and stock counts. Each is written together with its record."""

from __future__ import annotations

import getpass
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from handlers.common import host
from handlers.common.clock import iso
from handlers.common.expressions import Attribute
from handlers.common.table import integer, optional_text, text
from handlers.common.transaction import attempts, write_together
from handlers.order import row
from handlers.order.sale import cancellations_from
from handlers.order.status import Status
from handlers.reconciliation.rows import OrderIndex
from handlers.stock.balances import BALANCE, SKU
from handlers.stock.reservations import Reservations, ReservationState
from infra.ops.errors import OpsError
from infra.ops.inventory.receipts import MOVEMENT_ID, movements_table, stock_table
from infra.ops.orders.facts import Facts, plain
from infra.ops.phrases.words import clean

if TYPE_CHECKING:
    from collections.abc import Iterator

    from handlers.common.table import Item
    from infra.ops.deployed_stack import DeployedStack

_LAST_ADJUSTMENT: Final = Attribute("ultimoAjuste")
_PAUSE_SECONDS: Final = 0.25
_QUIET_READS: Final = 5
"""A second without a change: the index of active reservations follows its table within a fraction of one."""
_MOST_READS: Final = 40
_ATTRIBUTES: Final = {
    "id": "ajusteId",
    "sku": "sku",
    "units": "unidades",
    "free_before": "saldoAnterior",
    "at": "em",
    "by": "responsavel",
    "login": "identidade",
    "why": "justificativa",
    "count": "contagem",
    "reserved": "reservadas",
    "previous": "anterior",
}


@dataclass(frozen=True)
class Adjustment:
    """``units`` were added to the free ones. A count also has what was counted, and how much of it was reserved."""

    id: str
    sku: str
    units: int
    free_before: int
    at: str
    by: str
    login: str
    why: str
    count: int | None = None
    reserved: int | None = None
    previous: str | None = None  # the id of the product's adjustment before this one


@dataclass(frozen=True)
class Request:
    """An adjustment by ``units``, or to a ``count``. A product takes each id once."""

    id: str
    sku: str
    why: str
    units: int = 0
    count: int | None = None
    by: str | None = None


def adjust(stack: DeployedStack, request: Request, *, dry_run: bool = False) -> tuple[Adjustment, bool]:
    """The adjustment, and whether an earlier run had made it."""
    sku, count = request.sku, request.count
    if earlier := _recorded(stack, sku, request.id):
        if earlier.count != count or (count is None and earlier.units != request.units):
            raise OpsError(
                f"Nothing was changed: another adjustment of {sku} is called {request.id}. Choose a new --id."
            )
        return earlier, True
    login = getpass.getuser() if stack.is_local else stack.client("sts").get_caller_identity()["Arn"]
    product = _product(stack, sku)
    made = Adjustment(
        id=request.id,
        sku=sku,
        units=request.units,
        free_before=integer(product, BALANCE),
        at=iso(host.now()),
        by=clean(request.by) if request.by else login,
        login=login,
        why=clean(request.why),
    )
    if count is not None:
        free, reserved = _on_hand(stack, sku)
        if count < reserved:
            raise OpsError(
                f"Nothing was changed: you counted {count} of {sku}, but orders have reserved {reserved}. "
                f"`--count {reserved}` stops further sales; `cesta stock list SKU` shows the orders to settle first."
            )
        # A difference, so that orders may go on between here and the write.
        made = replace(made, units=count - reserved - free, free_before=free, count=count, reserved=reserved)
    return _write(stack, made, product, dry_run=dry_run), False


def _write(stack: DeployedStack, made: Adjustment, product: Item, *, dry_run: bool) -> Adjustment:
    free = made.free_before
    for _ in attempts():
        if made.units < 0 and free < -made.units:
            raise OpsError(
                f"Nothing was changed: {made.sku} has {free} free units, so {-made.units} cannot be taken off. "
                "Reserved units belong to their orders; `cesta stock list SKU` shows them."
            )
        made = replace(made, previous=optional_text(product, _LAST_ADJUSTMENT))
        if dry_run:
            return made
        when = BALANCE.at_least(min(free, -made.units)) & _LAST_ADJUSTMENT.as_in(product)
        change = stock_table(stack).change(made.sku, BALANCE.add(made.units), _LAST_ADJUSTMENT.set(made.id), when=when)
        if write_together(stack.dynamodb, [change, movements_table(stack).insertion(_item(made))]) is None:
            return made
        if recorded := _recorded(stack, made.sku, made.id):
            return recorded
        product = _product(stack, made.sku)
        free = integer(product, BALANCE)
        if made.count is None:
            made = replace(made, free_before=free)
        elif optional_text(product, _LAST_ADJUSTMENT) != made.previous:
            raise _moving(made.sku)
    raise OpsError(f"Nothing was changed: others changed {made.sku} at each attempt. Run the command again.")


def _on_hand(stack: DeployedStack, sku: str) -> tuple[int, int]:
    """Free and reserved units at one moment. Those sold since this began count as reserved: they were counted too.

    No request reads both, and the index of reservations lags. So this reads until they stand still, and requires the
    sum that it began with: otherwise units came or went unseen, and the count may be out of date.
    """
    reservations = Reservations(stack.dynamodb, stack.tables["reservations"], now=host.now)
    held: dict[str, int] = {}
    reads: list[tuple[int, dict[str, int]]] = []
    for _ in range(_MOST_READS):
        free = integer(_product(stack, sku), BALANCE)
        listed = {order for order, units in Facts(stack).reserved().items() if sku in units}
        found = {order: reservations.read(order) for order in sorted({*listed, *held})}
        held = {
            order: one.units[sku]
            for order, one in found.items()
            if one and (one.is_active or (order in held and one.state is ReservationState.SETTLED))
        }
        reads.append((free, dict(_coming_back(stack, reservations, sku)) | held))
        if reads[-_QUIET_READS:] == [reads[-1]] * _QUIET_READS:
            (first_free, first_held), reserved = reads[0], sum(reads[-1][1].values())
            if free + reserved != first_free + sum(first_held.values()):
                break
            return free, reserved
        host.sleep(_PAUSE_SECONDS)
    raise _moving(sku)


def _coming_back(stack: DeployedStack, reservations: Reservations, sku: str) -> Iterator[tuple[str, int]]:
    """Units on the shelf that a running cancellation will put back on sale, by order. They count as reserved."""
    # The reconciler looks at every running cancellation again within a day.
    due = row.STATUS.equals(Status.CONFIRMADO) & row.CHECK_AT.at_most(iso(host.now() + 24 * 3600))
    for order in stack.orders.find_keys(OrderIndex.CHECKS, due):
        item = stack.orders.read(order, (row.CANCELLATIONS, row.CANCELLING, row.STOCK_BY_HAND)) or {}
        last = cancellations_from(item)[-1] if row.CANCELLING in item else None
        if last is None or not last.restock or optional_text(item, row.STOCK_BY_HAND) == str(last.number):
            continue
        units = sum(line.quantity for line in last.lines if line.sku == sku)
        if units and reservations.awaits_restock(order, last.number):
            yield order, units


def _moving(sku: str) -> OpsError:
    return OpsError(
        f"Nothing was changed: units of {sku} came or went just now, so the count may be out of date. "
        "Check it and run the command again, or give the difference with --units."
    )


def history(stack: DeployedStack, sku: str | None = None) -> list[Adjustment]:
    """The adjustments of one product or of all, the newest first."""
    if sku is None:
        pages = stack.dynamodb.get_paginator("scan").paginate(TableName=stack.tables["stock"])
        products = [item for page in pages for item in page["Items"] if _LAST_ADJUSTMENT in item]
    else:
        products = [_product(stack, sku)]
    found = (one for item in products for one in _chain(stack, text(item, SKU), optional_text(item, _LAST_ADJUSTMENT)))
    return sorted(found, key=lambda one: one.at, reverse=True)


def _chain(stack: DeployedStack, sku: str, last: str | None) -> Iterator[Adjustment]:
    while last and (one := _recorded(stack, sku, last)):
        yield one
        last = one.previous


def _product(stack: DeployedStack, sku: str) -> Item:
    item = stock_table(stack).read(sku, (BALANCE, _LAST_ADJUSTMENT))
    if item is None:
        raise OpsError(f"There is no SKU {sku} in {stack}. Check the code and the stack (-s).")
    return item


def _key(sku: str, adjustment_id: str) -> str:
    return f"ajuste#{adjustment_id.replace('#', '%23')}#{sku}"


def _item(made: Adjustment) -> dict[str, str | int | None]:
    values = {attribute: getattr(made, name) for name, attribute in _ATTRIBUTES.items()}
    return {**values, MOVEMENT_ID: _key(made.sku, made.id)}


def _recorded(stack: DeployedStack, sku: str, adjustment_id: str) -> Adjustment | None:
    row = plain(movements_table(stack).read(_key(sku, adjustment_id), [*_ATTRIBUTES.values()]) or {})
    return Adjustment(**{name: row[stored] for name, stored in _ATTRIBUTES.items() if stored in row}) if row else None
