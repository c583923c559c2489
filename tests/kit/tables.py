"""Markdown tables, and the places in a page where a command writes them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence
    from pathlib import Path


def table(head: Sequence[object], rows: Iterable[Sequence[object]]) -> str:
    """A Markdown table."""
    lines = [head, ["---"] * len(head), *rows]
    return "\n".join("| " + " | ".join(str(cell) for cell in line) + " |" for line in lines)


def write(page: Path, texts: Mapping[str, str]) -> None:
    """Put each text between ``<!-- name -->`` and ``<!-- /name -->``. A page without these marks stays as it is."""
    page.write_text(written(page.read_text(encoding="utf-8"), texts), encoding="utf-8")


def written(document: str, texts: Mapping[str, str]) -> str:
    """The same on the text of a page."""
    for name, text in texts.items():
        between = re.compile(rf"(?<=<!-- {name} -->\n).*?(?=<!-- /{name} -->)", re.DOTALL)
        document = between.sub(lambda _, text=text: f"\n{text}\n\n", document)
    return document
