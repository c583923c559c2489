import pytest

from tests.inprocess.scene import ORDER
from tests.kit.bus import Bus


@pytest.fixture(autouse=True)
def _every_event_is_as_documented(here):
    yield
    shop = here.world
    published = (shop.clients.get("events") or Bus(shop)).kinds()
    assert shop.row(ORDER) is None or set(shop.events) <= set(published)
