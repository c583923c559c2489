"""The program, run once per shipped stack file."""

from __future__ import annotations

import pytest

from tests.program.harness import GATEWAY, Run, run_program, stack_file


@pytest.fixture(scope="session")
def dev() -> Run:
    return run_program("dev", stack_file("dev"))


@pytest.fixture(scope="session")
def prod() -> Run:
    return run_program("prod", stack_file("prod"))


@pytest.fixture(scope="session")
def local() -> Run:
    return run_program("local", stack_file("local"))


@pytest.fixture(scope="session")
def otherwise() -> Run:
    """A stack with the settings that the shipped ones leave alone."""
    changed = {
        "alertsEmail": "oncall@shop.example",
        "allowedOrigins": "https://shop.example, https://app.example",
        "ordersPerSecond": "300",
        "requestsPerSecond": "4000",
        "tracing": "true",
        "warehouse": "true",
        "pix": "true",
        "stripeEvents": "aws.partner/stripe.com/ed_1",
    }
    return run_program("other", GATEWAY | {f"cesta:{key}": value for key, value in changed.items()})


@pytest.fixture(params=["dev", "prod", "local"])
def stack(request: pytest.FixtureRequest) -> Run:
    """Each of the shipped stacks in turn."""
    return request.getfixturevalue(request.param)
