"""A team's releases in a copy of the project: commits, `cesta saga keep`, and the sample pipeline."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any, Final

import yaml

from infra import ROOT
from infra.names import LOCAL

if TYPE_CHECKING:
    from tests.release.terminal import Terminal

_RUNTIME: Final = "handlers/saga/runtime.py"
_WORK: Final = "            result = work(parsed)\n"
_MARKED: Final = """\
            if name == "EfetivarReserva" and f"unsettled-{RELEASE}-" in order_id:
                raise ValueError("a bug that only this release has")
            result = {**work(parsed), "release": RELEASE}
"""


def begin(terminal: Terminal) -> None:
    """The project in a repository. Its steps say in each answer which release they are of."""
    terminal.edit(_RUNTIME, _WORK, _MARKED)
    (terminal.project / ".venv").symlink_to(sys.prefix)
    (terminal.project / ".gitignore").write_text(".venv\n.cesta\n__pycache__\n")
    git(terminal, "init", "--initial-branch", "main")


def git(terminal: Terminal, *arguments: str) -> str:
    return terminal.run("git", "-c", "user.name=Ana", "-c", "user.email=ana@shop.example", *arguments)


def keep(terminal: Terminal, *, fails: bool = False) -> str:
    return terminal.cesta("saga", "keep", fails=fails)


def release(terminal: Terminal, name: str) -> None:
    """Commit to main, with that name as a tag and in the code."""
    with (terminal.project / _RUNTIME).open("a") as runtime:
        runtime.write(f"RELEASE = {name!r}\n")
    git(terminal, "add", "--all")
    git(terminal, "commit", "--message", name)
    git(terminal, "tag", name)
    git(terminal, "update-ref", "refs/remotes/origin/main", "HEAD")


def pipeline(terminal: Terminal, *, fails: bool = False, **inputs: str) -> str:
    """Runs the steps of docs/pipeline.yml that have a name. The others install, test and log in."""
    steps: list[dict[str, Any]] = yaml.safe_load((ROOT / "docs/pipeline.yml").read_text())["jobs"]["deploy"]["steps"]
    given = {f"${{{{ inputs.{name} }}}}": value for name, value in inputs.items()}
    named = [step for step in steps if "name" in step]
    variables = [f"{name}={given.get(value, '')}" for step in named for name, value in step["env"].items()]
    script = "".join(step["run"] for step in named)
    try:
        return terminal.run("env", f"STACK={LOCAL}", *variables, "bash", "-e", "-c", script, fails=fails)
    finally:
        git(terminal, "switch", "main")
