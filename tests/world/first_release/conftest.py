"""Today's system in memory, on tables that the first release wrote."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from infra.cli import main
from infra.local import running
from infra.ops.orders.facts import plain
from tests.inprocess.functions import API, ORDERS, STOCK_TABLE, gateway_event, installed
from tests.inprocess.scene import Scene

RECORDED = Path(__file__).with_name("states.jsonl").read_text().splitlines()
"""By `record.py`."""


class State:
    """A recorded order and its product, under names of their own."""

    def __init__(self, number):
        self.id = f"p-{number}"
        line = RECORDED[number].replace('"p-1"', f'"{self.id}"').replace('"sku-', f'"sku{number}-')
        self.recorded = json.loads(line)
        self.row, self.product = plain(self.recorded["order"]), plain(self.recorded["product"] or {})
        self.status, self.sku = self.row["status"], self.row["sku"]
        self.charge, self.refund = (self.row.get(name, {}).get("estado") for name in ("cobranca", "estorno"))
        self.held = max(0, self.product.get("reservas", {}).get(self.id, 0))
        posted = {name: self.row[name] for name in ("pedidoId", "sku", "quantidade", "valorCentavos")}
        self.body = {**posted, "cartaoToken": "tok-ok"}

    def __str__(self):
        return f"{self.id}-{self.status}-{self.charge}-{self.refund}-{self.held}"


STATES = [State(number) for number in range(len(RECORDED))]


def state_with(**wanted):
    return next(state for state in STATES if all(getattr(state, name) == value for name, value in wanted.items()))


class Shop(Scene):
    def restore(self, *states):
        for state in states:
            recorded = json.loads(json.dumps(state.recorded))
            self.tables[ORDERS][state.id] = recorded["order"]
            if state.product:
                self.tables[STOCK_TABLE][state.sku] = recorded["product"]
            self.now = max(self.now, recorded["now"] + 60)

    def cesta(self, *typed, exits=0, answer=None):
        done = CliRunner().invoke(main, typed, input=answer, catch_exceptions=False)
        assert done.exit_code == exits, done.output
        return done

    def json(self, *typed, exits=0):
        return json.loads(self.cesta(*typed, "--json", exits=exits).stdout)

    def get(self, order_id):
        return self._ask(gateway_event("GET", "/pedidos/{pedidoId}", parameters={"pedidoId": order_id}))

    def post_body(self, body, *, key=None, context=None):
        event = gateway_event("POST", "/pedidos", body=json.dumps(body), context=context)
        event["headers"] |= {"Idempotency-Key": key} if key else {}
        return self._ask(event)

    def _ask(self, event):
        answer = self.call(API, event)
        return answer["statusCode"], json.loads(answer["body"])


@pytest.fixture(scope="module")
def here():
    with installed() as ready:
        yield ready


@pytest.fixture
def shop(here, monkeypatch):
    here.world = Shop()
    monkeypatch.setattr(running, "running_embedded", lambda: here.world.target)
    return here.world
