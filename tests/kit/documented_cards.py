"""An order for each card token of docs/architecture.md, with the end that the page gives it."""

import re
from typing import Final

from infra import ROOT
from tests.inprocess.world import Order

_PAGE: Final = (ROOT / "docs" / "architecture.md").read_text(encoding="utf-8")
_SECTION: Final = _PAGE.partition("### Card tokens")[2].partition("\n### ")[0]
_ALWAYS, _ONLY_UNDONE = _SECTION.split("These make trouble only when the order must be undone")


def _documented(text: str, faults: dict[str, str]) -> list[tuple[Order, str]]:
    rows = re.findall(r"^\| (`tok.*?) \|.*\| (.*?) \|$", text, re.MULTILINE)
    return [
        (Order(card_token=token.replace("-N", "-2"), faults=faults), end)
        for names, end in rows
        for token in re.findall(r"`((?:tok-|pm_)[\w-]+)`", names)
    ]


CASES: Final = [*_documented(_ALWAYS, {}), *_documented(_ONLY_UNDONE, {"ConfirmarPedido": "antes"})]
