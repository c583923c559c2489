"""DynamoDB cancels a transaction that meets another on the same item. That may delay an order, and never cancel it."""

import pytest

from tests.inprocess.traffic import traffic
from tests.inprocess.world import DAY, MINUTE, START
from tests.kit.dynamo import InTheWayError

ORDERS = 40
HELD = 5
"""Seconds for which a transaction holds the product: so long that a few orders are a rush."""


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="an order gives up after a few conflicts")
def test_a_rush_on_one_product_loses_no_good_order():
    with traffic() as shop:
        transact, free_at = shop.dynamo._transact, START

        def meeting(writes):
            nonlocal free_at
            if shop.now < free_at:
                raise InTheWayError
            free_at = shop.now + HELD
            return transact(writes)

        shop.dynamo._transact = meeting
        shop.steady(START, 1, ORDERS * DAY)
        shop.settle(START + 15 * MINUTE)
        assert shop.count("status") == {"CONFIRMADO": ORDERS}
