"""An order's row as the reconciler reads it, and the conditional writes by which it acts.

Each write demands the row as it was read. So when another run or a live execution changes the order meanwhile, the
write is refused. The card token is never read.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from handlers.common.clock import from_iso, iso
from handlers.common.expressions import Stored
from handlers.common.table import Table, integer, member, n, optional_integer, optional_text, s, submap, text
from handlers.order.cases import CaseList, SaleCause
from handlers.order.ledger import LedgerCharge, charge_from, refunds_from
from handlers.order.orders import POSTED_ATTRIBUTES, Order, order_from
from handlers.order.outbox import status_entry
from handlers.order.row import (
    ASKED_AT,
    CASE,
    CASE_TOKEN,
    CAUSE,
    CHECK_AT,
    EVENTS,
    FORGET_SECRETS,
    LIST,
    PENDING_SINCE,
    RESENT,
    STATUS,
    UPDATED_AT,
)
from handlers.order.status import FINAL, RECONCILER_TRANSITIONS, TRANSITIONS, Status
from handlers.order.waiting import Wait, waits_for

if TYPE_CHECKING:
    from collections.abc import Iterator

    from mypy_boto3_dynamodb import DynamoDBClient

    from handlers.common.clock import Clock
    from handlers.common.table import Item
    from handlers.order.gateway import Refund

RECONCILER_ATTRIBUTES: Final = (
    *POSTED_ATTRIBUTES,
    "status",
    "atualizadoEm",
    "pendenteDesde",
    "verificarEm",
    "motivo",
    "cobranca",
    "estornos",
    "caso",
    "reenvio",
    "lista",
    "expressoEm",
)
"""What `ReconcilerRows.read` reads."""

CASE_ORIGIN: Final = "conciliador"
"""``caso.origem`` of a case that the reconciler opened. The saga's own have ``saga``."""

_PAGES: Final = 5
"""Pages of 1 MB read from one partition of an index: some 30,000 orders, a hundred times a bad day."""


class OrderIndex(StrEnum):
    """The indexes of ``cesta-pedidos`` by which orders are found. Their hash key is ``status``."""

    PENDING = "pendentes"
    """Orders that are not settled yet."""
    CHECKS = "verificacoes"
    """Closed orders whose money and stock must be looked at again."""


INDEX_SORT_KEYS: Final = {OrderIndex.PENDING: "pendenteDesde", OrderIndex.CHECKS: "verificarEm"}
"""The sort key of each index. An order without this attribute is not in the index."""


class CaseReason(StrEnum):
    """Why the reconciler calls a person (``caso.motivo``)."""

    NOT_STARTED = "NAO_INICIADO"
    """Accepted, queued again as often as allowed, and never started."""
    EXECUTION_DIED = "EXECUCAO_MORTA"
    """Its execution ended without confirming or undoing it."""
    STOCK_IN_CLOSED_ORDER = "RESERVA_EM_PEDIDO_FINAL"
    """It has ended, but its stock reservation is not settled."""
    MONEY_IN_CLOSED_ORDER = "DINHEIRO_EM_PEDIDO_FINAL"
    """It ended without a sale, but money is held or was taken."""
    UNPAID = "PAGAMENTO_NAO_CAPTURADO"
    """It is confirmed, and its money was not taken."""
    CANCELLATION_STOPPED = SaleCause.UNFINISHED.value
    REFUND_FAILED = SaleCause.REFUND.value
    PAYMENT_REVERSED = SaleCause.REVERSED.value


@dataclass(frozen=True)
class HumanCase:
    """The case for a person in the row (``caso``)."""

    fields: Item  # the whole map, as stored
    key: str | None  # the execution it is about; None for a case that the saga opened
    claimed_at: int  # when a run claimed it, epoch seconds
    notified_at: int | None  # when its message was queued, epoch seconds
    left_open_text: str | None  # what a person left open on purpose, as JSON text

    @property
    def opened_at(self) -> float | None:
        """Epoch seconds; None if the case does not say."""
        opened = self.fields.get("abertoEm", {}).get("S")
        return from_iso(opened) if opened is not None else None


@dataclass(frozen=True)
class Resends:
    """How often the order's message was sent again, and when last (epoch seconds)."""

    times: int = 0
    last: int = 0


@dataclass(frozen=True)
class ReconcilerRow:
    """One order, consistently read."""

    order: Order
    status: Status
    updated_at: str
    pending_since: str | None  # while it is not settled
    check_at: str | None  # once it is closed: when to look at it again
    reason: str | None  # class name of the error that stopped it
    charge: LedgerCharge | None
    refunds: tuple[Refund, ...]
    case: HumanCase | None
    resends: Resends
    wait: Wait | None = None
    express_at: str | None = None  # when it entered the Express lane

    @property
    def order_id(self) -> str:
        """The order's id."""
        return self.order.order_id


class ReconcilerRows:
    """The orders, as the reconciler finds and marks them."""

    def __init__(self, client: DynamoDBClient, table: str, *, now: Clock) -> None:
        self._table = Table(client, table, "pedidoId")
        self._now = now

    def find(self, index: OrderIndex, status: Status, *, until: float) -> Iterator[str]:
        """Ids of the orders with that status in the index up to an epoch second, oldest first."""
        return self._table.keys_until(
            index, partition=("status", status), until=(INDEX_SORT_KEYS[index], iso(until)), pages=_PAGES
        )

    def read(self, order_id: str) -> ReconcilerRow | None:
        """The order; None if there is none."""
        item = self._table.read(order_id, RECONCILER_ATTRIBUTES)
        if item is None:
            return None
        return ReconcilerRow(
            order=order_from(order_id, item),
            status=member(item, "status", Status),
            updated_at=text(item, "atualizadoEm"),
            pending_since=optional_text(item, "pendenteDesde"),
            check_at=optional_text(item, "verificarEm"),
            reason=optional_text(item, "motivo"),
            charge=charge_from(item),
            refunds=refunds_from(item),
            case=_case(item),
            resends=_resent(item),
            wait=waits_for(optional_text(item, "lista")),
            express_at=optional_text(item, "expressoEm"),
        )

    def claim(self, row: ReconcilerRow, *, key: str, reason: CaseReason) -> int | None:
        """Make the order a case for a person, before the message is sent. None if the order changed meanwhile.

        Otherwise returns the epoch second of the claim. The status becomes REQUER_INTERVENCAO_HUMANA where it may. An
        order that is CONFIRMADO or RESOLVIDO_MANUALMENTE keeps its status.
        """
        now, status = self._now(), _status_of_case(row.status)
        changes = [STATUS.set(status), UPDATED_AT.set(iso(now)), *FORGET_SECRETS]
        changes += CASE.set(Stored({"M": _new_case(row, key, reason, now)})), CAUSE.set(reason), CASE_TOKEN.remove()
        changes += LIST.set(CaseList.WAITING), ASKED_AT.set(iso(now))
        if status is not row.status:
            changes.append(EVENTS.append(status_entry(status, iso(now))))
        if status is not row.status and row.check_at is not None:
            # A closed order is open again: move it to the other index. One that stays closed stays due there.
            changes += PENDING_SINCE.set(iso(now)), CHECK_AT.remove()
        same_case = CASE.absent if row.case is None else CASE.equals(Stored({"M": row.case.fields}))
        when = STATUS.equals(row.status) & UPDATED_AT.equals(row.updated_at) & same_case
        return int(now) if self._table.write(row.order_id, *changes, when=when) else None

    def reopen(self, row: ReconcilerRow, reason: CaseReason) -> bool:
        """Stop calling an order undone whose execution waits for a person. False if none waits.

        The task token stays: that execution gets the answer, and has sent the message.
        """
        now, status = iso(self._now()), Status.REQUER_INTERVENCAO_HUMANA
        return self._table.write(
            row.order_id,
            *(STATUS.set(status), UPDATED_AT.set(now), EVENTS.append(status_entry(status, now))),
            *(CAUSE.set(reason), CASE.set_once({"origem": "saga", "abertoEm": now})),
            *(PENDING_SINCE.set(now), CHECK_AT.remove()),
            when=STATUS.equals(row.status) & CASE_TOKEN.exists,
        )

    def mark_notified(self, order_id: str, *, key: str, claimed_at: int) -> bool:
        """Record that the message of this claim was sent. False if there is another claim since."""
        when = (CASE / "chave").equals(key) & (CASE / "reivindicadoEm").equals(claimed_at)
        return self._table.write(order_id, (CASE / "avisadoEm").set(int(self._now())), when=when)

    def count_resend(self, row: ReconcilerRow) -> bool:
        """Count one more message of an order without an execution, before it is sent. False if the order changed."""
        times = row.resends.times
        when = STATUS.equals(row.status) & ((RESENT / "vezes").equals(times) if times else RESENT.absent)
        return self._table.write(row.order_id, RESENT.set({"vezes": times + 1, "em": int(self._now())}), when=when)

    def check_soon(self, row: ReconcilerRow) -> bool:
        """Have the next round look at a closed order. False if its status changed meanwhile."""
        return self._table.write(row.order_id, CHECK_AT.set(iso(self._now())), when=STATUS.equals(row.status))

    def reschedule(self, row: ReconcilerRow, when: float | None) -> bool:
        """Set when to look at a closed order again, or never. False if another run did so meanwhile."""
        look = CHECK_AT.set(None if when is None else iso(when))
        return self._table.write(row.order_id, look, when=CHECK_AT.equals(row.check_at or ""))


def _status_of_case(status: Status) -> Status:
    allowed = TRANSITIONS[status] | RECONCILER_TRANSITIONS.get(status, frozenset())
    return Status.REQUER_INTERVENCAO_HUMANA if Status.REQUER_INTERVENCAO_HUMANA in allowed else status


def _new_case(row: ReconcilerRow, key: str, reason: CaseReason, now: float) -> Item:
    before = dict(row.case.fields) if row.case is not None else {}
    before.pop("avisadoEm", None)
    if row.case is not None and row.case.key != key:
        # What was left open on purpose was another matter.
        before.pop("pendencias", None)
    if row.status in FINAL and (row.case is None or row.case.key != key):
        # A new case, not the one that was closed.
        before["abertoEm"] = s(iso(now))
    return {
        "abertoEm": s(iso(now)),
        **before,
        "origem": s(CASE_ORIGIN),
        "motivo": s(reason),
        "chave": s(key),
        "reivindicadoEm": n(int(now)),
    }


def _case(item: Item) -> HumanCase | None:
    case = submap(item, "caso")
    if case is None:
        return None
    return HumanCase(
        fields=case,
        key=optional_text(case, "chave"),
        claimed_at=optional_integer(case, "reivindicadoEm") or 0,
        notified_at=optional_integer(case, "avisadoEm"),
        left_open_text=optional_text(case, "pendencias"),
    )


def _resent(item: Item) -> Resends:
    resent = submap(item, "reenvio")
    return Resends() if resent is None else Resends(integer(resent, "vezes"), integer(resent, "em"))
