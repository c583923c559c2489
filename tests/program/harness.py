"""What the program's tests look at: a dry run of the program (`tests.program.dry_run`), and what it should hold."""

from __future__ import annotations

import runpy
from contextlib import chdir

from handlers.order.status import StepName
from infra.components import zips
from infra.names import step_base
from tests.program.dry_run import ACCOUNT, REGION, Resource, Run, run_program, shared_run, stack_file

__all__ = [
    "ACCOUNT",
    "FUNCTIONS",
    "GATEWAY",
    "REGION",
    "ROOT",
    "STEPS",
    "Resource",
    "Run",
    "program_file",
    "queue_arn",
    "run_program",
    "shared_run",
    "stack_file",
]

ROOT = zips.ROOT
GATEWAY = {"cesta:gateways": "stripe"}
"""The least a stack must say."""
STEPS = tuple(map(step_base, StepName))
FUNCTIONS = ("api", "iniciador", "conciliador", "decisor", "publicador", *STEPS)


def queue_arn(name: str) -> str:
    """ARN of a queue in the account the monitor answers for."""
    return f"arn:aws:sqs:{REGION}:{ACCOUNT}:{name}"


def program_file() -> None:
    """What ``pulumi-language-python-exec`` does."""
    with chdir(ROOT / "infra"):
        runpy.run_path("__main__.py", run_name="__main__")
