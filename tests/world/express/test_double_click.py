"""A repeated POST starts the Standard machine beside the Express run."""

import pytest

from tests.inprocess.cancelling import answer_of
from tests.inprocess.scene import CANCEL, CONFIRM
from tests.inprocess.world import Order
from tests.kit.shop import UNDONE, Shop


@pytest.mark.usefixtures("offered")
def test_a_double_click_and_giving_up_make_no_case():
    shop = Shop(express=True, interleaved=True)

    def paused_after(call):
        """The charge has made that call, and has yet to record its answer."""
        while not (
            found := [one for one in shop.processes if (one.function, one.waits_for) == ("CobrarPagamento", call)]
        ):
            assert shop.happen(shop.now + 5)
        found[0].step()
        shop.processes.remove(found[0])
        return found[0]

    answer_of(shop.post(Order()))
    express = paused_after(CONFIRM)
    answer_of(shop.post(Order()))
    assert shop.hint(desistir=True) == 202
    for process in (express, paused_after(CANCEL)):
        while not process.ended:
            process.step()
        shop.wait(1)
    assert (shop.wait(), len(shop.machines.express), shop.case) == (UNDONE, 1, None)
