import pytest

from tests.world.customer_wait.shop import offering


@pytest.fixture(autouse=True)
def _offered():
    with offering():
        yield
