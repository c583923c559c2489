"""The Chalice app as a whole: how it loads, and that no request can break it."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, NoReturn, cast

from chalice.test import Client
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from infra.rest_api.openapi import load_app, routes
from tests.world.api.client import API_DIR, BODY, ApiClient, gateway_event

if TYPE_CHECKING:
    from collections.abc import Mapping

    import pytest

    from tests.world.api.client import Answered


def test_loading_the_app_makes_no_client_and_needs_no_setting(monkeypatch: pytest.MonkeyPatch) -> None:
    def forbidden(*_: object, **__: object) -> NoReturn:
        raise AssertionError("an AWS client at import")

    monkeypatch.setattr("handlers.common.aws.new_client", forbidden)
    for name in ("ORDERS_TABLE", "CREATED_QUEUE_URL", "ORDER_MACHINE_ARN", "FAULT_INJECTION"):
        monkeypatch.delenv(name, raising=False)
    app = load_app(API_DIR)
    assert [(route.method, route.path) for route in routes(app)] == [
        ("POST", "/entregas/{pedidoId}"),
        ("POST", "/entregas/{pedidoId}/cancelamentos"),
        ("POST", "/pedidos"),
        ("GET", "/pedidos/{pedidoId}"),
        ("POST", "/pedidos/{pedidoId}/cancelamentos"),
        ("POST", "/pedidos/{pedidoId}/pagamento"),
    ]
    assert "iniciador" in app.handler_map


def test_chalice_deploy_cannot_create_a_role() -> None:
    config = cast("Mapping[str, object]", json.loads((API_DIR / ".chalice" / "config.json").read_text()))
    assert (config["manage_iam_role"], config["autogen_policy"]) == (False, False)
    assert "000000000000" in str(config["iam_role_arn"])


def test_the_starter_works_with_chalices_own_event(world: ApiClient) -> None:
    world.post()
    with Client(world.app, project_dir=str(API_DIR)) as client:
        event = client.events.generate_sqs_event(world.sqs.bodies)
        response = client.lambda_.invoke("iniciador", event)
    assert response.payload == {"batchItemFailures": []}
    assert len(world.sfn.inputs) == 1


def test_through_chalices_local_gateway_links_use_the_host_header(world: ApiClient) -> None:
    headers = {"Content-Type": "application/json", "Host": "127.0.0.1:8000"}
    with Client(world.app, project_dir=str(API_DIR)) as client:
        posted = client.http.post("/pedidos", headers=headers, body=json.dumps(BODY).encode())
        seen = client.http.get("/pedidos/p-1", headers={"Host": "127.0.0.1:8000", "Content-Type": "text/plain"})
    assert posted.status_code == 202
    assert posted.headers["Location"] == "http://127.0.0.1:8000/pedidos/p-1"
    body = cast("dict[str, object]", json.loads(seen.body))
    assert (seen.status_code, body["etapa"]) == (200, "recebido")


scalars = st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=20)
json_like = st.recursive(
    scalars, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=8), inner, max_size=3)
)
NEAR: dict[str, object] = {**BODY, "falhas": {"ConfirmarPedido": "antes"}}
near_orders = st.fixed_dictionaries({}, optional={name: scalars | st.just(value) for name, value in NEAR.items()})
bodies = (json_like | near_orders).map(json.dumps) | st.text(max_size=200) | st.binary(max_size=200)


@given(body=bodies, content_type=st.sampled_from(["application/json", "text/plain", ""]), key=st.none() | st.text())
@settings(suppress_health_check=[HealthCheck.function_scoped_fixture])
def test_no_body_or_header_causes_a_5xx(
    world: ApiClient, body: str | bytes, content_type: str, key: str | None
) -> None:
    headers = {"Content-Type": content_type} | ({} if key is None else {"Idempotency-Key": key})
    answer = world.post(body, headers=headers)
    assert answer.status == 202 or 400 <= answer.status < 500
    if answer.status != 202:
        assert_is_a_problem(answer)


def assert_is_a_problem(answer: Answered) -> None:
    assert answer.headers["Content-Type"] == "application/problem+json"
    assert set(answer.body) == {"type", "title", "status", "detail", "erros"}
    assert answer.body["type"].startswith("urn:cesta:problema:")
    assert answer.body["status"] == answer.status


METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "get", "", "PÖST"]


@given(
    order_id=st.text(max_size=80),
    method=st.sampled_from(METHODS),
    route=st.sampled_from(["/pedidos", "/pedidos/{pedidoId}"]),
    headers=st.dictionaries(st.text(max_size=12), st.text(max_size=40), max_size=3),
    query=st.none() | st.dictionaries(st.text(max_size=8), st.lists(st.text(max_size=8), max_size=2), max_size=2),
)
@settings(suppress_health_check=[HealthCheck.function_scoped_fixture], deadline=None)
def test_no_path_method_header_or_query_causes_a_5xx(
    world: ApiClient,
    order_id: str,
    method: str,
    route: str,
    headers: dict[str, str],
    query: dict[str, list[str]] | None,
) -> None:
    event = gateway_event(method, "/pedidos")
    event |= {"resource": route, "pathParameters": {"pedidoId": order_id}, "headers": headers}
    event["multiValueHeaders"] = {name: [value] for name, value in headers.items()}
    event["multiValueQueryStringParameters"] = query
    event["requestContext"] = {**cast("dict[str, object]", event["requestContext"]), "resourcePath": route}
    answer = world.call(event)
    assert 400 <= answer.status < 500
    assert_is_a_problem(answer)
