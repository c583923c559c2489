"""The circuit breaker's state: one item for each gateway, shared by every function of the stack."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from handlers.common.clock import from_iso, iso
from handlers.common.expressions import Attribute
from handlers.common.table import Table, optional_text

if TYPE_CHECKING:
    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock

FAILURES_TO_OPEN: Final = 5
"""Different orders in a row. If a tenth of all cards fail, that happens once in 100,000 orders."""
FORGET_SECONDS: Final = 3600
"""Failures are forgotten when there was none for so long."""
TURN_SECONDS: Final = 60

_FAILED: Final = Attribute("pedidos")
_CHANGED_AT: Final = Attribute("mudouEm")
_RESET_AT: Final = Attribute("zeradoEm")


class Turn(StrEnum):
    """Who probes. Each has a turn of its own: the orders that wait may all have cards of one broken bank."""

    WAITING = "vezDeQuemEspera"
    NEW = "vezDeQuemChega"


@dataclass(frozen=True)
class Circuit:
    """What became of the last authorisations."""

    failed: tuple[str, ...] = ()  # orders, since the last approval or decline
    reset_at: float = 0
    version: str = "-"  # the time of the last change, as stored

    @property
    def is_open(self) -> bool:
        """Whether the gateway counts as down."""
        return len(self.failed) >= FAILURES_TO_OPEN


class Circuits:
    """The table. ``time_scale`` multiplies the seconds above."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock, time_scale: float = 1) -> None:
        self._table = Table(client, table, "gateway")
        self._now = now
        self._scale = time_scale

    def read(self, name: str) -> Circuit:
        """The circuit of that gateway."""
        item = self._table.read(name, (_FAILED, _CHANGED_AT, _RESET_AT)) or {}
        changed, reset = optional_text(item, _CHANGED_AT), optional_text(item, _RESET_AT)
        if changed is None:
            return Circuit()
        recent = changed > iso(self._now() - FORGET_SECONDS * self._scale)
        failed = (optional_text(item, _FAILED) or "").split() if recent else ()
        return Circuit(tuple(failed), from_iso(reset) if reset else 0, changed)

    def add_failure(self, name: str, circuit: Circuit, order_id: str) -> Circuit:
        """Count the order, and return the circuit. A failure that loses a race is dropped: its order tries again."""
        failed = tuple(dict.fromkeys((*circuit.failed, order_id)))[:FAILURES_TO_OPEN]
        now = iso(self._now())
        as_read = _CHANGED_AT.absent | _CHANGED_AT.equals(circuit.version)
        written = self._table.write(name, _FAILED.set(" ".join(failed)), _CHANGED_AT.set(now), when=as_read)
        return Circuit(failed, circuit.reset_at, now) if written else circuit

    def reset(self, name: str) -> bool:
        """A bank answered: close the circuit, and forget the failures. False if there were none."""
        now, forget = iso(self._now()), (_FAILED.remove(), *(Attribute(turn.value).remove() for turn in Turn))
        return self._table.write(name, _CHANGED_AT.set(now), _RESET_AT.set(now), *forget, when=_FAILED.exists)

    def take_turn(self, name: str, turn: Turn) -> bool:
        """Whether the caller may probe now."""
        return self._take(name, turn, TURN_SECONDS)

    def take_queue_turn(self, name: str) -> bool:
        """Whether the starter may start one order beyond its limit. Seldom enough that it finds `Turn.NEW` free."""
        return self._take(name, "vezDaFila", 2 * TURN_SECONDS)

    def _take(self, name: str, turn: str, every: float) -> bool:
        now, taken_at = self._now(), Attribute(turn)
        due = taken_at.absent | taken_at.at_most(iso(now - every * self._scale))
        return self._table.write(name, taken_at.set(iso(now)), when=due)
