"""What the tests of every page do with it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import pytest

from tests.tools.pictures.sight import NARROW, NARROWEST, WIDE, findings

if TYPE_CHECKING:
    from playwright.sync_api import Locator, Page

PATIENCE: Final = 180_000
"""Milliseconds; the machine may be busy."""


def flaws(page: Page) -> list[str]:
    """What is wrong on a desk and a phone, by day and in the dark, and for who cannot see."""
    return findings(page, NARROWEST) + findings(page, NARROW, scheme="dark") + findings(page, WIDE)


def tab_to(target: Locator) -> None:
    """Press Tab until the cursor is there."""
    for _ in range(100):
        target.page.keyboard.press("Tab")
        if target.evaluate("element => element === document.activeElement"):
            return
    pytest.fail(f"Tab does not lead to {target}")


def next_update(page: Page) -> None:
    """Wait until the page has taken over a fresh copy of itself."""
    page.evaluate(
        """patience => new Promise((done, fail) => {
            document.addEventListener('fresh', () => done(), { once: true });
            setTimeout(() => fail('the page did not update itself'), patience);
        })""",
        PATIENCE,
    )
