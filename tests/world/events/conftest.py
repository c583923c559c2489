import pytest

from tests.inprocess.functions import installed
from tests.inprocess.scene import Scene
from tests.inprocess.world import HOUR, Order
from tests.kit.bus import Bus


@pytest.fixture
def scene():
    with installed() as here:
        here.world = Scene()
        here.world.call_seconds = 0.005
        yield here.world


@pytest.fixture
def bus(scene):
    return Bus(scene)


@pytest.fixture
def place(scene):
    def place(**order):
        scene.post(Order(**order))
        scene.settle(scene.now + HOUR)

    return place
