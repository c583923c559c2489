"""Every case, by cause. It takes a few queries, however many there are."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from typing import TYPE_CHECKING

from handlers.order.cases import CASES_INDEX, CaseList, SaleCause
from infra.ops.cases.case import case_from
from infra.ops.cases.case_decisions import open_decisions
from infra.ops.orders.facts import Facts, plain
from policies.people import CASE_ATTRIBUTES

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import datetime

    from handlers.deciding.decisions import Decision
    from infra.ops.cases.case import Case
    from infra.ops.deployed_stack import DeployedStack
    from infra.ops.orders.facts import OrderRow


@dataclass(frozen=True)
class Group:
    """The cases of one cause, oldest first."""

    cause: str
    cases: list[Case]

    @property
    def amount(self) -> int:
        """Centavos at stake."""
        return sum(case.amount for case in self.cases)

    @property
    def since(self) -> datetime:
        """Since when the first one waits."""
        return self.cases[0].since


@dataclass(frozen=True)
class Cases:
    """What is with people now. A case that an open decision will reach is only in that decision."""

    groups: list[Group]
    """The most money first."""
    left_open: list[Case]
    decisions: list[Decision]

    @property
    def waiting(self) -> list[Case]:
        """Those that nobody has decided."""
        return [case for group in self.groups for case in group.cases]

    def group(self, cause: str) -> Group | None:
        """The cases of that cause, if there are any."""
        return next((group for group in self.groups if group.cause == cause), None)


def read_cases(stack: DeployedStack) -> Cases:
    """The cases as the index has them. It may lag by a moment: the decider looks at each row again."""
    decisions = open_decisions(stack)
    decided = {(entry.order_id, entry.seen) for decision in decisions for entry in decision.to_do}
    rows = {name: [*_rows(stack, name)] for name in CaseList}
    reserved = Facts(stack).reserved() if any(rows.values()) else {}

    def listed(name: CaseList) -> list[Case]:
        cases = (case_from(row, sum(reserved.get(row["pedidoId"], {}).values())) for row in rows[name])
        return sorted((case for case in cases if (case.order, case.seen) not in decided), key=lambda case: case.since)

    by_cause: defaultdict[str, list[Case]] = defaultdict(list)
    for case in listed(CaseList.WAITING):
        by_cause[case.cause].append(case)
    groups = sorted((Group(*item) for item in by_cause.items()), key=lambda group: (-group.amount, group.since))
    return Cases(groups, listed(CaseList.LEFT_OPEN), decisions)


def _rows(stack: DeployedStack, name: CaseList) -> Iterator[OrderRow]:
    names = {f"#{attribute}": attribute for attribute in CASE_ATTRIBUTES}
    pages = stack.dynamodb.get_paginator("query").paginate(
        TableName=stack.tables["orders"],
        IndexName=CASES_INDEX,
        KeyConditionExpression="#lista = :lista",
        ProjectionExpression=", ".join(names),
        ExpressionAttributeNames=names,
        ExpressionAttributeValues={":lista": {"S": name.value}},
    )
    for row in (plain(item) for page in pages for item in page["Items"]):
        # The index does not project cancellations, and an index cannot change.
        whole = Facts(stack).order(row["pedidoId"]) if row.get("causa") in set(SaleCause) else row
        if whole is not None and whole.get("lista") == name:
            yield whole
