"""The requests that read, cancel and pack an order, through the real API."""

import json

from tests.inprocess.functions import API, gateway_event

SHOP = {"identity": {"userArn": "arn:aws:sts::111122223333:assumed-role/loja/s"}}


def customer(name):
    """The request context of somebody who is signed in."""
    return {"authorizer": {"claims": {"sub": name}}}


def send(world, route, body=None, *, order_id="p-1", key=None, caller=None):
    event = gateway_event(
        "GET" if body is None else "POST",
        route,
        parameters={"pedidoId": order_id},
        body=json.dumps(body),
        context=caller,
    )
    if key is not None:
        event["headers"]["Idempotency-Key"] = key
    process = world.invoke(API, order_id, event, lambda _: None)
    process.start()
    return process


def answer_of(process):
    """Status and body, once the request has ended."""
    while not process.ended:
        process.step()
    if process.outcome.error is not None:
        raise process.outcome.error
    return process.outcome.value["statusCode"], json.loads(process.outcome.value["body"])


def get(world, order_id="p-1", **how):
    return answer_of(send(world, "/pedidos/{pedidoId}", order_id=order_id, **how))[1]


def lines(units):
    return {"itens": [{"sku": sku, "quantidade": n} for sku, n in units.items()]} if units else {}


def cancel(world, units=None, *, key="k", **how):
    return send(world, "/pedidos/{pedidoId}/cancelamentos", lines(units), key=key, **how)


def pack(world, state="SEPARANDO", *, order_id="p-1", caller=SHOP, **more):
    return send(world, "/entregas/{pedidoId}", {"estado": state, **more}, order_id=order_id, caller=caller)


def report(world, state, *, order="p-1", **more):
    """The warehouse's report: status and body, also if the function died."""
    answer = pack(world, state, order_id=order, **more).outcome.value or {"statusCode": 502, "body": "{}"}
    return answer["statusCode"], json.loads(answer["body"])


def body_of(process):
    """The answer, with a problem's kind as its ``estado``."""
    _, body = answer_of(process)
    return body | {"estado": body["type"].rpartition(":")[2]} if "type" in body else body
