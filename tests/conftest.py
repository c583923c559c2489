"""What holds for all tests: how they are shared between workers (``make test``), and what no answer may have."""

from __future__ import annotations

import gc
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Final

import pytest
from hypothesis import settings
from xdist.scheduler import LoadScopeScheduling  # pyright: ignore[reportMissingTypeStubs] - has types, but not py.typed

from tests.kit import contract

if TYPE_CHECKING:
    from collections.abc import Iterator

    from xdist.remote import Producer  # pyright: ignore[reportMissingTypeStubs]

# The same examples in every run. `make fresh` tries new ones.
settings.register_profile("fixed", derandomize=True)
settings.load_profile("fixed")

_STACK: Final = PurePosixPath("tests/stack")
_SLOW: Final = ("tests/release/", "tests/stack/", "tests/exhaustive/")
"""The folders that `make test` leaves to `make test-all`, the longest first."""
_MARKS: Final = {
    "unit": ("tests/unit/", "tests/world/", "tests/gateway/", "tests/compatibility/"),
    "api": ("tests/world/api/",),
    "saga": ("tests/sagaproof/", "tests/exhaustive/"),
    "policies": ("tests/policies/",),
    "infra": ("tests/program/",),
    "e2e": ("tests/stack/", "tests/release/"),
    "slow": _SLOW,
}
"""A test gets its marks from its folder, for those who choose tests with ``-m``."""


class ByStack(LoadScopeScheduling):
    """A folder that shares a stack or an emulator is one unit of work; of all others, a file is.

    Marks of ``--dist loadgroup`` would say the same, but pytest-xdist 3.8.0 silently groups nothing under pytest 9.2
    (pytest-xdist issue 1386), and every worker then brings up every stack.
    """

    def _split_scope(self, nodeid: str) -> str:
        return unit_of(nodeid)


@pytest.hookimpl(optionalhook=True)  # ``-p no:xdist`` knows no such hook
def pytest_xdist_make_scheduler(config: pytest.Config, log: Producer) -> LoadScopeScheduling:
    """Hand the tests out by stack, whatever ``--dist`` says."""
    return ByStack(config, log)


def pytest_collection() -> None:
    """Importing makes no garbage to speak of."""
    gc.disable()


@pytest.hookimpl(tryfirst=True)  # before ``-m`` chooses
def pytest_collection_modifyitems(items):
    """Long units go first, so that no worker begins one while the others end."""
    for item in items:
        for mark, folders in _MARKS.items():
            if item.nodeid.startswith(folders):
                item.add_marker(mark)
    first = ("tests/release/test_orders_in_flight.py", *_SLOW, "")
    items.sort(key=lambda item: next(n for n, start in enumerate(first) if item.nodeid.startswith(start)))


def pytest_collection_finish() -> None:
    """What was imported lives as long as the run: it need not be looked through again and again."""
    gc.freeze()
    gc.enable()


@pytest.fixture(autouse=True)
def _every_answer_of_the_api_is_documented() -> Iterator[None]:  # pyright: ignore[reportUnusedFunction] - autouse
    yield
    assert not (found := contract.undocumented()), "\n".join(found)


def unit_of(nodeid: str) -> str:
    """What one worker gets as a whole.

    Args:
        nodeid: pytest's name of a test, from the repository's root.
    """
    file = PurePosixPath(nodeid.partition("::")[0])
    if file.parent.parent == _STACK:
        return str(file.parent)
    return str(file)
