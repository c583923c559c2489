"""The adapters that are held to the contract, each with a test gateway behind it. Yours joins `ADAPTERS`."""

from __future__ import annotations

import time
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from handlers.payments.stripe import Stripe
from tests.gateway.without_fence import WithoutFence
from tests.inprocess.gateway import Pool
from tests.inprocess.scene import Scene

if TYPE_CHECKING:
    from collections.abc import Callable

    from handlers.order.gateway import PaymentGateway


@dataclass(frozen=True)
class Counter:
    """An adapter, and what a test needs of the gateway behind it. Card tokens choose how that gateway behaves:

    - ``tok-ok``: the money is held
    - ``tok-debito``: the card knows no hold, the money is taken at once
    - ``tok-forcar-recusa``: the card is refused
    - ``tok-inexistente``: there is no such card
    - ``tok-timeout-cobrado``: the money is held, but the charge gets no answer
    - ``tok-cobranca-tardia``: no answer, and the money is held some minutes later
    """

    client: PaymentGateway
    wait: Callable[[float], None]
    """Seconds pass at the gateway."""
    held: Callable[[], int]
    """Centavos reserved on the card."""
    money: Callable[[], int]
    """Centavos taken and not given back."""


class Keys:
    """Any credential will do."""

    def read(self, operation: str) -> str:
        return f"key-{operation}"

    def forget(self, operation: str) -> None: ...


def stripe() -> Counter:
    """Stripe's protocol, against the local gateway."""
    scene = Scene()

    def wait(seconds: float) -> None:
        scene.now += seconds

    client = Stripe("https://gateway", "prod", Keys(), Pool(lambda: scene), 1, now=lambda: scene.now, sleep=scene.sleep)
    return Counter(client, wait, scene.held, scene.money)


def without_fence() -> Counter:
    """A gateway that charges with one call and finds a payment only by our own reference."""
    gateway = WithoutFence(time.time())
    return Counter(gateway, gateway.wait, gateway.held, gateway.money)


ADAPTERS: Final = {"stripe": stripe, "without a fence": without_fence}
