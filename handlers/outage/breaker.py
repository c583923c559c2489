"""The circuit breaker, for a gateway that makes and shows payments but authorises none.

One order cannot tell that from trouble with its own card. Several orders can.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final

from handlers.common.settings import time_scale
from handlers.order.errors import GatewayForaDoArError
from handlers.order.gateway import PaymentState
from handlers.outage.best_effort import best_effort
from handlers.outage.circuits import FORGET_SECONDS, TURN_SECONDS, Circuit, Circuits, Turn
from handlers.outage.steps import charge_may_wait
from handlers.saga.runtime import logger

if TYPE_CHECKING:
    from handlers.common.clock import Clock
    from handlers.order.gateway import Payment
    from handlers.order.ledger import LedgerCharge
    from handlers.saga.event import StepEvent

_BANK_ANSWERED: Final = (PaymentState.HELD, PaymentState.TAKEN, PaymentState.REFUSED, PaymentState.AWAITING_CUSTOMER)
_LONGEST_REST: Final = FORGET_SECONDS - 15 * 60
"""So that even a single waiting order probes before the circuit forgets its failures."""


@dataclass
class Breaker:
    """The breaker during one attempt to authorise one order."""

    event: StepEvent
    circuits: Circuits
    now: Clock
    _circuit: Circuit = field(default_factory=Circuit)
    _repeated: bool = False

    @property
    def is_open(self) -> bool:
        """As last seen."""
        return self._circuit.is_open

    def admit(self, first_gateway: str, charge: LedgerCharge | None, *, challenged: bool = False) -> None:
        """Raise `GatewayForaDoArError` if the circuit is open, and it is not this order's turn to probe.

        A ``challenged`` card has a payment because of 3-D Secure, not because an attempt failed.
        """
        name = first_gateway if charge is None else charge.gateway
        self._repeated = charge is not None and not challenged
        with best_effort(logger, "read the circuit breaker"):
            self._circuit = self.circuits.read(name)
            if not self.is_open or not charge_may_wait(self.event):
                return
            turn = Turn.WAITING if self.event.attempt else Turn.NEW
            if not (self._has_rested(charge) and self.circuits.take_turn(name, turn)):
                raise GatewayForaDoArError(self.event.order_id, "authorisations fail; another order probes")

    def record(self, charge: LedgerCharge, payment: Payment | None) -> None:
        """Note what became of the authorisation; None if the gateway did not answer."""
        with best_effort(logger, "write the circuit breaker"):
            if payment is None or _failed(payment):
                self._count_failure(charge, certain=self._repeated)
            elif payment.rejection is not None and payment.state is PaymentState.REFUSED and payment.failed_with >= 500:
                # The gateway ended the attempt without a bank, so this order gets no second one.
                self._count_failure(charge, certain=True)
            elif payment.state in _BANK_ANSWERED and payment.rejection is None and self._circuit.failed:
                was_open, self._circuit = self.is_open, Circuit()
                if self.circuits.reset(charge.gateway) and was_open:
                    logger.info("circuit breaker closed", gateway=charge.gateway)

    def _count_failure(self, charge: LedgerCharge, *, certain: bool) -> None:
        before = self._circuit = self.circuits.read(charge.gateway)
        # A first silence may be a slow bank. A card that failed while others were answered has trouble of its own.
        if before.is_open or (certain and charge.first_attempt >= int(before.reset_at)):
            self._circuit = self.circuits.add_failure(charge.gateway, before, self.event.order_id)
        if self.is_open and not before.is_open:
            logger.warning("circuit breaker opened", gateway=charge.gateway, orders=self._circuit.failed)

    def _has_rested(self, charge: LedgerCharge | None) -> bool:
        """Stripe cancels a payment that is confirmed too often, so the pause between its probes doubles."""
        if charge is None:
            return True
        tried_for = (charge.last_attempt - charge.first_attempt) / time_scale()
        rest = min(max(tried_for, 5 * TURN_SECONDS), _LONGEST_REST)
        return self.now() - charge.last_attempt >= rest * time_scale()


def _failed(payment: Payment) -> bool:
    """The card was not tried, and neither a rate limit nor a mistake in our request is the reason."""
    # 408 is a timeout, and 424 a failure of something that the gateway depends on.
    ours = 400 <= payment.failed_with < 500 and payment.failed_with not in (408, 424)
    return payment.state is PaymentState.PREPARED and not ours
