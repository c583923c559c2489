"""The lines of an order: which product, how many, and at what price.

The same three fields are in the API's request, in the order's row, in the queue's message and in the saga's input.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, TypeAlias

from handlers.common.table import integer, n, s, submaps, text
from handlers.order.first_release import UnmigratedRowError

if TYPE_CHECKING:
    from mypy_boto3_dynamodb.type_defs import AttributeValueTypeDef

    from handlers.common.table import Item

MOST_LINES: Final = 50
"""A reservation writes one item for each line and one for the order, and a transaction takes 100."""

TEST_SKU_PREFIX: Final = "cesta-doctor-"
TEST_SKU_LETTERS: Final = 24
TEST_SKU: Final = re.compile(rf"{TEST_SKU_PREFIX}[a-z]{{{TEST_SKU_LETTERS}}}")
"""The product that `cesta doctor --order` makes for one run. Its random letters cannot be guessed."""


@dataclass(frozen=True, order=True)
class OrderLine:
    """Some units of one product."""

    sku: str
    quantity: int
    price_cents: int  # of one unit, as the customer saw it

    @property
    def total_cents(self) -> int:
        """What the line costs."""
        return self.quantity * self.price_cents

    @property
    def is_gift(self) -> bool:
        """Whether it is free, whatever the product's price. The API takes that only from the shop's own systems."""
        return self.price_cents == 0

    def as_json(self) -> dict[str, object]:
        """The line as messages and the saga's input have it."""
        return {"sku": self.sku, "quantidade": self.quantity, "precoCentavos": self.price_cents}


Lines: TypeAlias = Sequence[OrderLine]
"""Sorted by SKU, and each SKU once: so two baskets with the same content are equal."""


def is_test_order(lines: Lines) -> bool:
    """Whether it is an order of `cesta doctor`, which never waits for the gateway and publishes no events.

    A customer gains nothing by posing as one: a single real product makes it an ordinary order, and a made-up test
    product is refused at the reservation, before any call to the gateway.
    """
    return len(lines) == 1 and TEST_SKU.fullmatch(lines[0].sku) is not None


def as_attribute(lines: Lines) -> AttributeValueTypeDef:
    """The lines as an attribute of the order's row."""
    return {
        "L": [
            {"M": {"sku": s(line.sku), "quantidade": n(line.quantity), "precoCentavos": n(line.price_cents)}}
            for line in lines
        ]
    }


def lines_from(item: Item) -> tuple[OrderLine, ...]:
    """The lines in an order's row."""
    if "itens" not in item:
        raise UnmigratedRowError("itens")
    return tuple(
        OrderLine(text(line, "sku"), integer(line, "quantidade"), integer(line, "precoCentavos"))
        for line in submaps(item, "itens")
    )
