"""The API as its clients and the queue meet it, in the in-process world (`tests.inprocess`)."""

from __future__ import annotations

import io
import json
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from botocore.exceptions import ClientError, EndpointConnectionError

from handlers.saga.executions import arn_of_execution
from infra.rest_api.openapi import API_DIR as API_DIR  # for the tests
from tests.inprocess.functions import API, MACHINE, ORDERS, STARTER, app, gateway_event

if TYPE_CHECKING:
    from collections.abc import Mapping

    from chalice.app import Chalice

    from tests.inprocess.sqs import FakeSqs
    from tests.inprocess.stepfunctions import FakeStepFunctions
    from tests.kit.dynamo import FakeDynamo, Item
    from tests.kit.shop import Shop

URL = "https://abc.execute-api.us-east-1.amazonaws.com/api"
TOKEN = "tok_segredo_9f2e"
BODY: Mapping[str, object] = {
    "pedidoId": "p-1",
    "sku": "sku-abc",
    "quantidade": 2,
    "valorCentavos": 4590,
    "cartaoToken": TOKEN,
}


JSON = {"Content-Type": "application/json"}
KEY = JSON | {"Idempotency-Key": "clique-1"}
WITHOUT_ID = {name: value for name, value in BODY.items() if name != "pedidoId"}


def iam(name: str) -> dict[str, object]:
    """The request context of a caller that signs its requests."""
    return {"identity": {"userArn": f"arn:aws:sts::123456789012:assumed-role/{name}/sessao"}}


def pool(identity: str) -> dict[str, object]:
    role = "arn:aws:sts::123456789012:assumed-role/pool-auth/CognitoIdentityCredentials"
    return {"identity": {"userArn": role, "cognitoIdentityId": identity}}


def down(operation: str = "Operation") -> EndpointConnectionError:
    """What boto3 raises when AWS can't be reached."""
    return EndpointConnectionError(endpoint_url=f"https://{operation}.example")


def client_error(code: str, operation: str) -> ClientError:
    return ClientError({"Error": {"Code": code, "Message": f"about {TOKEN}"}}, operation)


def execution_arn(name: str) -> str:
    return arn_of_execution(MACHINE, name)


@dataclass(frozen=True)
class Answered:
    """An answer of the API."""

    status: int
    headers: Mapping[str, str]
    text: str

    @property
    def body(self) -> dict[str, Any]:
        return json.loads(self.text)

    @property
    def fields(self) -> list[str]:
        """Names of the fields a problem complains of."""
        return [error["campo"] for error in self.body["erros"]]


@dataclass
class ApiClient:
    """The front door and the starter of a shop; `log` has what they logged."""

    shop: Shop
    log: io.StringIO = field(default_factory=io.StringIO)

    @property
    def app(self) -> Chalice:
        return app()

    @property
    def rows(self) -> dict[str, Item]:
        return self.shop.tables[ORDERS]

    @property
    def dynamo(self) -> FakeDynamo:
        return self.shop.dynamo

    @property
    def sqs(self) -> FakeSqs:
        return self.shop.sqs

    @property
    def sfn(self) -> FakeStepFunctions:
        return self.shop.machines

    def post(
        self,
        body: object = BODY,
        *,
        headers: Mapping[str, str] | None = None,
        context: Mapping[str, object] | None = None,
        base64_encoded: bool = False,
    ) -> Answered:
        """``POST /pedidos``; bytes and text are sent as they are, anything else as JSON."""
        data = body if isinstance(body, bytes | str) else json.dumps(body)
        event = gateway_event("POST", "/pedidos", body=data, context=context)
        changes = {"isBase64Encoded": base64_encoded} | ({} if headers is None else {"headers": dict(headers)})
        return self.call(event | changes)

    def get(
        self,
        order_id: str,
        *,
        headers: Mapping[str, str] | None = None,
        context: Mapping[str, object] | None = None,
    ) -> Answered:
        """``GET /pedidos/{pedidoId}``."""
        event = gateway_event("GET", "/pedidos/{pedidoId}", parameters={"pedidoId": order_id}, context=context)
        return self.call({**event, "headers": dict(headers or {})})

    def call(self, event: Mapping[str, object]) -> Answered:
        """The API's function, called as Lambda calls it."""
        answer = self.shop.call(API, event)
        return Answered(answer["statusCode"], answer["headers"], answer["body"])

    def start(self, *bodies: str) -> list[str]:
        """The starter, one record per body (ids m-0, m-1, ...); the ids it reports as failed."""
        records = [
            {"messageId": f"m-{i}", "body": body, "receiptHandle": "r", "eventSource": "aws:sqs"}
            for i, body in enumerate(bodies)
        ]
        answer = self.shop.call(STARTER, {"Records": records})
        assert set(answer) == {"batchItemFailures"}
        return [failure["itemIdentifier"] for failure in answer["batchItemFailures"]]
