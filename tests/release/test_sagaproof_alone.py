"""Other teams take the library without the shop: it must work in an environment that has nothing else of ours."""

from __future__ import annotations

import subprocess
from typing import TYPE_CHECKING

import uv

from infra import ROOT

if TYPE_CHECKING:
    from pathlib import Path


USE = """
import sys
from sagaproof import check, explore, parse, read_effects
definition = parse(open(sys.argv[1]).read())
effects = read_effects(open(sys.argv[2]).read(), definition)
print(len(check(definition)), explore(definition, effects).proved)

from sagaproof.examples.shipment import ORDER
from sagaproof.testing import Down, run_saga
print(run_saga(ORDER, faults={"TellWarehouse": Down()}).status)
"""


def test_the_library_checks_proves_and_tries_sagas_in_an_environment_of_its_own(tmp_path: Path) -> None:
    # A copy, because the installer leaves files beside the sources.
    library = tmp_path / "sagaproof"
    subprocess.run(["cp", "-r", ROOT / "sagaproof", library], check=True)
    installer, python = uv.find_uv_bin(), tmp_path / "environment" / "bin" / "python"
    subprocess.run([installer, "venv", "--quiet", tmp_path / "environment"], check=True)
    subprocess.run([installer, "pip", "install", "--quiet", "--python", python, library], check=True)
    installed = {path.name for path in (tmp_path / "environment").glob("lib/*/site-packages/sagaproof*/**/*")}
    assert installed >= {"LICENSE", "py.typed"}
    definition = '{QueryLanguage = "JSONata", StartAt = "A", States = {A = {Type = "Succeed", Output = "{% 1 %}"}}}'
    (tmp_path / "main.tf").write_text(f'module "saga" {{\n definition = jsonencode({definition})\n}}\n')
    subprocess.run([python.parent / "sagaproof", "check", "--strict", "main.tf"], cwd=tmp_path, check=True)
    samples = ROOT / "tests" / "sagaproof"
    used = [python, "-c", USE, samples / "good" / "shop.yaml", samples / "shop.effects.yaml"]
    done = subprocess.run(used, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (done.stdout, done.stderr) == ("0 True\nUNDONE\n", "")
    subprocess.run([python.parent / "sagaproof", "check", samples / "good"], cwd=tmp_path, check=True)
