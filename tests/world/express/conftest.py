import pytest

from tests.inprocess.functions import installed


@pytest.fixture(autouse=True)
def here():
    with installed() as here:
        yield here
