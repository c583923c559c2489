"""One customer holds stock for only a few orders that wait for the gateway."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from handlers.common.table import Table, has, optional_text
from handlers.order import row
from handlers.order.status import Status
from handlers.outage.limits import MOST_WAITING_OF_ONE

if TYPE_CHECKING:
    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock
    from handlers.order.quotas import Quotas

_KIND: Final = "espera"


class Places:
    """An order keeps its place until it is declined or leaves RECEBIDO."""

    def __init__(self, client: DynamoDBClient, table: str, quotas: Quotas, *, now: Clock) -> None:
        self._table = Table(client, table, row.ID)
        self._quotas = quotas
        self._now = now

    def take(self, order_id: str, customer: str | None) -> bool:
        """Whether the order has a place now. The shop's own systems order for many, so their orders need none."""
        if customer is None:
            return True
        # Whoever loses a race loses it to an order that took a place.
        for _ in range(MOST_WAITING_OF_ONE + 1):
            read = self._quotas.orders_of(customer, _KIND)
            if order_id in read:
                return True
            taken = {other: at for other, at in read.items() if self._is_undecided(other)}
            if len(taken) >= MOST_WAITING_OF_ONE:
                return False
            if self._quotas.replace_orders(customer, read, {**taken, order_id: int(self._now())}, _KIND):
                return True
        return False

    def _is_undecided(self, order_id: str) -> bool:
        item = self._table.read(order_id, (row.STATUS, row.CHARGE)) or {}
        return optional_text(item, row.STATUS) == Status.RECEBIDO and not has(item, row.Charge.DECLINE)
