"""The real `pulumi` command on a local stack, typed in a copy of the project that a test may edit."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import pytest

from infra import ROOT
from infra.local.stack import EmbeddedStack
from tests.kit.worked_example import copy_repository
from tests.tools import tool

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

_HOST: Final = Path(__file__).parent / "bin"


@dataclass
class Terminal:
    """A terminal in the project's folder, where the lines that `cesta local` prints have been pasted."""

    project: Path
    stack: EmbeddedStack
    environment: Mapping[str, str]

    def run(self, *typed: str, fails: bool = False) -> str:
        """What the command prints. It must fail if, and only if, that is expected."""
        done = subprocess.run(
            typed, cwd=self.project, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        assert (done.returncode != 0) == fails, done.stdout
        return done.stdout

    def pulumi(self, *arguments: str, fails: bool = False) -> str:
        return self.run("pulumi", *arguments, "--stack", "local", "--non-interactive", "--color", "never", fails=fails)

    def steps(self) -> list[dict[str, Any]]:
        """What an `up` would do."""
        said = self.pulumi("preview", "--json")
        return json.loads(said[said.index("{\n") :])["steps"]

    def up(self) -> str:
        return self.pulumi("up", "--yes", "--skip-preview", "--suppress-outputs")

    def edit(self, file: str, old: str, new: str) -> None:
        """Edit a file of the project, at a place that must be there."""
        path = self.project / file
        assert len(re.findall(re.escape(old), path.read_text())) == 1, f"{file} has no single {old!r} any more"
        path.write_text(path.read_text().replace(old, new))


@pytest.fixture(scope="module")
def terminal(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Terminal]:
    """One stack for each file: each test goes on where the one before it ended."""
    command = tool("pulumi")
    project = tmp_path_factory.mktemp("project")
    copy_repository(project)
    # Its zips are its own, because tests edit the code. The packages in them are installed already.
    for packages in ROOT.glob(".cesta/build/vendor-*"):
        shutil.copytree(packages, project / packages.relative_to(ROOT))
    with EmbeddedStack.start() as stack:
        environment = {
            **os.environ,
            **stack.pulumi,
            "PATH": os.pathsep.join(
                [str(Path(sys.executable).parent), os.environ["PATH"], str(command.parent), str(_HOST)]
            ),
            "GIT_CONFIG_GLOBAL": os.devnull,
            # Compiling the SDKs anew for each command would take a third of its time.
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPYCACHEPREFIX": str(tmp_path_factory.mktemp("bytecode")),
            "PYTHONPATH": str(project),
            "PULUMI_HOME": str(tmp_path_factory.mktemp("pulumi-home")),
            "PULUMI_SKIP_CHECKPOINTS": "true",  # the state is written once, and not after each resource
            "PULUMI_SKIP_UPDATE_CHECK": "true",
        }
        yield Terminal(project, stack, environment)
