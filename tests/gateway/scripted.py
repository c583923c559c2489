"""The Stripe adapter on a connection that gives the answers a test has written for it."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from handlers.order.gateway import PaymentRef
from handlers.payments.stripe import Stripe
from tests.gateway.adapters import Keys

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from handlers.common.clock import Clock


CARD = "pm_1Secret4242"
AMOUNT = 14_000
REF = PaymentRef("p-1", "pi_1", AMOUNT, key=3)


@dataclass
class Response:
    status: int
    data: bytes
    headers: Mapping[str, str] = field(default_factory=dict[str, str])


@dataclass
class Pool:
    """Stands for `urllib3.PoolManager`: these answers, the last one for ever."""

    answers: list[Response | Exception]
    requests: list[dict[str, Any]] = field(default_factory=list[dict[str, Any]])

    def request(self, method: str, url: str, **options: Any) -> Response:
        assert (options["retries"], options["redirect"]) == (False, False)
        self.requests.append({"method": method, "url": url, **options})
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, Exception):
            raise answer
        return answer

    def keys(self) -> list[str]:
        return [request["headers"]["Idempotency-Key"] for request in self.requests if request["method"] == "POST"]


def stripe_on(pool: Any, now: Clock | None = None, sleep: Callable[[float], object] = float) -> Stripe:
    return Stripe("https://api", "prod", Keys(), pool, 1, now=now or _Clock(), sleep=sleep)


class _Clock:
    """Ten seconds pass between two looks."""

    def __init__(self) -> None:
        self.now = 0

    def __call__(self) -> float:
        self.now += 10
        return self.now


def answers(*bodies: tuple[int, object], replayed: bool = False) -> Pool:
    headers = {"Idempotent-Replayed": "true"} if replayed else {}
    return Pool([Response(s, b if isinstance(b, bytes) else json.dumps(b).encode(), headers) for s, b in bodies])


def payment(status: object = "requires_capture", **changes: object) -> dict[str, Any]:
    return {"id": "pi_1", "status": status, "amount": AMOUNT, "amount_received": 0, **changes}


def charge(pool: Pool) -> object:
    return stripe_on(pool).charge(REF, card_token=CARD)


def capture(pool: Pool) -> object:
    return stripe_on(pool).capture(REF)


def cancel(pool: Pool) -> object:
    return stripe_on(pool).cancel(REF)


def look_up(pool: Pool) -> object:
    return stripe_on(pool).look_up(REF)


def prepare(pool: Pool) -> object:
    return stripe_on(pool).prepare("p-1", card_token=CARD, amount_cents=AMOUNT)
