"""How a run of the program begins and ends."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

import pulumi
import pytest
import yaml

from handlers.domain import wiring
from infra.components import zips
from infra.names import Names
from tests.program.harness import GATEWAY, ROOT, program_file, run_program, stack_file

if TYPE_CHECKING:
    from pathlib import Path

    from tests.program.harness import Run


def test_log_retention_is_the_stacks(dev: Run, prod: Run) -> None:
    for run, days in ((dev, 7), (prod, 30)):
        groups = run.of("cloudwatch/logGroup:LogGroup")
        assert {group.inputs["retentionInDays"] for group in groups} == {days}


def test_a_wrong_setting_stops_the_preview_with_one_line() -> None:
    # pulumi.RunError is what the CLI prints as it is; any other exception would be a stack trace.
    with pytest.raises(pulumi.RunError, match=r"^cesta:gateways: [^\n]*$"):
        run_program("dev", {}, first_preview=True)


def test_a_zip_that_cannot_be_built_stops_the_preview_with_one_line(monkeypatch: pytest.MonkeyPatch) -> None:
    def no_network(package: zips.Package) -> Path:
        raise zips.PackagingError(package.name, "no network")

    monkeypatch.setattr(zips, "build", no_network)
    with pytest.raises(pulumi.RunError, match=r"^handlers\.zip: no network$"):
        run_program("dev", GATEWAY, real_zips=True)


def test_settings_of_other_namespaces_are_not_ours_to_refuse() -> None:
    run_program("dev", GATEWAY | {"aws:region": "us-east-1", "aws:profile": "cesta"})


@pytest.mark.parametrize("stack_name", ["dev", "prod", "local"])
def test_a_first_preview_needs_nothing_that_does_not_exist_yet(stack_name: str) -> None:
    run = run_program(stack_name, stack_file(stack_name), first_preview=True)
    assert run.names_of("sfn/stateMachine:StateMachine") == {
        Names(stack_name).order_machine,
        Names(stack_name).resumption_machine,
        Names(stack_name).machine("cancelamento"),
    }


def test_card_tokens_that_die_while_orders_wait_are_warned_about(prod: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    assert not any("card tokens" in warning for warning in prod.warnings)
    adapter = wiring.ADAPTERS["stripe"]
    short = adapter._replace(traits=replace(adapter.traits, token_seconds=60))
    monkeypatch.setitem(cast("Any", wiring.ADAPTERS), "stripe", short)
    assert any("live 60 s" in warning for warning in run_program("dev", GATEWAY).warnings)


def test_who_deploys_without_the_runtimes_python_is_told(monkeypatch: pytest.MonkeyPatch) -> None:
    for python, told in ((ROOT / "python3.13", False), (None, True)):
        monkeypatch.setattr(zips, "runtime_python", lambda python=python: python)
        assert any("no bytecode" in warning for warning in run_program("dev", GATEWAY).warnings) is told


def test_the_laptops_open_stack_never_reaches_an_aws_account(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("PULUMI_DEBUG_PROVIDERS", raising=False)
    with pytest.raises(pulumi.RunError, match="Run: cesta local"):
        run_program("local", stack_file("local"), what=program_file)


def test_the_project_file_points_at_the_program() -> None:
    project = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())
    assert project["name"] == "cesta"
    assert (ROOT / project["main"]).name == "__main__.py"


def test_a_stack_that_keeps_its_data_warns_until_it_has_a_boundary(prod: Run, dev: Run) -> None:
    (warning,) = prod.warnings
    assert "cesta:permissionsBoundary" in warning
    assert dev.warnings == []
    bounded = GATEWAY | {"cesta:permissionsBoundary": "arn:aws:iam::123456789012:policy/cesta-boundary"}
    assert run_program("prod", bounded).warnings == []
