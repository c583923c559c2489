"""What an order waits for. Its row says so (``lista``), and the index `casos` finds the orders of each kind."""

from __future__ import annotations

from enum import StrEnum
from typing import Final

from handlers.order.cases import CaseList

CUSTOMER_LIST: Final = "CLIENTE"
"""The mark of an order that waits for its customer to pay."""


class GatewayList(StrEnum):
    """The marks of orders that wait for the gateway. They are no cases. Every ending removes or overwrites them."""

    RUNNING = "GATEWAY"
    """It waits inside its execution, and holds stock."""
    QUEUED = "GATEWAY_FILA"
    """The starter left it in the queue. It holds nothing."""


class Wait(StrEnum):
    """What an order may wait for."""

    GATEWAY = "gateway"
    CUSTOMER = "customer"
    PERSON = "person"


_BY_MARK: Final[dict[str | None, Wait]] = {
    GatewayList.RUNNING: Wait.GATEWAY,
    GatewayList.QUEUED: Wait.GATEWAY,
    CUSTOMER_LIST: Wait.CUSTOMER,
    CaseList.WAITING: Wait.PERSON,
}


def waits_for(mark: str | None) -> Wait | None:
    """What the order with this ``lista`` waits for; None if for nothing."""
    return _BY_MARK.get(mark)
