import pytest

from tests.kit.stubbed_aws import StubbedAws


@pytest.fixture
def aws():
    return StubbedAws()
