"""What happened to an order, line by line, as codes and facts.

A history lives 90 days. Of an older order only its row is left, and it says less. Express keeps no history.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any, Final, Literal, cast

from handlers.common.json_text import json_object
from handlers.order.gateway import Method
from handlers.order.status import FINAL, Status, StepName
from handlers.reconciliation.rows import CASE_ORIGIN
from handlers.warehouse.shipments import REPORTED
from infra.ops.orders.history import ASKING, UNNAMED
from infra.ops.orders.money import money_of
from infra.ops.phrases.words import clean, clean_sku

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from infra.ops.orders.facts import OrderRow
    from infra.ops.orders.history import Execution, Visit
    from infra.ops.orders.order import Order


Outcome = Literal["ok", "failed", "stopped", "waiting", "running", ""]

_OUTCOMES: Final[Mapping[str, Outcome]] = {
    **dict.fromkeys(("done", "recovered", "pix_paid", "answered", "ended", "sold"), "ok"),
    **dict.fromkeys(("set_free", "refunded", "refunding", "nothing_refunded"), "ok"),
    **dict.fromkeys(("failed", "unanswered"), "failed"),
    **dict.fromkeys(("interrupted", "died"), "stopped"),
    **dict.fromkeys(("asking", "retrying", "awaiting"), "waiting"),
    "running": "running",
}


@dataclass(frozen=True)
class Line:
    """One thing that happened."""

    at: datetime
    who: Literal["customer", "saga", "reconciler", "person", "warehouse"]
    code: str
    until: datetime | None = None
    state: str = ""
    execution: str = ""
    attempts: int = 0
    error: str = ""
    """The last error there, even if a later attempt went well."""
    touched: datetime | None = None
    """When something last happened in a state that is not over."""
    details: Mapping[str, Any] = field(default_factory=dict[str, Any])
    """Who decided what and why, how often, and the like."""

    @property
    def outcome(self) -> Outcome:
        """What came of it, at a glance; "" where nothing can."""
        return _OUTCOMES.get(self.code, "")


def timeline(order: Order) -> list[Line]:
    """Every line, oldest first."""
    # A decision comes before what it set off in the same millisecond.
    lines = [*_cancellations(order.row), *_decisions(order), *_express(order)]
    lines += [line for execution in order.executions for line in _execution(order, execution)]
    lines += _reconciler(order.row)
    lines += _warehouse(order.row)
    if not any(order.visits) and not order.only_express:
        lines += _from_the_row(order.row)
    accepted = Line(datetime.fromisoformat(order.row["criadoEm"]), "customer", "accepted")
    # The API's clock is not the machine's, so the first line is not sorted.
    return [accepted, *sorted(lines, key=lambda line: line.at)]


# --- Executions ------------------------------------------------------------------------------------------------------


def _execution(order: Order, execution: Execution) -> Iterator[Line]:
    for visit in execution.visits:
        yield Line(
            visit.entered,
            "saga",
            _came_of(visit, order, execution),
            visit.left,
            visit.state,
            execution.name,
            visit.attempts,
            clean(_error(visit, order)),
            visit.touched or visit.entered,
            {"method": order.row.get("meio")} if visit.awaited_customer else {},
        )
    if execution.stopped is not None:
        code = "ended" if execution.status == "SUCCEEDED" else "died"
        yield Line(execution.stopped, "saga", code, details={"status": execution.status})


def _error(visit: Visit, order: Order) -> str:
    """The last error of a visit. Support may not read its name; of the step that failed first, the row has it."""
    if visit.error != UNNAMED or visit is not next((one for one in order.visits if one.failed), None):
        return visit.error
    return "CartaoRecusadoError" if order.money.code.startswith("declined") else order.row.get("motivo", UNNAMED)


def _came_of(visit: Visit, order: Order, execution: Execution) -> str:
    if visit.succeeded:
        if visit.answer is not None:
            return "answered"
        if visit.state == StepName.REFUND_PAYMENT:
            return _undone(order.row)
        if visit.state == StepName.CHARGE_PAYMENT and order.row.get("meio") == Method.PIX:
            return "pix_paid"
        return "recovered" if visit.error else "done"
    if visit is execution.visits[-1] and execution.status == "RUNNING":
        if visit.failed:
            return "retrying"
        if visit.awaits_customer:
            return "awaiting"
        return "asking" if visit.state in ASKING else "running"
    if visit.failed:
        return "unanswered" if visit.state in ASKING and visit.error == "States.Timeout" else "failed"
    return "done" if execution.status == "SUCCEEDED" else "interrupted"


def _undone(row: OrderRow) -> str:
    """The step also ends well when there was nothing to undo: only the ledger knows what became of the money."""
    code = money_of(row).code
    return code if code in {"set_free", "refunded", "refunding"} else "nothing_refunded"


# --- People ----------------------------------------------------------------------------------------------------------


def _decisions(order: Order) -> Iterator[Line]:
    found = [*_from_histories(order)]
    row = order.row
    if not found and "decididoEm" in row:
        # The history is gone; the row keeps the last decision.
        known = {name: row[name] for name in ("responsavel", "justificativa") if name in row}
        found = [_decision(datetime.fromisoformat(row["decididoEm"]), json_object(row.get("resolucao")) | known)]
    yield from found
    if settled := json_object(row.get("acerto")):
        yield _decision(datetime.fromisoformat(settled["em"]), settled)


def _from_histories(order: Order) -> Iterator[Line]:
    for execution in order.executions:
        if execution.name.startswith(f"{order.order_id}-c"):
            yield _decision(execution.started, json_object(execution.input).get("intervencao", {}), "resumed")
        for visit in execution.visits:
            if visit.answer and visit.left is not None:
                yield _decision(visit.left, visit.answer)


def _decision(at: datetime, given: Mapping[str, Any], code: str = "decided") -> Line:
    details: dict[str, Any] = {
        "by": clean(given.get("responsavel", "?")),
        "decision": clean(given.get("decisao", "?")),
        "why": clean(given.get("justificativa", "?")),
    }
    left_open: Any = given.get("pendencias")
    if isinstance(left_open, list) and left_open:
        details["left_open"] = [clean(item) for item in cast("list[object]", left_open)]
        code = f"{code}_leaving_open"
    return Line(at, "person", code, details=details)


# --- What only the row says ------------------------------------------------------------------------------------------


def _express(order: Order) -> Iterator[Line]:
    if (entered := order.express_at) is None:
        return
    yield Line(entered, "saga", "express")
    if order.own is not None:
        # Its history has every step again, and one approval must not look like two.
        yield Line(order.own.started, "saga", "handed_over")
    elif not order.expired:
        resumed = order.selling[0].started if order.selling else None
        yield from (line for line in _dated_steps(order, entered) if resumed is None or line.at < resumed)


def _dated_steps(order: Order, entered: datetime) -> Iterator[Line]:
    """The row has no time for the reservation, nor for the capture."""
    row = order.row
    if charge := row.get("cobranca"):
        at = max(entered, moment(charge["em"]))  # the ledger has whole seconds
        code, details = ("done", {}) if order.authorised else ("recorded", {"ledger": charge["estado"]})
        yield Line(at, "saga", code, state=StepName.CHARGE_PAYMENT, details=details)
    if confirmed := next((one["em"] for one in row.get("eventos", ()) if one["status"] == Status.CONFIRMADO), None):
        yield Line(datetime.fromisoformat(confirmed), "saga", "done", state=StepName.CONFIRM_ORDER)
    if "pagoEm" in row:
        yield Line(datetime.fromisoformat(row["pagoEm"]), "saga", "sold")


def _warehouse(row: OrderRow) -> Iterator[Line]:
    codes = {kind: state.name.lower() for state, kind in REPORTED.items()}
    for entry in row.get("eventos", ()):
        if "tipo" in entry and entry["tipo"] in codes:
            yield Line(datetime.fromisoformat(entry["em"]), "warehouse", codes[entry["tipo"]])


def _cancellations(row: OrderRow) -> Iterator[Line]:
    for one in (*row.get("cancelamentos", ()), *row.get("devolucoes", ())):
        details = {
            "lines": [f"{line['quantidade']} × {clean_sku(line['sku'])}" for line in one["itens"]],
            "amount": one.get("valorCentavos", 0),
            "by": clean(one.get("responsavel", "")),
            "why": clean(one.get("justificativa", "")),
        }
        code = f"cancelled_by_{one['origem']}" if "origem" in one else "return_requested"
        yield Line(datetime.fromisoformat(one["em"]), "customer", code, details=details)


def _reconciler(row: OrderRow) -> Iterator[Line]:
    sent: dict[str, Any] = row.get("reenvio", {})
    if sent:
        yield Line(moment(sent["em"]), "reconciler", "sent_again", details={"times": sent["vezes"]})
    case: dict[str, Any] = row.get("caso", {})
    if case.get("origem") == CASE_ORIGIN:
        # The claim is in whole seconds; the opening is exact, and older where a case is claimed again.
        at = max(datetime.fromisoformat(case["abertoEm"]), moment(case.get("reivindicadoEm", 0)))
        yield Line(at, "reconciler", "called_a_person", details={"reason": case.get("motivo", "")})


def _from_the_row(row: OrderRow) -> Iterator[Line]:
    entries = [(row["cobranca"], StepName.CHARGE_PAYMENT)] if "cobranca" in row else []
    entries += [(refund, StepName.REFUND_PAYMENT) for refund in row.get("estornos", {}).values()]
    for entry, state in entries:
        yield Line(moment(entry["em"]), "saga", "recorded", state=state, details={"ledger": entry["estado"]})
    if row.get("caso", {}).get("origem") == "saga":
        yield Line(datetime.fromisoformat(row["caso"]["abertoEm"]), "saga", "called_a_person_itself")
    if row["status"] in FINAL:
        yield Line(datetime.fromisoformat(row["atualizadoEm"]), "saga", "closed", details={"status": row["status"]})


def moment(epoch: float) -> datetime:
    """A time of the row's ledgers."""
    return datetime.fromtimestamp(epoch, UTC)
