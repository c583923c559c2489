import pytest

from tests.inprocess.world import Order
from tests.kit.bus import Bus


@pytest.fixture
def bus(shop):
    return Bus(shop)


@pytest.fixture
def place(shop):
    def place(**order):
        shop.post(Order(**order))
        shop.wait()

    return place
