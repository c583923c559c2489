"""Support's cancellation: what it would do, and the decision that has the decider do it."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from handlers.cancellation import rules
from handlers.common import host
from handlers.deciding.decisions import Answer, Choice, Decision, Entry
from handlers.order.first_release import OLD_GATEWAY
from handlers.order.orders import ORDER_ID
from handlers.order.sale import Cancellation, Origin, Sale
from handlers.order.state import OrderState
from infra.ops.cases.case_decisions import submit
from infra.ops.errors import CaseRefusedError, UnknownOrderError
from infra.ops.orders.facts import Facts
from infra.ops.orders.order import Units, units_of

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from infra.ops.deployed_stack import DeployedStack


@dataclass(frozen=True)
class Effect:
    """One thing that would happen."""

    code: str
    amount: int = 0
    lines: list[Units] = field(default_factory=list[Units])


@dataclass(frozen=True)
class Proposal:
    """A cancellation that the order would take as it is now."""

    sale: Sale
    cancellation: Cancellation
    restock: bool = False  # as asked. Only the decider knows whether a warehouse vouches for an unpacked order

    @property
    def effects(self) -> list[Effect]:
        """Money first."""
        after = replace(self.sale, cancellations=(*self.sale.cancellations, self.cancellation))
        return [
            *_money(after),
            Effect("restock" if self.cancellation.restock else "no_restock", lines=units_of(self.cancellation.lines)),
            Effect("stays" if after.remaining else "all_gone", lines=units_of(after.remaining)),
        ]

    def submit(self, stack: DeployedStack, *, by: str, why: str, origin: str, key: str = "") -> Decision:
        """Write it down. It does nothing if the order changes before the decider reaches it."""
        one = self.cancellation
        units = tuple((line.sku, line.quantity) for line in one.lines)
        answer = Answer(Choice.CANCEL, by, why, origin, units=units, restock=self.restock)
        entry = Entry(self.sale.order_id, OrderState(self.sale.item).version, one.amount_cents)
        return submit(stack, answer, "cancel", (entry,), key=key)


def read_sale(stack: DeployedStack, order_id: str) -> Sale:
    """Raises `UnknownOrderError`."""
    state = Facts(stack).order(order_id) if ORDER_ID.fullmatch(order_id) else None
    if state is None:
        raise UnknownOrderError(f"There is no order {order_id} in {stack}. Check the id and the stack (-s).")
    return state.sale


def propose(sale: Sale, units: Mapping[str, int], *, restock: bool = False) -> Proposal:
    """No ``units`` means everything left. Raises `CaseRefusedError`."""
    try:
        request = rules.CancelRequest(Origin.SUPPORT, "", units, restock)
        return Proposal(sale, rules.cancellation(sale, request, host.now()), restock)
    except rules.NotCancellableError as error:
        raise CaseRefusedError(error.obstacle, sale.order_id) from None


def _money(after: Sale) -> Iterator[Effect]:
    charge, owed = after.charge, after.owed_cents
    if charge is None:
        yield Effect("no_refund")
        return
    if charge.dispute is not None and charge.dispute.stands:
        yield Effect("disputed" if owed or not charge.dispute.is_known else "disputed_enough")
        return
    refund = 0 if charge.gateway == OLD_GATEWAY else min(owed, charge.kept_cents(after.refunds))
    if refund or not owed:
        yield Effect("refund" if refund else "no_refund", refund)
    if owed > refund:
        yield Effect("by_hand", owed - refund)
    if (before := min(after.cancellations[-1].amount_cents - owed, after.repaid_cents)) > 0:
        yield Effect("before", before)
    if not charge.taken_cents:
        yield Effect("void")
