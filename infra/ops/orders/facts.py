"""What the tables and the payment gateway say of an order. Nothing here reads a card token."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, Any, TypedDict

import urllib3
from boto3.dynamodb.types import TypeSerializer

from handlers.common.table import text
from handlers.order.sale import Sale, sale_from
from handlers.order.state import OrderState, state_from
from handlers.stock.reservations import ReservationState, reservation_from
from infra.names import ACTIVE_INDEX
from infra.ops.errors import UnmigratedError
from policies.people import ORDER_ATTRIBUTES

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from handlers.stock.reservations import Reservation
    from infra.ops.deployed_stack import DeployedStack

OrderRow = dict[str, Any]


class GatewayRefund(TypedDict):
    """A refund in them."""

    id: str
    amount: int
    status: str  # Stripe's word


class GatewayPayment(TypedDict):
    """A payment in the simulated gateway's own books. Amounts are centavos as they are now."""

    id: str
    order: str
    status: str  # Stripe's word
    amount: int
    held: int
    captured: int
    captured_at: float | None
    refunded: int
    refunds: list[GatewayRefund]
    holds: bool  # false for a card that pays at once
    requests: dict[str, int]  # how often a client asked to confirm, capture and undo it


@dataclass(frozen=True)
class Product:
    """A product's row."""

    sku: str
    balance: int
    """Free units."""
    price_cents: int | None
    """None if it cannot be ordered."""
    price_since: str | None


@dataclass(frozen=True)
class Facts:
    """Reads of one stack."""

    target: DeployedStack

    @cached_property
    def _http(self) -> urllib3.PoolManager:
        return urllib3.PoolManager(retries=False, timeout=urllib3.Timeout(total=self.target.timeout(10)))

    def order(self, order_id: str) -> OrderRow | None:
        """The order's row without the card token, or None."""
        names = {f"#{index}": name for index, name in enumerate(ORDER_ATTRIBUTES)}
        found = self.target.dynamodb.get_item(
            TableName=self.target.tables["orders"],
            Key={"pedidoId": {"S": order_id}},
            ConsistentRead=True,
            ProjectionExpression=", ".join(names),
            ExpressionAttributeNames=names,
        )
        return migrated(plain(found["Item"])) if "Item" in found else None

    def product(self, sku: str) -> Product | None:
        """The product, or None."""
        found = self.target.dynamodb.get_item(
            TableName=self.target.tables["stock"], Key={"sku": {"S": sku}}, ConsistentRead=True
        )
        return product_from(found["Item"]) if "Item" in found else None

    def products(self) -> Iterator[Product]:
        """Every product."""
        for page in self.target.dynamodb.get_paginator("scan").paginate(TableName=self.target.tables["stock"]):
            yield from map(product_from, page["Items"])

    def reservation(self, order_id: str) -> Reservation | None:
        """The order's reservation, or None."""
        found = self.target.dynamodb.get_item(
            TableName=self.target.tables["reservations"], Key={"pedidoId": {"S": order_id}}, ConsistentRead=True
        )
        return reservation_from(found["Item"]) if "Item" in found else None

    def reserved(self) -> dict[str, Mapping[str, int]]:
        """Units by SKU that each order holds now, the oldest reservation first. It may lag by a moment."""
        pages = self.target.dynamodb.get_paginator("query").paginate(
            TableName=self.target.tables["reservations"],
            IndexName=ACTIVE_INDEX,
            KeyConditionExpression="#estado = :ativa",
            ProjectionExpression="#pedidoId, #estado, #unidades",
            ExpressionAttributeNames={f"#{name}": name for name in ("pedidoId", "estado", "unidades")},
            ExpressionAttributeValues={":ativa": {"S": ReservationState.ACTIVE.value}},
        )
        return {text(item, "pedidoId"): reservation_from(item).units for page in pages for item in page["Items"]}

    def payments(self, order_id: str | None = None) -> list[GatewayPayment]:
        """What the simulated gateway did, for one order or for all."""
        query = {} if order_id is None else {"order": order_id}
        return self._http.request("GET", f"{self.target.gateway}/_simulator/payments", fields=query).json()["payments"]

    def net_charged(self, order_id: str) -> int:
        """Centavos the customer is out of pocket, by the gateway's own books."""
        return sum(payment["captured"] - payment["refunded"] for payment in self.payments(order_id))

    def held(self, order_id: str) -> int:
        """Centavos that are reserved on the customer's card."""
        return sum(payment["held"] for payment in self.payments(order_id))


def migrated(row: OrderRow) -> OrderRow:
    """The order's row, unless it is one of the first release."""
    if "itens" not in row:
        raise UnmigratedError(f"Order {row['pedidoId']}")
    return row


def product_from(item: Mapping[str, Any]) -> Product:
    """The product in a row of the stock table."""
    row = plain(item)
    if row.get("reservas"):
        raise UnmigratedError(f"Product {row['sku']}, with its reservations,")
    return Product(row["sku"], row["saldo"], row.get("precoCentavos"), row.get("precoDesde"))


def sale_of(row: OrderRow) -> Sale:
    """The row as cancellations see it."""
    typed: Any = TypeSerializer().serialize(row)
    return sale_from(typed["M"])


def state_of(row: OrderRow) -> OrderState:
    """Where the order stands, as GET has it."""
    typed: Any = TypeSerializer().serialize(row)
    return state_from(typed["M"])


def plain(item: Mapping[str, Any]) -> dict[str, Any]:
    """DynamoDB's typed values as plain ones; every number of ours is a whole one."""
    return {name: _plain(value) for name, value in item.items()}


def _plain(value: Mapping[str, Any]) -> Any:
    [(kind, held)] = value.items()
    match kind:
        case "M":
            return plain(held)
        case "L":
            return [_plain(inner) for inner in held]
        case "N":
            return int(Decimal(held))
        case _:
            return None if kind == "NULL" else held
