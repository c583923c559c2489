"""Step Functions in memory: executions of compiled machines, and the client by which our code sees and touches them.

Tasks run for real: functions as processes of the world, the DynamoDB and SQS integrations on its fakes.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any, Final, cast

from botocore.exceptions import ClientError

from handlers.saga.executions import arn_of_execution
from sagaproof import testing
from sagaproof.asl import START_EXECUTION
from sagaproof.checks.express import EXPRESS_SECONDS
from tests.inprocess.functions import EXPRESS

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from mypy_boto3_stepfunctions import SFNClient

    from sagaproof.compiler import Definition
    from tests.inprocess.process import Outcome, Process
    from tests.inprocess.world import World

INTEGRATION_SECONDS: Final = 30
"""The state's own TimeoutSeconds ends an integration that hangs."""

_INTEGRATIONS: Final = {
    "arn:aws:states:::dynamodb:updateItem": "DynamoDB",
    "arn:aws:states:::sqs:sendMessage": "SQS",
    "arn:aws:states:::aws-sdk:dynamodb:updateItem.waitForTaskToken": "DynamoDb",
    START_EXECUTION: "StepFunctions",
}


class Execution(testing.Execution):
    """One execution of ours; its tasks run as processes of the world."""

    def __init__(self, world: World, machine: str, name: str, data: str) -> None:
        definition, arn = world.machines.machines[machine], arn_of_execution(machine, name)
        super().__init__(definition, json.loads(data), lambda: world.now, arn=arn, jitter=world.jitter)
        self.world = world
        self.machine = machine
        self.name = name
        self.input = data
        self.started = world.now
        self.stopped: float | None = None
        self.task: Process | None = None
        if machine == EXPRESS:
            self.deadline = world.now + EXPRESS_SECONDS

    @property
    def order(self) -> str:
        """The order it is about."""
        return self.data["pedidoId"]

    @property
    def ready(self) -> bool:
        """Whether it has something to do once `wakes_at` has come."""
        return self.running and self.task is None

    def note(self, kind: str, detail: str) -> None:
        super().note(kind, detail)
        if kind != "StateExited":
            self.world.told_step(self, kind, detail)

    def end(self, status: str, error: str = "", cause: str = "") -> None:
        self.stopped = self.world.now
        if self.task is not None:
            self.task.abandoned = True
            self.task = None
        super().end(status, error, cause)
        if status != "SUCCEEDED" and self.machine != EXPRESS:
            self.world.announce_death(self.arn, self.machine, status)


class FakeStepFunctions:
    """Machines by ARN, and their executions by ARN."""

    def __init__(self, world: World, machines: Mapping[str, Definition]) -> None:
        self.world = world
        self.machines = machines
        self.executions: dict[str, Execution] = {}
        self.express: list[Execution] = []
        """The Express runs, which no call can find."""

    @property
    def client(self) -> SFNClient:
        """Itself, as the type the code asks for."""
        return cast("SFNClient", cast("object", self))

    @property
    def inputs(self) -> dict[str, str]:
        """The input of each execution there ever was, by ARN."""
        return {arn: execution.input for arn, execution in self.executions.items()}

    # --- What our code calls ---

    def start_execution(self, *, stateMachineArn: str, name: str, input: str) -> dict[str, str]:  # noqa: N803
        def start() -> dict[str, str]:
            if stateMachineArn == EXPRESS:
                return {"executionArn": self.run_express(name, input).arn}
            arn = arn_of_execution(stateMachineArn, name)
            known = self.executions.get(arn)
            if known is not None:
                if known.running and known.input == input:
                    return {"executionArn": arn}
                raise _refused("ExecutionAlreadyExists", "StartExecution")
            self.executions[arn] = Execution(self.world, stateMachineArn, name, input)
            self.executions[arn].start()
            return {"executionArn": arn}

        return self.world.outside("start_execution", start)

    def describe_execution(self, *, executionArn: str) -> dict[str, Any]:  # noqa: N803 - boto3's name
        def describe() -> dict[str, Any]:
            found = self._find(executionArn, "DescribeExecution")
            return {
                "status": found.status,
                "input": found.input,
                "startDate": _datetime(found.started),
                "error": found.error,
                "cause": found.cause,
                **({"stopDate": _datetime(found.stopped)} if found.stopped is not None else {}),
            }

        return self.world.outside("describe_execution", describe)

    def stop_execution(self, *, executionArn: str, error: str = "", cause: str = "") -> dict[str, Any]:  # noqa: N803
        def stop() -> dict[str, Any]:
            found = self._find(executionArn, "StopExecution")
            if not found.running:
                raise _refused("ValidationException", "StopExecution")
            found.end("ABORTED", error, cause)
            return {}

        return self.world.outside("stop_execution", stop)

    def send_task_success(self, *, taskToken: str, output: str) -> dict[str, Any]:  # noqa: N803 - boto3's names
        def answer() -> dict[str, Any]:
            waiting = next((e for e in self.executions.values() if e.token == taskToken and e.waiting), None)
            if waiting is None or not waiting.running:
                raise _refused("TaskTimedOut", "SendTaskSuccess")
            waiting.succeed(json.loads(output))
            return {}

        return self.world.outside("send_task_success", answer)

    def get_paginator(self, name: str) -> _History | _Listed:
        return _Listed(self) if name == "list_executions" else _History(self)

    def events(self, arn: str) -> list[dict[str, Any]]:
        """The history of an execution, as far as anybody of ours reads it."""
        return list(_events(self._find(arn, "GetExecutionHistory")))

    # --- What Step Functions does by itself ---

    def run_express(self, name: str, data: str) -> Execution:
        """One more run, whatever runs of that name there are."""
        self.express.append(Execution(self.world, EXPRESS, name, data))
        self.express[-1].start()
        return self.express[-1]

    def advance(self, execution: Execution) -> None:
        """Do what the execution has to do now: enter its state, try it again, or give up waiting."""
        assert execution.ready and execution.wakes_at <= self.world.now
        asked = execution.advance()
        if asked is None:
            return
        if asked.resource == "arn:aws:states:::lambda:invoke":
            execution.task = self.world.invoke(
                asked.parameters["FunctionName"],
                execution.order,
                asked.parameters["Payload"],
                lambda outcome: self._function_ended(execution, outcome),
            )
        else:
            execution.task = self._integration(execution, asked.resource, asked.parameters)
        execution.task.start()

    def abandon(self, execution: Execution) -> None:
        """The answer of the attempt under way will not be heard; what makes it goes on."""
        task, execution.task = execution.task, None
        assert task is not None
        task.abandoned = True
        execution.fail("Lambda.SdkClientException", "the answer was lost")

    def _integration(self, execution: Execution, resource: str, parameters: Mapping[str, Any]) -> Process:
        service = _INTEGRATIONS[resource]

        def do(_: Process) -> object:
            if service == "StepFunctions":
                # Other bytes than the starter's, as on AWS.
                name, data = parameters["Name"], json.dumps(parameters["Input"])
                return self.start_execution(stateMachineArn=parameters["StateMachineArn"], name=name, input=data)
            if service != "SQS":
                return self.world.dynamo.update_item(**parameters)
            body = json.dumps(parameters["MessageBody"], ensure_ascii=False)
            return self.world.sqs.send_message(QueueUrl=parameters["QueueUrl"], MessageBody=body)

        return self.world.process(
            execution.state,
            execution.order,
            do,
            INTEGRATION_SECONDS,
            lambda outcome: self._integration_ended(execution, service, outcome),
        )

    def _function_ended(self, execution: Execution, outcome: Outcome) -> None:
        if not self._attempt_over(execution):
            return
        if outcome.death:
            execution.fail("Lambda.Unknown", outcome.death)
        elif outcome.error is not None:
            cause = {"errorType": type(outcome.error).__name__, "errorMessage": str(outcome.error)}
            execution.fail(type(outcome.error).__name__, json.dumps(cause))
        else:
            execution.succeed({"Payload": json.loads(json.dumps(outcome.value))})

    def _integration_ended(self, execution: Execution, service: str, outcome: Outcome) -> None:
        if not self._attempt_over(execution):
            return
        if outcome.death or (outcome.error is not None and not isinstance(outcome.error, ClientError)):
            execution.fail(f"{service}.SdkClientException", outcome.death)
        elif isinstance(outcome.error, ClientError):
            code = outcome.error.response.get("Error", {}).get("Code", "")
            code += "Exception" * (code == "ExecutionAlreadyExists")
            execution.fail(f"{service}.{code}", str(outcome.error))
        elif service == "DynamoDb":
            execution.wait()
        else:
            execution.succeed(outcome.value)

    def _attempt_over(self, execution: Execution) -> bool:
        """Whether the execution still waits for this attempt; it does not once it ended or gave the answer up."""
        task, execution.task = execution.task, None
        if task is not None and task.ended:
            return execution.running
        execution.task = task
        return False

    def _find(self, arn: str, operation: str) -> Execution:
        if arn not in self.executions:
            raise _refused("ExecutionDoesNotExist", operation)
        return self.executions[arn]


@dataclass(frozen=True)
class _Listed:
    """The paginator of `list_executions`."""

    machines: FakeStepFunctions

    def paginate(self, *, stateMachineArn: str, statusFilter: str = "") -> Iterator[dict[str, Any]]:  # noqa: N803
        found = [e for e in self.machines.executions.values() if e.machine == stateMachineArn]
        newest = sorted((e for e in found if statusFilter in ("", e.status)), key=lambda execution: -execution.started)
        yield {
            "executions": [{"name": e.name, "executionArn": e.arn, "startDate": _datetime(e.started)} for e in newest]
        }


@dataclass(frozen=True)
class _History:
    """The paginator of GetExecutionHistory."""

    machines: FakeStepFunctions

    def paginate(self, *, executionArn: str) -> Iterator[dict[str, Any]]:  # noqa: N803 - boto3's name
        world = self.machines.world
        yield {"events": world.outside("get_execution_history", lambda: self.machines.events(executionArn))}


def _events(execution: Execution) -> Iterator[dict[str, Any]]:
    for at, kind, detail in execution.history:
        event: dict[str, Any] = {"timestamp": _datetime(at), "type": kind}
        if kind in ("StateEntered", "StateExited"):
            event["type"] = f"Task{kind}"
            event["stateEnteredEventDetails"] = {"name": detail}
        elif kind == "TaskFailed":
            event["taskFailedEventDetails"] = {"error": detail}
        yield event


def _datetime(epoch: float) -> datetime:
    return datetime.fromtimestamp(epoch, UTC)


def _refused(code: str, operation: str) -> ClientError:
    return ClientError({"Error": {"Code": code, "Message": code}}, operation)
