"""A sale: a thousand baskets at once for twenty products, whose reservations get in each other's way."""

from __future__ import annotations

import random
from collections import Counter
from typing import TYPE_CHECKING, Final

from tests.inprocess.process import TRANSACTION, Call, Moment
from tests.inprocess.promises import broken_at_rest
from tests.inprocess.world import MINUTE, Order, World

if TYPE_CHECKING:
    from tests.inprocess.functions import Installed


BASKETS: Final = 1_000
PRODUCTS: Final = 20
CONFLICTS: Final = 0.4
"""The share of transactions that meet another one when 20 baskets a second want the same 20 products."""


def test_every_unit_is_accounted_for_and_no_good_order_is_undone(here: Installed) -> None:
    draw = random.Random(8)  # noqa: S311 - repeatable, not secret
    skus = [f"sku-{number}" for number in range(PRODUCTS)]
    baskets = [{sku: draw.randint(1, 3) for sku in draw.sample(skus, draw.randint(1, 10))} for _ in range(BASKETS)]
    wanted: Counter[str] = Counter()
    for basket in baskets:
        wanted.update(basket)
    met = 0

    def meets_another(call: Call) -> Moment | None:
        nonlocal met
        if call.name != TRANSACTION or draw.random() >= CONFLICTS:
            return None
        met += 1
        return Moment.CONFLICT

    # Just enough of each product: one unit lost, or sold twice, and somebody's order fails.
    world = here.world = World(stock=wanted, fault_of=meets_another)
    for number, basket in enumerate(baskets):
        world.post(Order(f"p-{number}", basket))
    world.settle(world.now + 10 * MINUTE)
    assert met > BASKETS / 2
    assert Counter(world.status(f"p-{number}") for number in range(BASKETS)) == {"CONFIRMADO": BASKETS}
    assert {item["saldo"]["N"] for item in world.tables["cesta-estoque"].values()} == {"0"}
    assert not broken_at_rest(world)
