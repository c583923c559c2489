"""``python -m tests.bench.stock_files``: what reading a big stock file takes, in a process of its own."""

from __future__ import annotations

import os
import platform
from pathlib import Path
from tempfile import TemporaryDirectory

from openpyxl import Workbook

from infra import ROOT
from tests.bench.usage import usage_of_python
from tests.kit.tables import table, write

_READ = """
import pathlib, sys
from infra.ops.inventory.files import read_file
assert len(read_file(pathlib.Path(sys.argv[1]).read_bytes()).goods) == int(sys.argv[2])
"""


def measure_stock_files(products: int = 50_000) -> str:
    """A table for docs/performance.md."""
    rows = [
        ("Código", "Descrição", "Unidade", "Quantidade", "Custo", "Preço"),
        *((f"789{i:010}", f"Panela de pressão {i}", "UN", i % 900, i / 100, (i + 99) / 50) for i in range(products)),
    ]
    with TemporaryDirectory() as folder:
        files = {"CSV, cp1252": Path(folder, "goods.csv"), "xlsx": Path(folder, "goods.xlsx")}
        files["CSV, cp1252"].write_text("\n".join(";".join(map(str, row)) for row in rows).replace(".", ","), "cp1252")
        book = Workbook(write_only=True)
        sheet = book.create_sheet()
        for row in rows:
            sheet.append(row)
        book.save(files["xlsx"])
        used = {name: usage_of_python("-c", _READ, file, products) for name, file in files.items()}
    measured = [(name, f"{products:,}", f"{cpu:.1f} s", f"{peak:.0f} MiB") for name, (cpu, peak) in used.items()]
    made = f"One run on {os.cpu_count()} cores, Python {platform.python_version()}."
    return f"{table(['file', 'rows', 'processor time', 'peak memory'], measured)}\n\n{made}"


if __name__ == "__main__":
    write(ROOT / "docs" / "performance.md", {"stock-files": measure_stock_files()})
