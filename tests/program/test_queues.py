"""The queues: redrive, retention, visibility, encryption."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from policies.stack import EVENT_QUEUES
from tests.program.harness import ACCOUNT, REGION, queue_arn

if TYPE_CHECKING:
    from tests.program.harness import Run


def test_the_entry_queue_redrives_to_a_dlq_that_outlives_it(stack: Run) -> None:
    names = stack.names
    created = stack.one("sqs/queue:Queue", names.created_queue)
    dlq = stack.one("sqs/queue:Queue", names.created_dlq)
    redrive = json.loads(created.inputs["redrivePolicy"])
    assert redrive == {"deadLetterTargetArn": queue_arn(names.created_dlq), "maxReceiveCount": 1000}
    assert dlq.inputs["messageRetentionSeconds"] == 14 * 86400
    assert 86400 < created.inputs["messageRetentionSeconds"] < dlq.inputs["messageRetentionSeconds"]
    (allowed,) = stack.of("sqs/redriveAllowPolicy:RedriveAllowPolicy")
    assert json.loads(allowed.inputs["redriveAllowPolicy"]) == {
        "redrivePermission": "byQueue",
        "sourceQueueArns": [queue_arn(names.created_queue)],
    }


def test_the_entry_queue_hides_a_message_for_six_runs_of_the_starter(stack: Run) -> None:
    names = stack.names
    created = stack.one("sqs/queue:Queue", names.created_queue)
    assert created.inputs["visibilityTimeoutSeconds"] >= 6 * stack.function("iniciador").inputs["timeout"]
    assert created.inputs["maxMessageSize"] == 16 * 1024


def test_the_human_queue_keeps_a_case_as_long_as_sqs_can_and_has_no_redrive(stack: Run) -> None:
    human = stack.one("sqs/queue:Queue", stack.names.human_queue)
    assert human.inputs["messageRetentionSeconds"] == 14 * 86400
    assert "redrivePolicy" not in human.inputs
    assert "maxMessageSize" not in human.inputs


def test_the_human_queue_cannot_be_deleted_by_mistake(prod: Run, dev: Run) -> None:
    assert prod.one("sqs/queue:Queue", prod.names.human_queue).protect
    assert not dev.one("sqs/queue:Queue", dev.names.human_queue).protect


def test_every_queue_refuses_plain_http_but_on_the_emulator(dev: Run, prod: Run, local: Run) -> None:
    for run in (dev, prod):
        refused = {resource.inputs["queueUrl"] for resource in run.of("sqs/queuePolicy:QueuePolicy")}
        assert len(refused) == len(run.of("sqs/queue:Queue")) == 4
        for resource in run.of("sqs/queuePolicy:QueuePolicy"):
            (statement,) = [
                statement
                for statement in json.loads(resource.inputs["policy"])["Statement"]
                if statement["Effect"] == "Deny"
            ]
            assert statement["Condition"] == {"Bool": {"aws:SecureTransport": "false"}}
            assert statement["Resource"] == [queue_arn(resource.inputs["queueUrl"].rpartition("/")[2])]
    for resource in local.of("sqs/queuePolicy:QueuePolicy"):
        assert "Deny" not in resource.inputs["policy"]


def test_the_human_queue_takes_what_its_rules_could_not_deliver_and_nobody_elses(stack: Run) -> None:
    names = stack.names
    policies = {resource.inputs["queueUrl"]: resource for resource in stack.of("sqs/queuePolicy:QueuePolicy")}
    policy = policies[stack.exports["humanQueueUrl"]]
    (statement,) = [item for item in json.loads(policy.inputs["policy"])["Statement"] if item["Effect"] == "Allow"]
    assert statement["Principal"] == {"Service": "events.amazonaws.com"}
    assert statement["Action"] == ["sqs:SendMessage"]
    assert statement["Resource"] == [queue_arn(names.human_queue)]
    rules = [
        f"arn:aws:events:{REGION}:{ACCOUNT}:rule/{rule}" for rule in (names.audit_rule, names.dead_executions_rule)
    ]
    assert statement["Condition"] == {"ArnLike": {"aws:SourceArn": rules}}
    others = [
        url for url, other in policies.items() if "Allow" in other.inputs["policy"] and other.name not in EVENT_QUEUES
    ]
    assert others == [stack.exports["humanQueueUrl"]]
