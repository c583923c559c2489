"""Each card token of the simulated gateway ends its order as docs/architecture.md says, with production's times."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

import pytest

from infra import ROOT
from infra.local.gateway.tokens import TOKENS
from tests.exhaustive.crash.scenarios import Scenario, run
from tests.inprocess.functions import HUMAN
from tests.inprocess.world import Order

if TYPE_CHECKING:
    from tests.inprocess.functions import Installed


_PAGE: Final = (ROOT / "docs" / "architecture.md").read_text(encoding="utf-8")
_SECTION: Final = _PAGE.partition("### Card tokens")[2].partition("\n### ")[0]
_ALWAYS, _ONLY_UNDONE = _SECTION.split("These make trouble only when the order must be undone")
_ENDS: Final = {
    "as N allows": "FALHOU_COMPENSADO",
    "a person decides": "REQUER_INTERVENCAO_HUMANA",
    "undone at first, then a person decides": "REQUER_INTERVENCAO_HUMANA",
}


def _documented(text: str, faults: dict[str, str]) -> list[tuple[Order, str]]:
    rows = re.findall(r"^\| (`tok.*?) \|.*\| (.*?) \|$", text, re.MULTILINE)
    return [
        (Order(card_token=token.replace("-N", "-2"), faults=faults), end)
        for names, end in rows
        for token in re.findall(r"`((?:tok-|pm_)[\w-]+)`", names)
    ]


CASES: Final = [*_documented(_ALWAYS, {}), *_documented(_ONLY_UNDONE, {"ConfirmarPedido": "antes"})]


@pytest.mark.parametrize(
    ("order", "end"), CASES, ids=lambda value: value.card_token if hasattr(value, "faults") else ""
)
def test_the_order_ends_as_the_page_says(here: Installed, order: Order, end: str) -> None:
    expected = _ENDS.get(end) or end.split("`")[1]
    ran = run(here, Scenario(order.card_token, expected, order))
    assert not ran.wrongs(expected), ran.told(end)
    assert ("person" in end) == bool(ran.world.sqs.queues[HUMAN].messages)


def test_the_page_has_every_token_of_ours() -> None:
    assert {order.card_token for order, _ in CASES} >= {token for token in TOKENS if token.startswith("tok-")}
