"""The program, run once per shipped stack file."""

from __future__ import annotations

import pytest

from tests.program.harness import GATEWAY, Run, run_program, shared_run


@pytest.fixture(scope="session")
def dev() -> Run:
    return shared_run("dev")


@pytest.fixture(scope="session")
def prod() -> Run:
    return shared_run("prod")


@pytest.fixture(scope="session")
def local() -> Run:
    return shared_run("local")


@pytest.fixture(scope="session")
def otherwise() -> Run:
    """A stack with the settings that the shipped ones leave alone."""
    changed = {
        "alertsEmail": "oncall@shop.example",
        "apiUrl": "https://api.shop.example/v1",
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
