"""A shop in memory with one order: two sku-abc and one sku-cafe, of which it had ten each."""

from handlers.reconciliation.decisions import GATEWAY_SOURCE
from infra.ops.cancellation.proposal import propose, read_sale
from infra.ops.cases.case_decisions import decisions
from infra.ops.orders.describe import describe
from infra.ops.orders.facts import plain
from infra.ops.orders.order import read_order
from infra.ops.phrases.render import order_text
from tests.inprocess import cancelling, person
from tests.inprocess.cancelling import SHOP, body_of, lines, send
from tests.inprocess.functions import CONCILIADOR, STOCK_TABLE
from tests.inprocess.scene import Scene
from tests.inprocess.world import HOUR, PRICE, Order

ONE = {"sku-abc": 1}
TOTAL = 3 * PRICE


class Shop(Scene):
    caller = None

    def sell(self, card="tok-ok", **faults):
        self.call_seconds = 0.005
        send(self, "/pedidos", Order(card_token=card, faults=faults).body(), caller=self.caller)
        self.wait()

    def wait(self, seconds=HOUR):
        self.settle(self.now + seconds)

    def rounds(self, after=0):
        self.wait(after)
        for _ in range(2):
            assert self.reconcile().keys() <= {"PedidosSadios", "PedidosReenviados", "CasosAbertos", "PedidosAcertados"}
            self.wait(300)

    def cancel(self, units=None, key="k"):
        return body_of(cancelling.cancel(self, units, key=key, caller=self.caller))["estado"]

    def warehouse_cancels(self, units=None, key="k", **more):
        return body_of(send(self, "/entregas/{pedidoId}/cancelamentos", lines(units) | more, key=key, caller=SHOP))[
            "estado"
        ]

    def proposal(self, units=None, **more):
        return propose(read_sale(self.target, "p-1"), units or {}, **more)

    def support_cancels(self, units=None, **more):
        return self.carry_out(self.proposal(units, **more))

    def carry_out(self, proposal):
        decision = proposal.submit(self.target, by="ana", why="asked by phone", origin="test")
        self.wait()
        return decisions(self.target).read(decision.id).entries[0].progress

    def decide(self, choice):
        assert person.decide(self, "p-1", choice)
        self.wait(HOUR - 600)

    def pack(self, state="SEPARANDO"):
        return body_of(cancelling.pack(self, state))

    def refund_in_dashboard(self, cents):
        assert (
            self.gateway.request("POST", "/v1/refunds", f"payment_intent={self.payment['id']}&amount={cents}").status
            == 200
        )

    def hear(self):
        self.call(CONCILIADOR, {"source": GATEWAY_SOURCE, "pagamentoId": self.payment["id"]})

    def get(self):
        return body_of(send(self, "/pedidos/{pedidoId}", caller=self.caller))

    def text(self):
        return order_text(describe(read_order(self.target, "p-1"), self.target))

    @property
    def payment(self):
        return self.payments("p-1")[-1]

    @property
    def back(self):
        """Centavos refunded, by the gateway's books, and units back on sale."""
        free = sum(int(self.tables[STOCK_TABLE][sku]["saldo"]["N"]) for sku in ("sku-abc", "sku-cafe"))
        return self.payment["refunded"], free - 17

    @property
    def states(self):
        return [one["estado"] for one in self.get()["cancelamentos"]]

    @property
    def case(self):
        found = person.cases(self).get("p-1")
        return found and (found.cause, found.amount)

    @property
    def events(self):
        return [one["tipo"] for one in plain(self.order_row)["eventos"] if "tipo" in one]
