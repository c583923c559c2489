"""What an order's row holds only so that support can find it. It is written once, with the order."""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING, Final

from handlers.order.sku import folded

if TYPE_CHECKING:
    from handlers.order.basket import Lines

TIME_INDEX: Final = "por-hora"
_LONGEST: Final = 700
"""So that an entry of the index stays under 1 KB, which is one write unit."""


def search_text(order_id: str, lines: Lines) -> str:
    """The id and the SKUs in small letters (``busca``): DynamoDB can neither ignore case nor look into each line."""
    return folded(" ".join((order_id, *(line.sku for line in lines))))[:_LONGEST]


def customer_code(customer_id: str) -> str:
    """What stands for a customer's id at Cognito (``comprador``). It is short enough to be shown."""
    return hashlib.sha256(customer_id.encode()).hexdigest()[:16]
