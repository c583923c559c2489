import pytest


@pytest.fixture
def quiet():
    return False
