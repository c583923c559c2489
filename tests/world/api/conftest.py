"""A fresh world per test."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any, TextIO, cast

import pytest

from handlers.common import environment
from tests.inprocess.functions import installed
from tests.inprocess.scene import Scene
from tests.world.api.world import World

if TYPE_CHECKING:
    import logging
    from collections.abc import Iterator


@pytest.fixture(scope="module")
def _functions() -> Iterator[None]:
    with installed(quiet=False):
        yield


@pytest.fixture
def world(_functions: None, monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    monkeypatch.setenv(environment.FAULT_INJECTION, "false")
    monkeypatch.delenv(environment.API_URL_BASE)
    fresh = World(Scene())
    door: dict[str, Any] = cast("Any", fresh.app).routes["/pedidos"]["POST"].view_function.__wrapped__.__globals__
    handler: logging.StreamHandler[TextIO] = door["logger"].registered_handler
    before = handler.setStream(fresh.log)
    yield fresh
    handler.setStream(before or sys.stdout)


@pytest.fixture
def world_with_faults(world: World, monkeypatch: pytest.MonkeyPatch) -> World:
    monkeypatch.setenv(environment.FAULT_INJECTION, "true")
    return world
