"""Whoever copies an example starts from a saga that is proved, and sees how to try one."""

from __future__ import annotations

from sagaproof import compile_saga, effects_of, prove
from sagaproof.examples.checkout import CHECKOUT, OutOfStockError
from sagaproof.examples.shipment import ORDER
from sagaproof.testing import AnswerLost, Down, run_saga


def test_an_order_keeps_no_money_when_the_warehouse_is_down() -> None:
    assert prove(compile_saga(ORDER), effects_of(ORDER)).proved
    run = run_saga(ORDER, faults={"TellWarehouse": Down()})
    assert (run.status, run.holds) == ("UNDONE", [])
    assert run.states[-3:] == ["RefundCard", "ReleaseStock", "RecordUndone"]


def test_a_parcel_that_left_is_paid_although_nobody_heard_the_warehouse() -> None:
    run = run_saga(ORDER, faults={"TellWarehouse": AnswerLost()})
    assert (run.status, run.ended, run.holds) == ("DONE", "SUCCEEDED", ["ReserveStock", "ChargeCard"])


def test_a_checkout_without_stock_is_undone_and_a_lost_dispatch_reaches_the_team() -> None:
    assert prove(compile_saga(CHECKOUT), effects_of(CHECKOUT)).proved
    assert run_saga(CHECKOUT, faults={"TakeStock": OutOfStockError}).holds == []
    run = run_saga(CHECKOUT, faults={"AskForDispatch": Down()})
    assert (run.status, run.ended, len(run.messages)) == ("DONE", "FAILED", 1)
