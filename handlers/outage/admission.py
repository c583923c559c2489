"""The starter's limit: while too many orders wait for the gateway, the others stay in the queue and hold no stock."""

from __future__ import annotations

import math
import threading
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final

from handlers.common.clock import from_iso
from handlers.order.basket import is_test_order
from handlers.order.waiting import GatewayList
from handlers.outage.best_effort import best_effort
from handlers.outage.limits import MOST_WAITING, charge_wait_seconds

if TYPE_CHECKING:
    from aws_lambda_powertools import Logger

    from handlers.common.clock import Clock
    from handlers.order.orders import Order
    from handlers.outage.circuits import Circuits
    from handlers.outage.marks import Marks

_COUNT_SECONDS: Final = 5


@dataclass
class Admission:
    """Shared by the threads and invocations of one process."""

    marks: Marks
    circuits: Circuits
    first_gateway: str
    now: Clock
    logger: Logger
    _lock: threading.Lock = field(default_factory=threading.Lock)
    _counted_at: float = -math.inf
    _full: bool = False
    _probe_due: bool = False

    def holds(self, order: Order) -> bool:
        """Whether the order must stay in the queue. Then it is marked."""
        if order.amount_cents == 0 or is_test_order(order.lines):
            return False
        # An order whose time is over must start, for only its saga can cancel it.
        if self.now() >= from_iso(order.created_at) + charge_wait_seconds():
            return False
        with self._lock:
            if self.now() - self._counted_at >= _COUNT_SECONDS:
                self._count()
            probes, self._probe_due = self._probe_due, False
            if probes or not self._full:
                return False
        with best_effort(self.logger, "mark the order as waiting"):
            self.marks.mark_queued(order.order_id)
        return True

    def _count(self) -> None:
        self._full = False
        with best_effort(self.logger, "count the orders that wait"):
            self._full = self.marks.count(GatewayList.RUNNING, accepted_by=self.now()) >= MOST_WAITING
        with best_effort(self.logger, "read the circuit breaker"):
            if self._full and self.circuits.read(self.first_gateway).is_open:
                self._probe_due = self.circuits.take_queue_turn(self.first_gateway)
        # Afterwards: a count that timed out must not be repeated for each message of the batch.
        self._counted_at = self.now()
