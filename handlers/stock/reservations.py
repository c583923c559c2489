"""The reservations table: one item for each order, ``{pedidoId, estado, unidades: {sku: quantidade}}``.

An item is made once and changes its state once. So a reservation that arrives late, after its order was undone, meets
what undid it (LIBERADA or CANCELADA) and is refused.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from handlers.common.clock import iso
from handlers.common.table import Table, integer, member, n, optional_integer, s, submap
from handlers.order.errors import ErroInesperado

if TYPE_CHECKING:
    from collections.abc import Mapping

    from mypy_boto3_dynamodb import DynamoDBClient
    from mypy_boto3_dynamodb.type_defs import AttributeValueTypeDef, TransactWriteItemTypeDef

    from handlers.common.clock import Clock
    from handlers.common.table import Item

KEPT_SECONDS: Final = 15 * 24 * 3600
"""How long a reservation that was undone is kept. For 14 days, a failed execution can be redriven and reserve again."""


class ReservationState(StrEnum):
    """What became of a reservation (``estado``)."""

    ACTIVE = "ATIVA"
    """The order holds its units."""
    RELEASED = "LIBERADA"
    """The units went back to the free stock."""
    SETTLED = "EFETIVADA"
    """The units were sold."""
    CANCELLED = "CANCELADA"
    """It was undone before it arrived, and may not arrive any more."""


@dataclass(frozen=True)
class Reservation:
    """An order's reservation."""

    state: ReservationState
    units: Mapping[str, int]  # by SKU; none if it was cancelled
    restocked: int = 0  # the last cancellation whose units went back on sale, where the whole item was read

    @property
    def is_active(self) -> bool:
        """Whether the order holds stock."""
        return self.state is ReservationState.ACTIVE


class Reservations:
    """The reservations of all orders."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock) -> None:
        self._table = Table(client, table, "pedidoId")
        self._now = now

    def read(self, order_id: str) -> Reservation | None:
        """The order's reservation; None if it has none."""
        item = self._table.read(order_id, ("estado", "unidades"))
        return None if item is None else reservation_from(item)

    def settle(self, order_id: str) -> bool:
        """Sell the units of a CONFIRMADO order. False if an earlier run sold them.

        With any other reservation a person must look, because the customer was told that the order is confirmed.
        """
        refused = self._table.update_or_see(
            order_id,
            update="SET #estado = :efetivada REMOVE #ativaDesde",
            condition="#estado = :ativa",
            values={":efetivada": s(ReservationState.SETTLED), ":ativa": s(ReservationState.ACTIVE)},
        )
        if refused is None:
            return True
        found = None if refused.current is None else reservation_from(refused.current).state
        if found is not ReservationState.SETTLED:
            raise ErroInesperado(
                order_id,
                f"its reservation is {found or 'missing'}, but the order is CONFIRMADO; set the goods aside and "
                "correct the balances by hand",
            )
        return False

    def cancel(self, order_id: str) -> bool:
        """Refuse the order's reservation, should it still arrive. False if there is one already."""
        return self._table.insert(
            {"pedidoId": s(order_id), "estado": s(ReservationState.CANCELLED), "expiraEm": self._expiry()}
        )

    def opening(self, order_id: str, units: Mapping[str, int]) -> TransactWriteItemTypeDef:
        """The write that makes an active reservation; refused if the order has one already."""
        return self._table.insertion(
            {
                "pedidoId": s(order_id),
                "estado": s(ReservationState.ACTIVE),
                "unidades": {"M": {sku: n(quantity) for sku, quantity in units.items()}},
                # Only active reservations have it: it puts them into the index.
                "ativaDesde": s(iso(self._now())),
            }
        )

    def releasing(self, order_id: str) -> TransactWriteItemTypeDef:
        """The write that ends an active reservation without a sale; refused if it is not active."""
        return self._table.change(
            order_id,
            update="SET #estado = :liberada, #expiraEm = :expira REMOVE #ativaDesde",
            condition="#estado = :ativa",
            values={
                ":liberada": s(ReservationState.RELEASED),
                ":ativa": s(ReservationState.ACTIVE),
                ":expira": self._expiry(),
            },
        )

    def restocking(self, order_id: str, number: int) -> TransactWriteItemTypeDef:
        """The write that notes a cancellation on a sale; refused the second time. A migrated sale may have no item."""
        return self._table.change(
            order_id,
            update="SET #estado = :efetivada, #cancelamento = :numero",
            condition="(attribute_not_exists(#estado) OR #estado = :efetivada) "
            "AND (attribute_not_exists(#cancelamento) OR #cancelamento < :numero)",
            values={":efetivada": s(ReservationState.SETTLED), ":numero": n(number)},
        )

    def _expiry(self) -> AttributeValueTypeDef:
        return n(int(self._now()) + KEPT_SECONDS)


def reservation_from(item: Item) -> Reservation:
    """The reservation in an item of the table."""
    units = submap(item, "unidades") or {}
    return Reservation(
        member(item, "estado", ReservationState),
        {sku: integer(units, sku) for sku in units},
        optional_integer(item, "cancelamento") or 0,
    )
