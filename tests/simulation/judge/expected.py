"""Known faults of the product. Each is matched by the rule that it breaks and by its circumstances, never by seed.

Delete one together with its fault: `--complete`, which CI uses, fails if one of them no longer occurs.
"""

from tests.simulation.judge import sales
from tests.simulation.judge.losses import bank_answered_at, last_failures
from tests.simulation.judge.rules import expected

# --- A gateway that is half down ---


@expected(sales.a_good_order_is_sold)
def one_answer_of_a_bank_ends_the_wait_of_the_others(order, evidence):
    failing = any(one.operation == "confirm" for one in last_failures(order))
    return order.waited and failing and bank_answered_at(evidence, sales.ended_at(order)) > order.purchase.began_at


@expected(sales.a_good_order_is_sold)
def a_bank_that_cannot_be_asked_counts_as_a_decline(order, evidence):
    return any(one.status == 402 and one.trouble and one.trouble.kind == "no bank" for one in order.requests)


@expected(sales.a_good_order_is_sold)
def errors_of_aws_add_up_over_a_whole_wait(order, evidence):
    faults = [at for at, function, _ in order.faults if function == "cesta-cobrar-pagamento"]
    return order.waited and len(faults) > 4 and sales.ended_at(order) - faults[-1] < 60


@expected(sales.a_good_order_is_sold)
def a_delayed_customer_is_not_called_back(order, evidence):
    asked_at = order.announced_at("PedidoAguardandoPagamento")
    gone = order.purchase.left_at is not None and asked_at is not None
    return gone and asked_at > order.purchase.left_at - 1 and order.shown["motivo"] == "PagamentoExpiradoError"


@expected(sales.an_untroubled_order_is_sold_promptly)
def orders_with_other_trouble_take_every_waiting_place(order, evidence):
    accepted_at = order.purchase.accepted_at
    waiting = [
        other
        for other in evidence.orders
        if any(one.error == "GatewayForaDoArError" and abs(one.at - accepted_at) < 600 for one in other.failures)
    ]
    return len(waiting) >= evidence.notes.places


# --- A rush ---


@expected(sales.a_good_order_is_sold)
def contention_for_stock_cancels_an_order(order, evidence):
    conflicts = [what for _, function, what in order.faults if "meets another transaction" in what]
    return len(conflicts) > 4 and sum(one.state == "ReservarEstoque" for one in order.failures) > 4
