"""``make bench``: measures, and writes the tables into docs/performance.md. Nothing here passes or fails."""

from __future__ import annotations

import os
import platform
import subprocess
import sys
import time
from contextlib import redirect_stdout
from pathlib import Path
from typing import Final

from infra import ROOT
from tests.bench import outage
from tests.bench.audit import measure_audit
from tests.bench.cold import BARE, measure_cold
from tests.bench.definitions import measure_definitions
from tests.bench.panel import measure_panel
from tests.bench.post import measure_post
from tests.bench.stock_files import measure_stock_files
from tests.kit.tables import table, write

CESTA: Final = str(Path(sys.executable).with_name("cesta"))
WAITS: Final = {
    "`cesta --help`": [CESTA, "--help"],
}


def main() -> None:
    """Measure everything, or with ``times`` only the section "Time". Let nothing else run meanwhile.

    ``outage`` runs the outages instead. They take virtual time, and fail if a target is missed.
    """
    if sys.argv[1:] == ["outage"]:
        outage.main(["--write"])
    write(ROOT / "docs" / "performance.md", {"times": _times()})
    if sys.argv[1:] == ["times"]:
        return
    write(ROOT / "docs" / "performance.md", {"panel": measure_panel(), "audit": measure_audit()})
    write(ROOT / "docs" / "performance.md", {"definitions": measure_definitions()})
    write(ROOT / "docs" / "performance.md", {"stock-files": measure_stock_files()})


def _times() -> str:
    before = _load()
    # The API writes its log to standard output, which takes time, as it does on Lambda.
    with Path(os.devnull).open("w") as nowhere, redirect_stdout(nowhere):
        ours, bare, tuned = measure_post()
    cold = measure_cold()
    calls = [
        ("`POST /pedidos`, processor", f"{ours:.2f} ms", ""),
        ("its two SDK calls alone", f"{bare:.2f} ms", f"{ours / bare:.2f}"),
        ("the same with our clients' fixed User-Agent", f"{tuned:.2f} ms", f"{ours / tuned:.2f}"),
        *((name, f"{_seconds(words):.1f} s", "") for name, words in WAITS.items()),
    ]
    starts = [
        (
            name,
            f"{one.cpu_ms:.0f} ms",
            f"{one.cpu_ms / cold[BARE].cpu_ms:.2f}",
            f"{one.resident_mb:.0f} MB",
            len(one.clients),
        )
        for name, one in cold.items()
    ]
    return (
        f"{table(['', 'takes', 'POST takes, times that'], calls)}\n\n"
        f"{table(['cold start', 'processor', 'times `boto3`', 'memory', 'clients'], starts)}\n\n"
        f"Medians, measured by turns {time.strftime('%Y-%m-%d')} on {os.cpu_count()} cores (load a core: {before:.1f} "
        f"before, {_load():.1f} after). Python {platform.python_version()}, and {cold[BARE].python} for cold starts."
    )


def _load() -> float:
    return os.getloadavg()[0] / (os.cpu_count() or 1)


def _seconds(words: list[str]) -> float:
    started = time.perf_counter()
    subprocess.run(words, cwd=ROOT, stdout=subprocess.DEVNULL, check=True)
    return time.perf_counter() - started


if __name__ == "__main__":
    main()
