"""Time, as the steps and the API use it."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime

Clock = Callable[[], float]
"""Returns the time in epoch seconds, like ``time.time``. Tests pass their own."""


def iso(epoch: float) -> str:
    """Epoch seconds as the tables keep them: ``2026-08-07T13:04:11.000Z``."""
    return datetime.fromtimestamp(epoch, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def from_iso(text: str) -> float:
    """The epoch seconds of an ISO-8601 text. Raises `ValueError` for any other text."""
    return datetime.fromisoformat(text).timestamp()
