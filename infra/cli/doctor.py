"""``cesta doctor``: will this stack sell?"""

from __future__ import annotations

import re
import signal
from contextlib import closing, suppress

import click

from infra.cli.command import JSON, STACK, Command, Found, change, find_stack, progress


def _valid_token(_context: click.Context, _option: click.Parameter, value: str | None) -> str | None:
    token = (value or "").strip().removeprefix("Bearer ")
    if token and not re.fullmatch(r"[\w=-]+\.[\w=-]+\.[\w=-]+", token, re.ASCII):
        raise click.BadParameter("an ID token is a JWT: three parts with dots between them")
    return token or None


@click.command(cls=Command)
@STACK
@click.option(
    "--order", is_flag=True, help="also send test orders (sold, declined, 3-D Secure, Pix); never with a live key"
)
@click.option(
    "--id-token",
    envvar="CESTA_ID_TOKEN",
    show_envvar=True,
    callback=_valid_token,
    help="a user's ID token, for --order with Cognito",
)
@click.option("--pix-token", help="a new Pix token of the gateway's test mode (pm_...), for --order with cesta:pix")
@JSON
def doctor(stack_name: str, order: bool, id_token: str | None, pix_token: str | None) -> Found:
    """Check a stack's account, quotas, policies, alarms and gateway keys, and say what to fix."""
    from infra.ops.doctor.checks import is_complete, is_good, run_checks
    from infra.ops.doctor.findings import Finding, Target, summary
    from infra.settings import stack_file

    config = None
    with suppress(FileNotFoundError, KeyError):
        config = stack_file(stack_name)
    target = Target(change(stack_name) if order else find_stack(stack_name), config)
    findings: list[Finding] = []
    # A cancelled pipeline job deletes the test product, as Ctrl-C does.
    before = signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        with closing(run_checks(target, order=order, id_token=id_token, pix_token=pix_token)) as checks:
            for finding in checks:
                findings.append(finding)
                progress(finding.text())
    finally:
        signal.signal(signal.SIGTERM, before)
    good, complete = is_good(findings), is_complete(findings)
    view = {"stack": stack_name, "good": good, "complete": complete, "checks": findings}
    return Found(view, lambda: summary(findings), good=good)
