"""A world with customers who pay, hint and give up."""

import json
import os
from contextlib import contextmanager
from dataclasses import dataclass
from types import SimpleNamespace
from unittest.mock import patch

from handlers.common import environment
from infra.local.gateway.answers import UNAVAILABLE
from infra.ops.orders.facts import plain
from tests.inprocess.functions import API, DECIDER, HERE, gateway_event, installed
from tests.inprocess.promises import Watch, broken_at_rest
from tests.inprocess.world import HOUR, Order, World

QUOTAS = "cesta-cotas"
DEADLINE = 900
BACK = "https://loja.example/volta"


@contextmanager
def offering(*, quiet=True):
    variables = {
        environment.PAYMENT_METHODS: "cartao pix",
        environment.QUOTAS_TABLE: QUOTAS,
        environment.DECIDER_FUNCTION: DECIDER,
        environment.GATEWAY_WAIT_MINUTES: "720",
    }
    with installed(quiet=quiet), patch.dict(os.environ, variables):
        yield


@dataclass(frozen=True)
class Waiting(Order):
    """An order with ``pagamento``."""

    card_token: str = "tok-pix"

    def body(self):
        body = super().body()
        method = {"meio": "pix"} if "pix" in self.card_token else {"meio": "cartao", "urlRetorno": BACK}
        body["pagamento"] = {**method, "token": body.pop("cartaoToken")}
        return body


class Shop(World):
    def __init__(self, order=None, **more):
        super().__init__(**more)
        HERE.world = self
        self.tables[QUOTAS], self.dynamo.keys = {}, {**self.dynamo.keys, QUOTAS: "cota"}
        self.hints, self.looked_at, self.down = [], [], False
        others, ask = self.clients["lambda"].invoke, self.gateway.request

        def invoke(**call):
            event = json.loads(call.get("Payload", "{}"))
            return self.outside("invoke", lambda: self.hints.append(event)) if "acordar" in event else others(**call)

        def request(method, *rest):
            if method == "GET":
                self.looked_at.append(self.now)
            return UNAVAILABLE if self.down else ask(method, *rest)

        self.clients["lambda"], self.gateway.request = SimpleNamespace(invoke=invoke), request
        if order is not None:
            self.place(order)

    def _due(self):
        yield from super()._due()
        if self.hints:
            yield self.now, lambda: self.invoke(DECIDER, "hint", self.hints.pop(0), lambda _: None).start()

    def place(self, order):
        self.watch = Watch(self)
        self.post(order)
        self.after(1)

    def after(self, seconds):
        self.settle(self.now + seconds)
        return self.status("p-1")

    def begin(self, method, route, body=None, order_id="p-1", user=None, key=None):
        context = user and {"authorizer": {"claims": {"sub": user}}}
        parameters = {"pedidoId": order_id} if "{" in route else None
        event = gateway_event(method, route, parameters=parameters, body=json.dumps(body), context=context)
        event["headers"] |= {"Idempotency-Key": key} if key else {}
        process = self.invoke(API, order_id, event, lambda _: None)
        process.start()
        return process

    def answer(self, process):
        while not process.ended:
            process.step()
        if process.outcome.error is not None:
            raise process.outcome.error
        return process.outcome.value["statusCode"], json.loads(process.outcome.value["body"])

    def ask(self, *request, **more):
        return self.answer(self.begin(*request, **more))

    def get(self):
        return self.ask("GET", "/pedidos/{pedidoId}")[1]

    def hint(self, order_id="p-1", user=None, **body):
        return self.ask("POST", "/pedidos/{pedidoId}/pagamento", body, order_id, user)[0]

    def customer(self, action):
        self.gateway.act_for_order("p-1", action)

    @property
    def kept(self):
        return sum(payment["held"] + payment["captured"] - payment["refunded"] for payment in self.payments())

    def ends(self, status, reason=None, within=HOUR):
        self.after(within)
        row = plain(self.row("p-1"))
        assert (row["status"], row.get("motivo")) == (status, reason), self.told()
        assert self.kept == (row["valorCentavos"] if status == "CONFIRMADO" else 0)
        assert not row.keys() & {"acao", "tokenDaEspera", "lista"}
        assert self.watch.broken + broken_at_rest(self) == []

    def sold(self, within=HOUR):
        self.ends("CONFIRMADO", within=within)

    def expired(self, within=HOUR):
        self.ends("FALHOU_COMPENSADO", "PagamentoExpiradoError", within)
