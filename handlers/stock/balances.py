"""The stock table: ``{sku, saldo, precoCentavos, precoDesde, precoAnteriorCentavos}``, a product with its free units.

Units move between a product's balance (``saldo``) and an order's reservation, for all lines of the order at once. So
balances and active reservations together change only when goods come in and when goods are sold.

There is nothing secret here, so a refused write may return the item. It shows whether the price is another or there are
not enough units. A second read could see a later state.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from handlers.common.clock import iso
from handlers.common.expressions import Attribute
from handlers.common.table import Table, integer, n, optional_integer, optional_text
from handlers.common.transaction import attempts, write_together
from handlers.order.errors import (
    ConflitoTransitorioError,
    ErroInesperado,
    EstoqueInsuficienteError,
    PrecoDivergenteError,
    RefusalError,
    ReservaCanceladaError,
    SkuInexistenteError,
)
from handlers.stock.reservations import ReservationState, reservation_from

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from mypy_boto3_dynamodb import DynamoDBClient
    from mypy_boto3_dynamodb.type_defs import TransactWriteItemTypeDef

    from handlers.common.table import Item, Refused
    from handlers.order.basket import Lines, OrderLine
    from handlers.stock.reservations import Reservations

SKU: Final = Attribute("sku")
BALANCE: Final = Attribute("saldo")
PRICE: Final = Attribute("precoCentavos")
PRICE_SINCE: Final = Attribute("precoDesde")
FORMER_PRICE: Final = Attribute("precoAnteriorCentavos")

PRICE_GRACE_SECONDS: Final = 15 * 60
"""How long a customer may take from the page that shows a price to the order. An offer binds the shop."""


@dataclass(frozen=True)
class Release:
    """What a release gave back."""

    units: int
    without_product: Sequence[str] = ()  # SKUs that are gone from the stock table: their units have no place to go


class Stock:
    """Moves of stock. Each is safe if it runs twice, late, or at the same time as itself."""

    def __init__(self, client: DynamoDBClient, table: str, reservations: Reservations) -> None:
        self._client = client
        self._table = Table(client, table, SKU)
        self._reservations = reservations

    def reserve(self, order_id: str, lines: Lines, *, ordered_at: float) -> None:
        """Reserve all lines or none, once, however often it runs.

        A price counts if the product had it when the order was made (``ordered_at``, epoch seconds) or shortly before.
        """
        units = {line.sku: line.quantity for line in lines}
        oldest_price = iso(ordered_at - PRICE_GRACE_SECONDS)
        writes = [self._reservations.opening(order_id, units), *(self._taking(line, oldest_price) for line in lines)]
        for _ in attempts():
            cancelled = write_together(self._client, writes)
            if cancelled is None:
                return
            own, *refusals = cancelled.refusals
            if own is not None and _is_made(order_id, own, units):
                return
            if cancelled.in_the_way:
                continue
            # An earlier attempt that got no answer may still arrive. It must not reserve for an order that has ended.
            if own is not None or self._reservations.cancel(order_id):
                raise _refusal(order_id, lines, refusals, oldest_price)
        raise _contended(order_id)

    def release(self, order_id: str) -> Release:
        """Give the order's units back to the free stock. Without a reservation, refuse it should it still arrive."""
        gone: set[str] = set()
        for _ in attempts():
            reservation = self._reservations.read(order_id)
            if reservation is None:
                if self._reservations.cancel(order_id):
                    return Release(0)
                continue
            if not reservation.is_active:
                return Release(0)
            back = {sku: quantity for sku, quantity in reservation.units.items() if sku not in gone}
            writes = [self._reservations.releasing(order_id), *(self._returning(*entry) for entry in back.items())]
            cancelled = write_together(self._client, writes)
            if cancelled is None:
                return Release(sum(back.values()), tuple(sorted(gone)))
            if not cancelled.in_the_way:
                gone |= {sku for sku, refused in zip(back, cancelled.refusals[1:], strict=True) if refused is not None}
        raise _contended(order_id)

    def restock(self, order_id: str, lines: Lines, *, cancellation_number: int) -> Release:
        """Put sold units back on sale, once for each cancellation."""
        gone: set[str] = set()
        for _ in attempts():
            back = {line.sku: line.quantity for line in lines if line.sku not in gone}
            note = self._reservations.restocking(order_id, cancellation_number)
            cancelled = write_together(self._client, [note, *(self._returning(*entry) for entry in back.items())])
            if cancelled is None:
                return Release(sum(back.values()), tuple(sorted(gone)))
            own, *refusals = cancelled.refusals
            if own is not None:
                if (state := reservation_from(own.current or {}).state) is not ReservationState.SETTLED:
                    raise ErroInesperado(order_id, f"its reservation is {state}, not sold; correct the stock by hand")
                return Release(0)
            gone |= {sku for sku, refused in zip(back, refusals, strict=True) if refused is not None}
        raise _contended(order_id)

    def _taking(self, line: OrderLine, oldest_price: str) -> TransactWriteItemTypeDef:
        when = BALANCE.at_least(line.quantity)
        if not line.is_gift:
            # `_price_counts` says the same of an item that was refused.
            just_changed = FORMER_PRICE.equals(line.price_cents) & PRICE_SINCE.above(oldest_price)
            when &= PRICE.equals(line.price_cents) | just_changed
        return self._table.change(line.sku, BALANCE.add(-line.quantity), when=when)

    def _returning(self, sku: str, quantity: int) -> TransactWriteItemTypeDef:
        return self._table.change(sku, BALANCE.add(quantity), when=BALANCE.exists)


def _is_made(order_id: str, own: Refused, units: Mapping[str, int]) -> bool:
    """Whether the reservation that stood in the way is the one that was asked for, and not one that was undone."""
    found = reservation_from(own.current or {})
    if found.state in (ReservationState.RELEASED, ReservationState.CANCELLED):
        return False
    if found.units != units:
        raise ErroInesperado(
            order_id, "it has reserved other units than it asks for now: two orders use the same id, find out why"
        )
    return True


def _refusal(order_id: str, lines: Lines, refusals: Sequence[Refused | None], oldest_price: str) -> RefusalError:
    """Why the lines were refused: first what the customer cannot mend, and always with all lines concerned."""
    refused = [(line, refusal.current) for line, refusal in zip(lines, refusals, strict=True) if refusal is not None]
    if not refused:
        return ReservaCanceladaError(order_id)
    missing = [line.sku for line, item in refused if item is None]
    if missing:
        return SkuInexistenteError(order_id, missing)
    found = [(line, item) for line, item in refused if item is not None]
    other_prices = [
        (line, optional_integer(item, PRICE)) for line, item in found if not _price_counts(item, line, oldest_price)
    ]
    if other_prices:
        return PrecoDivergenteError(order_id, other_prices)
    return EstoqueInsuficienteError(order_id, [(line, integer(item, BALANCE)) for line, item in found])


def _price_counts(item: Item, line: OrderLine, oldest_price: str) -> bool:
    price = n(line.price_cents)
    if line.is_gift or item.get(PRICE) == price:
        return True
    return item.get(FORMER_PRICE) == price and (optional_text(item, PRICE_SINCE) or "") > oldest_price


def _contended(order_id: str) -> ConflitoTransitorioError:
    return ConflitoTransitorioError(order_id, "other orders moved the same products at each attempt; try again")
