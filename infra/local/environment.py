"""Prints the environment of the API on the running embedded stack, for a shell to take over::

    eval "$(python -m infra.local.environment)"
    cd api && chalice local

Chalice's own server then runs the app from its sources, against the stack of ``cesta local``, and reloads it on every
change.
"""

from __future__ import annotations

import shlex
import sys
from typing import TYPE_CHECKING

from handlers.common.environment import (
    ALLOWED_ORIGINS,
    API_URL_BASE,
    CREATED_QUEUE_URL,
    FAULT_INJECTION,
    ORDERS_TABLE,
    STACK,
)
from infra.local.running import running_embedded
from infra.ops.errors import OpsError

if TYPE_CHECKING:
    from mypy_boto3_lambda import LambdaClient

    from infra.ops.deployed_stack import DeployedStack

PASSED_ON = (STACK, ORDERS_TABLE, CREATED_QUEUE_URL, FAULT_INJECTION, ALLOWED_ORIGINS)
"""What the API reads. A shell takes over what we print, so nothing else on the stack may name a variable: not PATH."""

LEFT_OUT = (API_URL_BASE, "AWS_PROFILE", "AWS_SESSION_TOKEN")
"""The links of Chalice's server must lead back to it, and the user's own AWS account must not be used."""


def api_environment(target: DeployedStack) -> dict[str, str]:
    """What the API's function has on the stack, and how the SDK finds the emulator."""
    functions: LambdaClient = target.client("lambda")
    deployed = functions.get_function_configuration(FunctionName=target.names.api_function)
    variables = deployed.get("Environment", {}).get("Variables", {})
    return {name: variables[name] for name in PASSED_ON if name in variables} | target.environment


def main() -> int:
    """Print shell commands; returns the exit code, 1 where no embedded stack is up."""
    try:
        variables = api_environment(running_embedded())
    except OpsError as error:
        print(error, file=sys.stderr)  # noqa: T201 - for the person; the shell gets nothing
        return 1
    print(f"unset {' '.join(LEFT_OUT)}")  # noqa: T201 - what the shell evaluates
    for name, value in sorted(variables.items()):
        print(f"export {name}={shlex.quote(value)}")  # noqa: T201
    return 0


if __name__ == "__main__":
    sys.exit(main())
