"""The fixtures of tests that use the in-process world. A folder's conftest imports them."""

import os

import pytest

from tests.inprocess.functions import installed
from tests.inprocess.scene import Scene
from tests.kit.shop import OFFERED, Shop


@pytest.fixture
def quiet():
    """A folder whose tests read logs and metrics overrides this."""
    return True


@pytest.fixture
def here(quiet):
    """The functions, in the world that a test gives them. Changes of ``os.environ`` end with the test."""
    with installed(quiet=quiet) as ready:
        yield ready


@pytest.fixture
def offered(here):
    """Orders may wait: for a Pix, for a challenge and for the gateway."""
    os.environ.update(OFFERED)


@pytest.fixture
def scene(here):
    here.world = Scene()
    return here.world


@pytest.fixture
def shop(here):
    return Shop()
