"""Orders as a list shows them: by their rows, without their histories."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any, Final

from handlers.common import host
from handlers.order.status import Status
from handlers.order.waiting import Wait, waits_for
from handlers.stock.reservations import ReservationState
from infra.ops.errors import OpsError
from infra.ops.orders.cancellations import verdict_after_sale
from infra.ops.orders.describe import VERDICTS
from infra.ops.orders.facts import migrated, plain
from infra.ops.orders.money import money_of, pay_by
from infra.ops.orders.order import Order
from policies.people import LISTED_ATTRIBUTES

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from infra.ops.deployed_stack import DeployedStack
    from infra.ops.orders.facts import OrderRow
    from infra.ops.orders.money import Money
    from infra.ops.orders.order import Units

STEPS: Final = ("reserve", "charge", "confirm", "take", "settle", "refund", "release")
_BATCH: Final = 100
"""The most keys that DynamoDB takes at once."""
_AT_THE_CARD: Final = {
    "CartaoRecusadoError",
    "GatewayIndisponivelError",
    "CobrancaIndefinidaError",
    "PagamentoExpiradoError",
}


@dataclass(frozen=True)
class Glance:
    """One order in a line."""

    order: str
    created: datetime
    customer: str
    lines: Sequence[Units]
    amount: int
    verdict: str
    cause: str
    money: Money
    reached: str
    """Its last step on the way out. If our own code failed or was cut off, it may be the one before or after."""
    step: str
    """Where it stands; "" if it is over."""
    waits: bool
    since: datetime
    waits_for: Wait | None = None
    pay_by: datetime | None = None

    @property
    def moves(self) -> bool:
        """Whether the saga works on it."""
        return bool(self.step) and not self.waits


def glances(stack: DeployedStack, ids: Sequence[str]) -> list[Glance]:
    """Those of the orders that exist, in the same order."""
    ids = [*dict.fromkeys(ids)]
    rows = {row["pedidoId"]: migrated(row) for row in _items(stack, "orders", ids, LISTED_ATTRIBUTES)}
    # Until the gateway has answered once, only the reservation tells how far an order is.
    early = [order_id for order_id, row in rows.items() if row["status"] == Status.RECEBIDO and "cobranca" not in row]
    reservations = _items(stack, "reservations", early, ("pedidoId", "estado"))
    reserved = {one["pedidoId"] for one in reservations if one["estado"] == ReservationState.ACTIVE}
    return [_glance(rows[order_id], reserved=order_id in reserved) for order_id in ids if order_id in rows]


def total_amount(stack: DeployedStack, ids: Sequence[str]) -> int:
    """What the orders cost together, in centavos."""
    return sum(row["valorCentavos"] for row in _items(stack, "orders", ids, ("pedidoId", "valorCentavos")))


def _items(stack: DeployedStack, table: str, ids: Sequence[str], attributes: Sequence[str]) -> Iterator[OrderRow]:
    name, names = stack.tables[table], {f"#{attribute}": attribute for attribute in attributes}
    for start in range(0, len(ids), _BATCH):
        keys = [{"pedidoId": {"S": order_id}} for order_id in ids[start : start + _BATCH]]
        asked: Any = {name: {"Keys": keys, "ProjectionExpression": ", ".join(names), "ExpressionAttributeNames": names}}
        for pause in (0, 0.05, 0.2, 0.8):
            host.sleep(pause)
            answer = stack.dynamodb.batch_get_item(RequestItems=asked)
            yield from map(plain, answer["Responses"].get(name, ()))
            if not (asked := answer.get("UnprocessedKeys")):
                break
        else:
            raise OpsError(f"DynamoDB is too busy to read {name}. Try again in a moment.")


def _glance(row: OrderRow, *, reserved: bool) -> Glance:
    status, money = Status(row["status"]), money_of(row)
    waits = "esperaDesde" in row
    reached = _reached(row, money, reserved=reserved)
    step = _step(status, money, reached) if "pendenteDesde" in row else ""
    return Glance(
        order=row["pedidoId"],
        created=datetime.fromisoformat(row["criadoEm"]),
        customer=row.get("comprador", ""),
        lines=Order(row, (), None).lines,
        amount=row["valorCentavos"],
        verdict=verdict_after_sale(row) or _verdict(status, money, step, waits=waits),
        cause=row.get("motivo", ""),
        money=money,
        reached=reached,
        step=step,
        waits=waits,
        pay_by=pay_by(row),
        waits_for=waits_for(row.get("lista")),
        since=datetime.fromisoformat(row["atualizadoEm"]),
    )


def _reached(row: OrderRow, money: Money, *, reserved: bool) -> str:
    if row["status"] == Status.CONFIRMADO:
        return "take" if money.unpaid else "settle"
    if reserved or row.get("motivo") in _AT_THE_CARD or money.state == "unknown" or money.turned_down:
        return "charge"
    return "confirm" if "cobranca" in row else "reserve"


def _step(status: Status, money: Money, reached: str) -> str:
    turned = money.turned_down or money.code.startswith("set_free")
    if status is Status.CONFIRMADO or (status is Status.RECEBIDO and not turned):
        return reached
    return "refund" if money.may_be_held else "release"


def _verdict(status: Status, money: Money, step: str, *, waits: bool) -> str:
    if status is Status.RECEBIDO:
        return {"reserve": "received", "release": "undoing"}.get(step, "running")
    if status is Status.CONFIRMADO and waits:
        return "not_paid" if step == "take" else "not_settled"
    if status is Status.FALHOU_COMPENSADO and money.may_be_held:
        return "charge_in_doubt" if money.state == "unknown" else "unbalanced"
    if status is Status.REQUER_INTERVENCAO_HUMANA and not waits:  # a person has decided, and the saga goes on
        return "undoing"
    return VERDICTS[status]
