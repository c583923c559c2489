"""SQS leaves a message out of ApproximateAgeOfOldestMessage from its third receive on, so age alone misses it."""

import json
import re

from handlers.saga.sagas import MACHINES
from infra.components.observability.alarms import NOTICE, SUPPRESSED, alarms, customers_hurt
from infra.components.observability.series import Sources
from infra.names import Names


def test_a_paid_order_that_the_warehouse_keeps_failing_on_is_set_aside(otherwise):
    queue = otherwise.one("sqs/queue:Queue", "cesta-other-separacao").inputs
    redrive = json.loads(queue["redrivePolicy"])
    alarm = otherwise.one("cloudwatch/metricAlarm:MetricAlarm", "cesta-other-saga-eventos-na-dlq").inputs
    assert redrive["deadLetterTargetArn"].endswith(f":{alarm['dimensions']['QueueName']}")
    assert 3600 < redrive["maxReceiveCount"] * queue["visibilityTimeoutSeconds"] < 6 * 3600


def test_customers_count_as_affected_while_the_starter_fails_on_every_order(otherwise):
    sources = Sources(Names("prod"), {machine.key: "arn" for machine in MACHINES}, warehouse=True)
    by_name = {one.suffix: one for one in alarms(sources)}
    greatest_age = (
        2 * otherwise.one("sqs/queue:Queue", "cesta-other-pedidos-criados").inputs["visibilityTimeoutSeconds"]
    )
    # Nothing starts, so sem-vendas has no data. The messages are in flight, so none is visible.
    firing = {"iniciador-falhou"}
    if greatest_age > by_name["pedidos-parados"].threshold:
        firing.add("pedidos-parados")
    firing |= {one + NOTICE for one in firing & set(SUPPRESSED)}
    rule = customers_hurt({one: one for one in (*by_name, *(one + NOTICE for one in SUPPRESSED))})
    rule = re.sub(r'ALARM\("(.+?)"\)', lambda found: str(found[1] in firing), rule)
    assert eval(re.sub("OR|AND|NOT", lambda word: word[0].lower(), rule))  # noqa: S307 - only truth values are left
