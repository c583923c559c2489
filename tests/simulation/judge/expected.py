"""Known faults of the product. Each is matched by the rule that it breaks and by its circumstances, never by seed.

Delete one together with its fault: `--complete`, which CI uses, fails if one of them no longer occurs.
"""

from tests.simulation.judge import sales
from tests.simulation.judge.rules import expected

# --- A rush ---


@expected(sales.a_good_order_is_sold)
def contention_for_stock_cancels_an_order(order, evidence):
    conflicts = [what for _, function, what in order.faults if "meets another transaction" in what]
    return len(conflicts) > 4 and sum(one.state == "ReservarEstoque" for one in order.failures) > 4
