"""Sweeps over everything a stack declares: what holds for one resource of a kind holds for the next one too."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from infra.components.observability.alarms import SUPPRESSED
from tests.kit.iam import Request, allowed_by
from tests.program.dry_run import arn_of
from tests.program.harness import ACCOUNT, REGION

if TYPE_CHECKING:
    from tests.program.harness import Run


UNNAMED_BY_AWS = {
    "aws:apigateway/account:Account",
    "aws:apigateway/deployment:Deployment",
    "aws:apigateway/methodSettings:MethodSettings",
    "aws:apigateway/response:Response",
    "aws:apigateway/stage:Stage",
    "aws:cloudwatch/eventTarget:EventTarget",
    "aws:cloudwatch/logDataProtectionPolicy:LogDataProtectionPolicy",
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
    "aws:lambda/eventSourceMapping:EventSourceMapping",
    "aws:lambda/functionEventInvokeConfig:FunctionEventInvokeConfig",
    "aws:lambda/permission:Permission",
    "aws:sns/topicPolicy:TopicPolicy",
    "aws:sns/topicSubscription:TopicSubscription",
    "aws:sqs/queuePolicy:QueuePolicy",
    "aws:sqs/redriveAllowPolicy:RedriveAllowPolicy",
}
"""Types that are part of another resource, or known by an id AWS makes up."""


def test_everything_that_can_have_a_name_has_it_written_out(stack: Run) -> None:
    """A name made up by Pulumi has a random end: a replacement would leave two, in silence, and the old one's data."""
    for resource in stack.resources:
        if resource.typ not in UNNAMED_BY_AWS:
            assert resource.physical_name, resource.urn


def test_every_log_expires(stack: Run) -> None:
    groups = stack.of("cloudwatch/logGroup:LogGroup")
    assert len(groups) > 10
    assert all(group.inputs["retentionInDays"] > 0 for group in groups)


def test_every_queue_is_encrypted_without_a_key_that_somebody_could_lack(stack: Run) -> None:
    assert all(queue.inputs["sqsManagedSseEnabled"] for queue in stack.of("sqs/queue:Queue"))


def test_every_dead_letter_queue_outlives_the_queue_it_serves(stack: Run) -> None:
    retention = {
        arn_of("aws:sqs/queue:Queue", queue.inputs["name"]): queue.inputs["messageRetentionSeconds"]
        for queue in stack.of("sqs/queue:Queue")
    }
    served = [queue for queue in stack.of("sqs/queue:Queue") if "redrivePolicy" in queue.inputs]
    assert served
    for queue in served:
        dead = json.loads(queue.inputs["redrivePolicy"])["deadLetterTargetArn"]
        assert retention[dead] > queue.inputs["messageRetentionSeconds"]


def test_the_topic_takes_every_alarm_of_the_stack_and_no_other(stack: Run) -> None:
    (policy,) = stack.of("sns/topicPolicy:TopicPolicy")
    topic = policy.inputs["arn"]
    alarms = [*stack.of("cloudwatch/metricAlarm:MetricAlarm"), *stack.of("cloudwatch/compositeAlarm:CompositeAlarm")]
    assert len(alarms) > 20

    def takes(alarm: str) -> bool:
        request = Request("sns:Publish", topic, {"aws:SourceArn": alarm, "aws:SecureTransport": "true"})
        return allowed_by(json.loads(policy.inputs["policy"]), request) is not None

    for alarm in alarms:
        arn = arn_of(alarm.typ, alarm.physical_name)
        through_composite = alarm.inputs.get("name") in map(stack.names.alarm, SUPPRESSED)
        assert alarm.inputs["alarmActions"] == ([] if through_composite else [topic])
        assert takes(arn)
        assert not takes(arn.replace(ACCOUNT, "999999999999"))
    assert not takes(f"arn:aws:cloudwatch:{REGION}:{ACCOUNT}:alarm:outro")


def test_the_topic_refuses_plain_http_but_on_the_emulator(dev: Run, prod: Run, local: Run) -> None:
    refuses = {}
    for run in (dev, prod, local):
        (policy,) = run.of("sns/topicPolicy:TopicPolicy")
        effects = [statement["Effect"] for statement in json.loads(policy.inputs["policy"])["Statement"]]
        refuses[run.stack] = "Deny" in effects
    assert refuses == {"dev": True, "prod": True, "local": False}
