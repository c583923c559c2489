"""Known faults of the product. Each is matched by the rule that it breaks and by its circumstances, never by seed.

Delete one together with its fault: `--complete`, which CI uses, fails if one of them no longer occurs.
"""

from tests.simulation.judge import safety, sales, truth
from tests.simulation.judge.losses import bank_answered_at, last_failures
from tests.simulation.judge.rules import expected

# --- Money that moves outside Cesta ---


@expected(safety.nothing_ships_that_was_taken_back_before_it_was_called_paid)
def a_step_ignores_the_reversal_that_it_sees(order, evidence):
    return True


@expected(safety.the_warehouse_is_not_refused_in_silence)
def a_reversal_before_the_release_opens_no_case(order, evidence):
    return any(one.at < order.announced_at("PedidoPago") for one in order.purchase.reversals)


@expected(safety.no_unit_both_ships_and_goes_back_on_sale)
def a_release_is_trusted_after_the_warehouse_is_switched_off(order, evidence):
    return not order.purchase.parcel.reported and "entrega" in order.shown


@expected(safety.a_count_corrects_only_what_is_missing)
def a_count_misses_restocks_that_are_under_way(evidence):
    return all(count["units"] == count["back"] - count["missing"] for count in evidence.notes.counts)


@expected(truth.get_shows_the_gateway_s_amounts, truth.nobody_is_told_that_kept_money_was_not_charged)
def a_late_pix_is_not_recorded(order, evidence):
    return order.purchase.bank_action == "pay_after_cancel"


@expected(truth.get_shows_the_gateway_s_amounts)
def a_capture_after_the_case_was_closed_is_not_recorded(order, evidence):
    purchase = order.purchase
    return purchase.settled_in_dashboard and "close" in purchase.decisions and not order.shown["pagoCentavos"]


@expected(truth.get_does_not_say_ship_what_is_held)
def get_does_not_show_the_hold(order, evidence):
    return True


@expected(truth.listeners_hear_of_every_refund)
def no_event_tells_of_a_refund_in_the_dashboard(order, evidence):
    return any(one.kind == "refund" for one in order.purchase.reversals)


@expected(truth.listeners_hear_of_every_refund)
def a_capture_that_nobody_heard_of_is_refunded_as_nothing(order, evidence):
    return not order.shown["pago"] and order.shown["cancelamentos"][0]["valorCentavos"] < order.captured


@expected(safety.a_person_is_called_only_for_a_reason, seldom=True)
def giving_up_beside_an_express_run_confirms_a_voided_order(order, evidence):
    return order.case == "hold_gone" and order.purchase.gave_up and len(order.machines) > 1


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
