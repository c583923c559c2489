"""Once all is quiet, GET, the events and `cesta order` agree with the gateway's books, or a case is open."""

from tests.simulation.judge.rules import rule


@rule
def get_shows_the_gateway_s_amounts(order, evidence):
    shown, books = (order.shown["pagoCentavos"], order.shown["estornadoCentavos"]), (order.captured, order.refunded)
    if shown != books and not order.case and not _settled_by_hand(order):
        yield f"GET shows {shown} as captured and refunded, and the gateway has {books}"


@rule
def cesta_order_shows_what_get_shows(order, evidence):
    described, shown = order.described, order.shown
    for what, ours, theirs in (
        ("status", described["status"], shown["status"]),
        ("stage", described["stage"], shown["etapa"]),
        ("captured", described["money"]["charged"], shown["pagoCentavos"]),
        ("refunded", described["money"]["refunded"], shown["estornadoCentavos"]),
    ):
        if ours != theirs and not order.case and not (what == "refunded" and order.disputed):
            yield f"{what} is {ours} in `cesta order`, and {theirs} in GET"


@rule
def nobody_is_told_that_kept_money_was_not_charged(order, evidence):
    kept = order.held + order.captured - order.refunded
    if kept and "Nada foi cobrado" in order.shown["mensagem"] and not order.case:
        yield f"GET says that nothing was charged, and the shop keeps {kept}"


@rule
def a_dispute_that_was_heard_of_is_shown(order, evidence):
    heard = any(one.kind == "dispute" and one.announced_at for one in order.purchase.reversals)
    # Lambda gives an event up after three attempts.
    undisturbed = not evidence.faults.get("gateway event") and all(
        one.scope == "one order" for one in evidence.troubles
    )
    if heard and undisturbed and order.confirmed and order.described["money"]["code"] != "disputed" and not order.case:
        yield f"its payment is disputed, and `cesta order` says {order.described['money']['code']}"


@rule
def get_does_not_say_ship_what_is_held(order, evidence):
    if order.case == "payment_reversed" and order.shown["pago"] and order.shown["etapa"] == "confirmado":
        yield "its payment was reversed and it is a case, and GET says that it may ship"


@rule
def its_status_is_announced(order, evidence):
    last = max((one["detail"] for one in order.events), key=lambda detail: detail["sequencia"], default={})
    unannounced = not last and order.purchase.id in evidence.notes.old_rows
    if last.get("status") != order.shown["status"] and not unannounced:
        yield f"it is {order.shown['status']}, and listeners last heard {last.get('status')}"


@rule
def an_event_s_id_has_one_content(order, evidence):
    first = {}
    for event in order.events:
        if first.setdefault(event["detail"]["eventoId"], event) != event:
            yield f"{event['detail']['eventoId']} was published with two contents"


@rule
def it_is_announced_as_paid_once_if_it_is(order, evidence):
    if (times := len(order.announced("PedidoPago"))) != order.shown["pago"]:
        yield f"pago is {order.shown['pago']}, and there are {times} different PedidoPago"


@rule
def each_cancellation_is_announced_once(order, evidence):
    shown = order.shown["cancelamentos"]
    accepted, done = (
        [one["cancelamento"]["numero"] for one in order.announced(kind)]
        for kind in ("CancelamentoAceito", "CancelamentoConcluido")
    )
    # One that is a case may have been concluded before its refund failed.
    if accepted != [one["numero"] for one in shown] or done not in (accepted, accepted[:-1] if order.case else None):
        yield f"it has {len(shown)} cancellations; {accepted} were announced as accepted, and {done} as concluded"
    if forgotten := order.purchase.cancelled_by.keys() - {one["numero"] for one in shown}:
        yield f"the cancellations {forgotten} got a 202, and GET does not show them"


@rule
def listeners_hear_of_every_refund(order, evidence):
    cancelled = sum(one["cancelamento"]["valorCentavos"] for one in order.announced("CancelamentoAceito"))
    heard = order.announced("PagamentoEstornado") or order.shown["estornadoCentavos"] <= cancelled
    if order.confirmed and not heard and not order.case:
        yield f"{order.shown['estornadoCentavos']} are refunded, and the events tell of {cancelled}"


def _settled_by_hand(order):
    return "settle" in order.purchase.decisions and order.shown["status"] == "RESOLVIDO_MANUALMENTE"
