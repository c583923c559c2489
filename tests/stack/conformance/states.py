"""States the experiments are made of."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from tests.stack.conformance.lab import Lab

ENDS = {"Type": "Pass", "End": True}
CATCHES_ALL = {"ErrorEquals": ["States.ALL"], "ResultPath": "$.error", "Next": "Caught"}


def invokes(lab: Lab, payload: dict[str, Any] | None = None, *, function: str = "", **fields: Any) -> dict[str, Any]:
    """A Task that invokes the function named, or the shared one."""
    parameters = {"FunctionName": lab.function_arn(function or lab.function), "Payload": payload or {}}
    return _task("lambda:invoke", parameters, fields)


def fails_by_condition(lab: Lab, **fields: Any) -> dict[str, Any]:
    """A Task whose write is refused at once: an error that takes no function."""
    parameters = {
        "TableName": lab.table,
        "Key": {"id": {"S": lab.key()}},
        "UpdateExpression": "SET times = :one",
        "ConditionExpression": "attribute_exists(id)",
        "ExpressionAttributeValues": {":one": {"N": "1"}},
    }
    return _task("dynamodb:updateItem", parameters, fields)


def asks(queue: str, **fields: Any) -> dict[str, Any]:
    """A Task that sends its token to the queue and waits for the answer."""
    parameters = {"QueueUrl": queue, "MessageBody": {"taskToken.$": "$$.Task.Token"}}
    return _task("sqs:sendMessage.waitForTaskToken", parameters, fields)


def token_in(message: Any) -> str:
    """The token in a message of `asks`."""
    return json.loads(message["Body"])["taskToken"]


def _task(integration: str, parameters: dict[str, Any], fields: dict[str, Any]) -> dict[str, Any]:
    return {
        "Type": "Task",
        "Resource": f"arn:aws:states:::{integration}",
        "Parameters": parameters,
        "TimeoutSeconds": 60,
        "End": True,
        **fields,
    }
