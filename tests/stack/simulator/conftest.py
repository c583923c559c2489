"""A gateway simulator process per test module."""

import pytest

from tests.stack.simulator.process import simulator


@pytest.fixture(scope="module")
def gateway():
    """A lost answer ends its connection after 1.2 s."""
    with simulator("--time-scale", "0.02") as running:
        yield running
