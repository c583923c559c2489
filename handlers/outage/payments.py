"""The deadline of a capture, void or refund that waits for the gateway."""

from __future__ import annotations

from typing import TYPE_CHECKING

from handlers.common.settings import time_scale
from handlers.outage.limits import PAYMENT_WAIT_SECONDS
from handlers.outage.steps import marks, within

if TYPE_CHECKING:
    from handlers.saga.event import StepEvent


def payment_may_wait(event: StepEvent) -> bool:
    """The time runs from the order's acceptance, and again when a person retries its case."""
    seconds = PAYMENT_WAIT_SECONDS * time_scale()
    return within(event, event.created_at, seconds) or within(event, marks().decided_at(event.order_id), seconds)
