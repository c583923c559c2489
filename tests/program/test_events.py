"""What the program declares for events. The emulator enforces little of it."""

import json

import pytest

from infra.components.events import WAREHOUSE_EVENTS
from infra.rest_api.openapi import API_DIR, load_app, openapi
from infra.settings import Authorizer
from tests.kit.event_contract import DOCUMENT
from tests.program.dry_run import shared_run

RELEASING = ("efetivar-reserva", "conciliador", "decisor")


@pytest.fixture(scope="module")
def run():
    return shared_run("prod", {"warehouse": "true"})


def test_the_only_stream_has_only_keys(run):
    tables = [table.inputs for table in run.of("dynamodb/table:Table") if table.inputs.get("streamEnabled")]
    assert [(table["name"], table["streamViewType"]) for table in tables] == [("cesta-pedidos", "KEYS_ONLY")]


def test_the_warehouses_rule_may_send_to_its_queue_and_to_the_dead_letters(run):
    (rule,) = (rule for rule in run.of("cloudwatch/eventRule:EventRule") if rule.name == "warehouse")
    assert {one.name for one in run.of("sqs/queuePolicy:QueuePolicy") if f'"{rule.arn}"' in one.inputs["policy"]} == {
        "separacao",
        "eventos-dlq",
    }
    matched = json.loads(rule.inputs["eventPattern"])["detail-type"]
    assert set(matched) == set(WAREHOUSE_EVENTS) == set(DOCUMENT["channels"]["warehouse"]["messages"])


def test_every_function_that_settles_an_order_knows_of_the_warehouse(run):
    functions = run.of("lambda/function:Function")
    told = {one.name for one in functions if "WAREHOUSE" in one.inputs["environment"]["variables"]}
    assert told == {*RELEASING, "api"}  # the API decides by it who may cancel


def test_no_order_is_released_before_the_warehouse_listens(run):
    needs = {one.urn: one.depends_on for one in run.resources}

    def before(urn):
        return {urn}.union(*map(before, needs.get(urn, ())))

    (target,) = (one for one in run.of("cloudwatch/eventTarget:EventTarget") if one.name == "warehouse")
    assert [name for name in RELEASING if target.urn not in before(run.function(name).urn)] == []


@pytest.mark.parametrize("authorizer", Authorizer)
def test_on_aws_the_warehouses_route_needs_iam_whoever_may_order(authorizer):
    body = openapi(load_app(API_DIR), title="t", invoke_arn="a", authorizer=authorizer, user_pools=["p"], on_aws=True)
    assert body["paths"]["/entregas/{pedidoId}"]["post"]["security"] == [{"iam": []}]
    assert body["securityDefinitions"]["iam"]["x-amazon-apigateway-authtype"] == "awsSigv4"
