"""A page as it is shown, and what a person would see wrong with it."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, cast

import pytest
from axe_playwright_python.sync_playwright import Axe  # pyright: ignore[reportMissingTypeStubs]

from tests.tools.pictures.browser import chromium_path, is_required

if TYPE_CHECKING:
    from playwright.sync_api import Page

__all__ = ["NARROW", "NARROWEST", "NEEDS_CHROMIUM", "WIDE", "findings"]

WIDE, NARROW, NARROWEST = 1400, 390, 360
"""A desk's window, a telephone, and the smallest one that the pages are made for."""

NEEDS_CHROMIUM: Final = pytest.mark.skipif(
    chromium_path() is None and not is_required(),
    reason="chromium is not installed (apt install chromium; CESTA_CHROMIUM=obrigatorio makes this a failure)",
)
_LOOKS: Final = (Path(__file__).parent / "looks.js").read_text()
_HEIGHT: Final = 200
"""Of the window: what is measured is laid out all the same, and little of it is painted."""


def findings(tab: Page, width: int, *, scheme: str = "light", forced: str = "none") -> list[str]:
    """What is wrong with the page on a screen of that width and those colours, and for who cannot see it."""
    tab.set_viewport_size({"width": width, "height": _HEIGHT})
    tab.emulate_media(color_scheme=scheme, forced_colors=forced)  # pyright: ignore[reportArgumentType]
    answer = cast("dict[str, Any]", Axe().run(tab).response)  # pyright: ignore[reportUnknownMemberType]
    heard = [one for one in answer["violations"] if one["impact"] in {"serious", "critical"}]
    told = [*tab.evaluate(_LOOKS), *(f"{one['id']}: {one['nodes'][0]['html']}" for one in heard)]
    return [f"{width} {scheme} {forced}: {found}" for found in told]
