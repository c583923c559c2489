import json

from handlers.customer_wait.hints import HINT


def test_pix_is_offered_only_where_it_is_switched_on(dev, otherwise):
    assert [stack.variables("api")["PAYMENT_METHODS"] for stack in (dev, otherwise)] == ["cartao", "cartao pix"]


def test_of_stripes_event_only_the_orders_id_reaches_the_decider(otherwise):
    rule = otherwise.one("cloudwatch/eventRule:EventRule", otherwise.names.pix_events_rule).inputs
    assert json.loads(rule["eventPattern"])["detail"]["data"]["object"]["payment_method_types"] == ["pix"]
    (target,) = (one.inputs for one in otherwise.of("cloudwatch/eventTarget:EventTarget") if one.name == "pix")
    assert target["arn"].endswith(otherwise.names.decider_function)
    told = target["inputTransformer"]
    assert told["inputPaths"] == {"order": "$.detail.data.object.metadata.pedidoId"}
    assert json.loads(told["inputTemplate"].replace("<order>", '"p-1"')) == {HINT: "p-1"}
