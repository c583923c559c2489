import pytest

from tests.inprocess.traffic import traffic


@pytest.fixture
def shop():
    """Steady traffic. A test may also put a world of its own in its place: orders wait there too."""
    with traffic() as world:
        yield world
