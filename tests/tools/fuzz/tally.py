"""Counts the requests and judges every answer by the same rule."""

from __future__ import annotations

import threading
from collections import Counter
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

PROBLEM = "application/problem+json"
GATEWAY_MARK = "x-amzn-errortype"
"""Header of API Gateway's own answers (no such route or method). Our code never saw these requests."""

KEPT_COMPLAINTS = 50
KEPT_BYTES = 300
"""How much of a wrong answer's body is shown."""


def complaint(status: int, headers: Mapping[str, str]) -> str | None:
    """What is wrong with an answer, or None. Status 0 means that no answer came; header names are in lower case."""
    if status == 0 or status >= 500:
        return f"answered {status}"
    kind = headers.get("content-type", "")
    if status >= 400 and GATEWAY_MARK not in headers and kind != PROBLEM:
        return f"answered {status} with Content-Type {kind!r} instead of {PROBLEM}"
    return None


@dataclass
class Tally:
    """The answers of one run. Safe to share between threads."""

    on_case: Callable[[int], None] = lambda _: None
    statuses: Counter[int] = field(default_factory=Counter[int])
    complaints: list[str] = field(default_factory=list[str])
    _lock: threading.Lock = field(default_factory=threading.Lock, repr=False)

    @property
    def cases(self) -> int:
        """Requests made."""
        return self.statuses.total()

    def judge(self, status: int, headers: Mapping[str, str], body: bytes, request: Callable[[], str]) -> None:
        """Count an answer. If it is wrong, keep it with the request that caused it."""
        with self._lock:
            self.statuses[status] += 1
            cases = self.cases
        wrong = complaint(status, headers)
        if wrong is not None:
            self.complain(f"{wrong}: {request()}\n{body[:KEPT_BYTES].decode(errors='replace')}")
        self.on_case(cases)

    def complain(self, text: str) -> None:
        """Keep a complaint. More than fifty would say nothing new."""
        with self._lock:
            if len(self.complaints) < KEPT_COMPLAINTS and text not in self.complaints:
                self.complaints.append(text)
