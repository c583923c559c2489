"""The functions, in a world that each test arranges for itself."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from tests.inprocess.functions import Installed, installed
from tests.inprocess.scene import Scene

if TYPE_CHECKING:
    from collections.abc import Iterator


@pytest.fixture(scope="module")
def here() -> Iterator[Installed]:
    with installed(quiet=False) as ready:
        yield ready


@pytest.fixture
def scene(here: Installed) -> Scene:
    here.world = scene = Scene()
    return scene
