"""Which sagas unfinished orders follow: among thousands of them, and among dead ones."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any, Final, cast

import pytest

from handlers.saga.executions import arn_of_execution
from infra.order_saga.followed import followed

MACHINES: Final = {key: f"arn:aws:states:r:a:stateMachine:cesta-saga-{key}" for key in ("pedido", "retomada")}


class Account:
    """Step Functions, as far as it is asked. Saga 1 is the revision ``1``, and ``1b`` when it returns."""

    def __init__(self) -> None:
        self.executions: dict[str, dict[str, Any]] = {}
        self.described = 0

    def add(self, name: str, revision: str, status: str = "RUNNING", machine: str = "pedido", days: int = 0) -> None:
        arn = arn_of_execution(MACHINES[machine], name)
        self.executions[arn] = {
            "executionArn": arn,
            "name": name,
            "listed": (MACHINES[machine], status),
            "startDate": len(self.executions),
            "stopDate": datetime.now(UTC) - timedelta(days),
            "revisionId": revision,
            "definition": revision[0],
        }

    def get_paginator(self, _call: str) -> Account:
        return self

    def paginate(self, **asked: Any) -> list[Any]:
        wanted = (asked["stateMachineArn"], asked["statusFilter"])
        return [{"executions": [one]} for one in reversed(self.executions.values()) if one["listed"] == wanted]

    def describe_state_machine_for_execution(self, **asked: str) -> Any:
        self.described += 1
        return self.executions[asked["executionArn"]]

    def describe_state_machine(self, **_: str) -> Any:
        return {"definition": "deployed"}

    def sagas(self) -> dict[str, str]:
        return {one.definition: one.by for one in followed(cast("Any", self), MACHINES)}


@pytest.mark.parametrize("place", [0, 1, 1999, 2000, 2777, 3999])
def test_one_order_of_a_saga_that_was_rolled_back_is_found_among_thousands(place: int) -> None:
    account = Account()
    for number, revision in enumerate(["1"] * place + ["2"] + ["1b"] * (3999 - place)):
        account.add(f"p-{number}", revision)
    assert account.sagas()["2"] == f"order p-{place}"
    assert account.described < 60, "AWS would throttle the deployment"


def test_an_order_that_got_the_old_saga_just_after_an_update_is_found_among_a_few() -> None:
    account = Account()
    for number, revision in enumerate("2122"):
        account.add(f"p-{number}", revision)
    assert account.sagas()["1"] == "order p-1"


@pytest.mark.parametrize("status", ["FAILED", "ABORTED", "TIMED_OUT"])
def test_a_dead_order_counts_until_a_resumption_has_ended_it(status: str) -> None:
    account = Account()
    account.add("long-ago", "1", status, days=15)
    account.add("p", "2", status)
    account.add("p-c1", "3", "FAILED", "retomada")
    account.add("p-c2", "4", "RUNNING", "retomada")
    assert account.sagas() == {"2": "order p", "4": "order p", "deployed": "the newest orders"}
    account.add("p-c2", "4", "SUCCEEDED", "retomada")
    assert account.sagas().keys() == {"deployed"}
