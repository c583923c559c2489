"""One stack with ``expressLane``, which enforces permissions: the acceptance scenarios, then a small campaign."""

from __future__ import annotations

import json
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

import pytest

from infra.acceptance.catalog import PROOFS
from infra.acceptance.runner import run_proofs
from infra.acceptance.workbench import AMOUNT_CENTS, INITIAL_STOCK, Workbench
from infra.local.aws.launcher import CONCURRENCY_PER_FUNCTION
from infra.local.running import embedded
from infra.local.stack import EmbeddedStack
from infra.names import Names
from infra.ops.events.tail import listening
from tests.kit.books import read_books, violations
from tests.stack.orders.test_events import hear
from tests.stack.waits import WAIT_SCALE
from tests.tools.campaign.fault_proxy import FaultProxy
from tests.tools.campaign.plan import QUICK, Plan
from tests.tools.campaign.run import run
from tests.tools.campaign.system import CestaExpress, express_count

if TYPE_CHECKING:
    from collections.abc import Generator, Iterator

    from infra.acceptance.runner import ProofResult


REFUSED = "tok-forcar-recusa"
UNDER_FIRE = Plan(18, seed=13, per_second=10, fates=QUICK[:10])
"""Eight of the orders bring no fault of their own, so that the lane has some to sell."""


@pytest.fixture(scope="module")
def stack() -> Iterator[EmbeddedStack]:
    with EmbeddedStack.start(time_scale=WAIT_SCALE, overrides={"cesta:expressLane": "true"}) as stack:
        yield stack


@pytest.fixture(scope="module")
def bench(stack: EmbeddedStack) -> Workbench:
    """With warm functions: on a busy machine a cold start can time out, and Express then rightly hands over."""
    bench = Workbench(embedded(stack.endpoints()))
    sku = bench.stock_sku("warm")
    for order_id in [bench.post(bench.order(f"warm-{n}", sku)) for n in range(2 * CONCURRENCY_PER_FUNCTION)]:
        bench.finished(order_id)
    return bench


@pytest.fixture(scope="module")
def results(bench: Workbench) -> dict[str, ProofResult]:
    assert bench.has_lane
    return {result["name"]: result for result in run_proofs(bench)["proofs"]}


@pytest.mark.parametrize("name", [proof.name for proof in PROOFS])
def test_proof(name: str, results: dict[str, ProofResult]) -> None:
    assert results[name]["passed"], results[name]["detail"]


@contextmanager
def lane_off(bench: Workbench) -> Generator[None]:
    """What the setting changes in the API."""
    functions, name = bench.target.client("lambda"), bench.target.names.api_function
    before = functions.get_function_configuration(FunctionName=name)["Environment"]["Variables"]
    without = {key: value for key, value in before.items() if key != "EXPRESS_LANE"}
    functions.update_function_configuration(FunctionName=name, Environment={"Variables": without})
    try:
        yield
    finally:
        functions.update_function_configuration(FunctionName=name, Environment={"Variables": before})


def alike(value: Any) -> Any:
    """Without the values that differ between any two orders: times, ids and links."""
    if isinstance(value, list):
        return [*map(alike, value)]
    if not isinstance(value, dict):
        return value
    return {key: bool(one) if key.endswith(("Em", "Id", "links")) else alike(one) for key, one in value.items()}


def test_a_shop_hears_and_reads_the_same_of_either_lane(bench: Workbench) -> None:
    sku = bench.stock_sku("alike")

    def told(name: str, card: str, events: int) -> Any:
        with listening(bench.target) as listener:
            order_id = bench.post(bench.order(name, sku, card=card))
            (bench.end if card == REFUSED else bench.sold)(order_id)
            heard = [(event["detail-type"], event["detail"]) for event in hear(bench, listener, order_id, events)]
        assert ("expressoEm" in bench.row(order_id)) == bench.has_lane
        assert len(bench.row(order_id)["eventos"]) == events
        return [(kind, alike(detail)) for kind, detail in heard], alike(bench.front_door.get(order_id).body)

    express = [told("express-sold", "tok-ok", 3), told("express-refused", REFUSED, 2)]
    with lane_off(bench):
        assert [told("standard-sold", "tok-ok", 3), told("standard-refused", REFUSED, 2)] == express


def run_again(stack: EmbeddedStack, bench: Workbench, order_id: str) -> list[str]:
    """Start Express again for an order, as AWS may, and wait until all runs have succeeded. Returns what it logged."""
    machine = stack.outputs["expressMachineArn"]
    arn = bench.target.sfn.start_execution(stateMachineArn=machine, name=order_id, input=bench.message(order_id))
    bench.wait(
        "every run to succeed",
        lambda: express_count(stack, "ExecutionsSucceeded") == express_count(stack, "ExecutionsStarted") or None,
        lambda: f"{express_count(stack, 'ExecutionsFailed')} that failed",
    )
    logged = stack.aws.client("logs").filter_log_events(logGroupName=Names.machine_log(machine.rpartition(":")[2]))
    lines = [json.loads(event["message"]) for event in logged["events"]]
    return [line["type"] for line in lines if line["execution_arn"] == arn["executionArn"]]


def test_a_hand_over_that_meets_an_execution_succeeds_and_changes_nothing(stack: EmbeddedStack, bench: Workbench):
    sku = bench.stock_sku("met")
    order_id = bench.post(bench.order("met", sku, card=REFUSED))
    execution = bench.end(order_id)
    assert run_again(stack, bench, order_id) == ["TaskFailed", "TaskFailed"], "a step, and the hand-over"
    assert bench.execution(order_id) == execution
    assert bench.free_units(sku) == INITIAL_STOCK


def test_a_late_run_takes_nothing_back_from_a_customer_who_cancelled(stack: EmbeddedStack, bench: Workbench):
    sku = bench.stock_sku("late")
    order_id = bench.post(bench.order("late", sku))
    assert bench.sold(order_id) is None
    assert bench.front_door.cancel(order_id, {"reporEstoque": True}, key="late").status == 202

    def state() -> str:
        return bench.front_door.get(order_id).body["cancelamentos"][0]["estado"]

    bench.wait("the cancellation concluded", lambda: state() == "CONCLUIDO" or None, state)
    run_again(stack, bench, order_id)
    bench.finished(order_id)
    moved = [(payment["captured"], payment["refunded"]) for payment in bench.payments(order_id)]
    assert (moved, bench.free_units(sku)) == ([(AMOUNT_CENTS, AMOUNT_CENTS)], INITIAL_STOCK)
    assert bench.front_door.get(order_id).body["etapa"] == "cancelado"


def test_under_fire_and_with_every_run_doubled_no_order_is_left_broken(stack: EmbeddedStack) -> None:
    """The last one: it leaves the functions behind the fault proxy."""
    proxy = FaultProxy.start(stack, seed=13)
    cesta = CestaExpress(stack, proxy.url)
    outcome = run(cesta, UNDER_FIRE, proxy)
    assert outcome.verdict.clean, outcome.verdict
    assert not outcome.verdict.early
    assert violations(read_books(cesta.target), UNDER_FIRE.stock) == []
    assert cesta.lane_counts()["orders that entered it"]
    assert express_count(stack, "ExecutionsFailed") == 0, "no hand-over failed"
