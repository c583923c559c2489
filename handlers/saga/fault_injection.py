"""Fault injection: where the stack allows it, an order may name the faults of its own steps.

``falhas: {"<state>": "antes" | "depois" | "morrer"}``: fail before the effect, after it, or die after it. With ``:N``
only the first N attempts fail.
"""

from __future__ import annotations

import os
import re
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final, cast

from handlers.order.errors import ErroInesperado

if TYPE_CHECKING:
    from collections.abc import Generator

    from handlers.order.status import StepName
    from handlers.saga.event import StepEvent

FAULT: Final = re.compile(r"(?P<momento>antes|depois|morrer)(?::(?P<vezes>[1-9][0-9]{0,3}))?")
"""A fault as posted. The API refuses anything else."""


@contextmanager
def injected(event: StepEvent, step: StepName) -> Generator[None]:
    """Run the step in the block with the fault that the order names for this attempt, if any."""
    fault = _due(event, step)
    if fault == "antes":
        raise _error(event, step, fault)
    yield
    if fault == "morrer":
        # No clean-up and no answer, like a real crash.
        os._exit(1)
    if fault == "depois":
        raise _error(event, step, fault)


def _due(event: StepEvent, step: StepName) -> str | None:
    if event.faults is None:
        return None
    if not isinstance(event.faults, dict):
        raise _malformed(event.order_id)
    fault = cast("dict[str, object]", event.faults).get(step)
    if fault is None:
        return None
    match = FAULT.fullmatch(fault) if isinstance(fault, str) else None
    if match is None:
        raise _malformed(event.order_id)
    over = match["vezes"] is not None and event.attempt >= int(match["vezes"])
    return None if over else match["momento"]


def _error(event: StepEvent, step: StepName, fault: str) -> ErroInesperado:
    return ErroInesperado(event.order_id, f"injected fault in {step} ({fault})")


def _malformed(order_id: str) -> ErroInesperado:
    return ErroInesperado(
        order_id, 'falhas must be {"<state>": "antes" | "depois" | "morrer"}, each with ":N" or without'
    )
