"""What a function is made of, built once per process from its environment and kept between invocations."""

from __future__ import annotations

import time
from functools import cache
from typing import TYPE_CHECKING, Final, NamedTuple

from urllib3 import PoolManager

from handlers.common import environment
from handlers.common.aws import dynamodb, ssm, stepfunctions
from handlers.common.settings import gateway_time_scale, optional, required
from handlers.order.ledger import PaymentLedger
from handlers.order.orders import Orders
from handlers.payments import stripe
from handlers.payments.credentials import GatewayCredentials
from handlers.payments.gateways import Gateways, kind_of
from handlers.payments.stripe import Stripe
from handlers.saga.executions import Executions
from handlers.stock.balances import Stock
from handlers.stock.reservations import Reservations

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from handlers.order.gateway import PaymentGateway, Traits


def now() -> float:
    """The clock, in epoch seconds."""
    return time.time()


@cache
def stock() -> Stock:
    """The stock table of STOCK_TABLE."""
    return Stock(dynamodb(), required(environment.STOCK_TABLE), reservations())


@cache
def reservations() -> Reservations:
    """The reservations table of RESERVATIONS_TABLE."""
    return Reservations(dynamodb(), required(environment.RESERVATIONS_TABLE), now=time.time)


@cache
def orders() -> Orders:
    """The orders table of ORDERS_TABLE."""
    return Orders(dynamodb(), required(environment.ORDERS_TABLE), now=time.time)


@cache
def ledger() -> PaymentLedger:
    """The payment ledger in the table of ORDERS_TABLE."""
    return PaymentLedger(dynamodb(), required(environment.ORDERS_TABLE), now=time.time)


def executions() -> Executions:
    """The executions of the stack's machines."""
    return Executions(
        stepfunctions(),
        order_machine_arn=required(environment.ORDER_MACHINE_ARN),
        cancellation_machine_arn=optional(environment.CANCELLATION_MACHINE_ARN) or "",
        resumption_machine_arn=required(environment.RESUMPTION_MACHINE_ARN),
    )


@cache
def gateways() -> Gateways:
    """The payment gateways of GATEWAYS."""
    return Gateways(tuple(required(environment.GATEWAYS).split(",")), connect)


@cache
def connect(name: str) -> PaymentGateway:
    """The gateway of that name."""
    return ADAPTERS[kind_of(name)].connect(name)


def _stripe(name: str) -> Stripe:
    return Stripe(
        stripe.URL if kind_of(name) == "stripe" else required(environment.GATEWAY_URL),
        required(environment.STACK),
        GatewayCredentials(ssm, f"{required(environment.GATEWAY_PARAMETERS)}/{name}"),
        PoolManager(retries=False),
        gateway_time_scale(),
        now=time.monotonic,
        sleep=time.sleep,
    )


class Adapter(NamedTuple):
    """A kind of gateway."""

    traits: Traits
    connect: Callable[[str], PaymentGateway]


ADAPTERS: Final[Mapping[str, Adapter]] = {
    "stripe": Adapter(Stripe.traits, _stripe),
    # It speaks Stripe's protocol.
    "simulator": Adapter(Stripe.traits, _stripe),
}
"""The kinds of gateway that the setting `gateways` may name. An adapter of yours goes here."""
