"""Brings a decision to one order, and sees what came of it.

Each call may be repeated: a task token takes one answer, and a resumption's name can be used once.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from handlers.common.clock import iso
from handlers.common.json_text import json_object
from handlers.common.table import optional_text, text
from handlers.deciding.decisions import Choice, Progress
from handlers.order.cases import CASE_MARKS, CaseList
from handlers.order.orders import POSTED_ATTRIBUTES, canonical_input, order_from
from handlers.order.paid import RELEASE_ATTRIBUTES, release_of
from handlers.order.row import ASKED_AT, LEAVE_LIST, LIST, PAID_AT, SETTLEMENT
from handlers.order.status import Status
from handlers.saga.executions import number_of

if TYPE_CHECKING:
    from handlers.common.clock import Clock
    from handlers.common.table import Item, Table
    from handlers.deciding.decisions import Decision, Entry
    from handlers.saga.executions import Execution, Executions
    from handlers.stock.balances import Stock
    from handlers.stock.reservations import Reservations

_ATTRIBUTES: Final = (
    *POSTED_ATTRIBUTES,
    *CASE_MARKS,
    *("atualizadoEm", "pendenteDesde", "motivo", "detalhe", "resolucao"),
)
_INTERRUPTED: Final = "ExecucaoInterrompida"
"""Stands for the error of an execution that ended without one: the state machine wants a name."""


@dataclass(frozen=True)
class DecisionRunner:
    """What the decider does to a case of the order saga."""

    orders: Table
    executions: Executions
    reservations: Reservations
    stock: Stock
    now: Clock

    def advance(self, decision: Decision, entry: Entry) -> Entry:
        """Take the next step with this order, if there is one now."""
        if entry.progress is Progress.UNDER_WAY:
            return entry._replace(progress=self._follow(decision, entry))
        if decision.answer.choice is Choice.SETTLE:
            return entry._replace(progress=self._settle(decision, entry.order_id, entry.seen))
        return self._answer(decision, entry)

    def _answer(self, decision: Decision, entry: Entry) -> Entry:
        # The execution first: what it wrote before it ended is then in the row.
        execution = self.executions.latest(entry.order_id)
        row = self.orders.read(entry.order_id, _ATTRIBUTES) or {}
        taken = entry._replace(progress=Progress.UNDER_WAY, execution=number_of(entry.order_id, execution))
        if _records(row, "resolucao", decision):  # an earlier run died before it could say so
            return taken
        if not _is_as_seen(row, entry):
            return entry._replace(progress=Progress.CHANGED)
        if execution is not None and execution.is_alive:
            token = optional_text(row, "tokenDoCaso")
            return taken if token and self.executions.answer(token, _json(decision.body())) else entry
        resumed = taken._replace(execution=taken.execution + 1)
        data = _json(_resumption_input(row, execution, decision))
        return resumed if self.executions.resume(entry.order_id, resumed.execution, data) else entry

    def _follow(self, decision: Decision, entry: Entry) -> Progress:
        execution = self.executions.numbered(entry.order_id, entry.execution)
        row = self.orders.read(entry.order_id, ("esperaDesde", "resolucao", "decididoEm")) or {}
        if (optional_text(row, "decididoEm") or "") > entry.seen and not _records(row, "resolucao", decision):
            return Progress.FAILED  # it became a case again, and somebody has decided that one
        if execution is not None and not execution.is_alive:
            return Progress.DONE if execution.status == "SUCCEEDED" else Progress.FAILED
        asked = optional_text(row, "esperaDesde")
        if asked == entry.seen:
            # Here and not in the saga: without this condition a late write could hide the order's next case.
            self.orders.write(entry.order_id, *LEAVE_LIST, when=ASKED_AT.equals(entry.seen))
        return Progress.UNDER_WAY if asked in {None, entry.seen} else Progress.FAILED

    def _settle(self, decision: Decision, order_id: str, seen: str) -> Progress:
        """End the reservation, then take the order off the list. No money moves: a person paid it by hand."""
        row = self.orders.read(order_id, (*RELEASE_ATTRIBUTES, "lista", "acerto", "atualizadoEm")) or {}
        if optional_text(row, "lista") != CaseList.LEFT_OPEN or text(row, "atualizadoEm") != seen:
            return Progress.DONE if _records(row, "acerto", decision) else Progress.CHANGED
        reservation = self.reservations.read(order_id)
        if reservation is not None and reservation.is_active:
            sold = decision.answer.sold or text(row, "status") == Status.CONFIRMADO
            (self.reservations.settle if sold else self.stock.release)(order_id)
        now = iso(self.now())
        note, release = SETTLEMENT.set(_json({**decision.body(), "em": now})), release_of(row, now)
        when = LIST.equals(CaseList.LEFT_OPEN)
        written = self.orders.write(
            order_id, note, *release, LIST.remove(), when=when & PAID_AT.absent if release else when
        )
        return Progress.DONE if written else Progress.QUEUED


def _records(row: Item, attribute: str, decision: Decision) -> bool:
    return json_object(optional_text(row, attribute)).get("decisaoId") == decision.id


def _is_as_seen(row: Item, entry: Entry) -> bool:
    if "esperaDesde" in row:
        return text(row, "esperaDesde") == entry.seen
    # Its execution died, and the reconciler has not made a case of it yet.
    return "pendenteDesde" in row and text(row, "atualizadoEm") == entry.seen


def _resumption_input(row: Item, execution: Execution | None, decision: Decision) -> dict[str, Any]:
    """Every field that a state may address: on AWS a missing path ends the execution where no catcher sees it."""
    ended = (execution.error if execution is not None else "") or _INTERRUPTED
    error = json_object(optional_text(row, "detalhe"))
    return {
        **json.loads(canonical_input(order_from(text(row, "pedidoId"), row))),
        "erro": error if isinstance(error.get("Error"), str) else {"Error": optional_text(row, "motivo") or ended},
        "erroCompensacao": {"Error": ended},
        "intervencao": decision.body(),
    }


def _json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False)
