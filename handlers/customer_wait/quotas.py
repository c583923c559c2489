"""Limits that hold across all copies of a function: a customer's unpaid orders, and look-ups in a second."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

from handlers.common.table import Table, n, optional_text, s
from handlers.customer_wait.limits import LOOKS_PER_SECOND
from handlers.order.orders import LONGEST_WAIT_SECONDS

if TYPE_CHECKING:
    from collections.abc import Mapping

    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock

_KEPT_SECONDS: Final = 2 * LONGEST_WAIT_SECONDS


class Quotas:
    """The table ``cesta-cotas``. Its items expire by themselves."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock) -> None:
        self._table = Table(client, table, "cota")
        self._now = now

    def take_look(self) -> bool:
        """Whether this second has room for one more look-up."""
        second = int(self._now())
        return self._table.update(
            f"consultas/{second}",
            update="SET #usadas = if_not_exists(#usadas, :zero) + :um, #expiraEm = :fim",
            condition="attribute_not_exists(#usadas) OR #usadas < :limite",
            values={":zero": n(0), ":um": n(1), ":limite": n(LOOKS_PER_SECOND), ":fim": n(second + 60)},
        )

    def orders_of(self, owner: str) -> dict[str, int]:
        """The customer's last orders with ``pagamento``, and when each was posted."""
        item = self._table.read(f"cliente/{owner}", ("pedidos",)) or {}
        return json.loads(optional_text(item, "pedidos") or "{}")

    def replace_orders(self, owner: str, read: Mapping[str, int], new: Mapping[str, int]) -> bool:
        """False if they changed since they were read."""
        return self._table.update(
            f"cliente/{owner}",
            update="SET #pedidos = :novos, #expiraEm = :fim",
            condition="attribute_not_exists(#pedidos) OR #pedidos = :lidos",
            values={
                ":novos": s(json.dumps(new)),
                ":lidos": s(json.dumps(read)),
                ":fim": n(int(self._now()) + _KEPT_SECONDS),
            },
        )
