import pytest

from tests.inprocess.functions import installed
from tests.world.cancellation.shop import Shop
from tests.world.events.bus import Bus


@pytest.fixture
def shop():
    with installed() as here:
        here.world = Shop()
        yield here.world
        # This holds every event of the test to docs/asyncapi.yaml.
        assert set(here.world.events) <= set(Bus(here.world).kinds())
