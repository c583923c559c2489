"""A pytest plugin: outside the slow folders, a test or its fixture fails if it sleeps, listens or connects.

It sees the test's process and the threads that the test starts. It does not see child processes.
"""

from __future__ import annotations

import socket
import sys
import threading
import time
from dataclasses import dataclass, field
from functools import wraps
from typing import Final

import pytest

from tests.folders import SLOW

_NO_SLEEP: Final = "Give the code a clock that the test moves, as `Scene.sleep` is."
_NO_SOCKET: Final = "Call the code in this process, or move a test that needs a server to tests/stack."


@dataclass
class _Watch:
    others: set[threading.Thread]
    """Threads that were there before the test: pytest's own, and those of a slow test's stack."""
    refused: list[str] = field(default_factory=list)


_watches: Final[list[_Watch]] = []


def _refuse(what: str, advice: str) -> None:
    __tracebackhide__ = True
    if _watches and threading.current_thread() not in _watches[-1].others:
        _watches[-1].refused.append(message := f"A test in this folder may not {what}. {advice}")
        pytest.fail(message)


class _Sleep:
    """Not a function: like the built-in that it replaces, it must not become a method as a class's attribute."""

    _real = time.sleep

    def __call__(self, seconds: float) -> None:
        # `subprocess` polls for the end of a child that has a time-out.
        if seconds > 0 and sys._getframe(1).f_globals.get("__name__") != "subprocess":
            _refuse(f"sleep ({seconds} s)", _NO_SLEEP)
        self._real(seconds)


def _guarded(real, what: str):
    @wraps(real)
    def call(*arguments, **options):
        _refuse(what, _NO_SOCKET)
        return real(*arguments, **options)

    return call


# On import, which pytest does before any conftest: the product binds `time.sleep` in default arguments.
time.sleep = _Sleep()
socket.getaddrinfo = _guarded(socket.getaddrinfo, "look up a host")
socket.socket.listen = _guarded(socket.socket.listen, "listen on a socket")
socket.socket.connect = _guarded(socket.socket.connect, "connect to a socket")
socket.socket.connect_ex = _guarded(socket.socket.connect_ex, "connect to a socket")


def _watched(item: pytest.Item):
    if not item.nodeid.startswith("tests/") or item.nodeid.startswith(SLOW):
        return (yield)
    _watches.append(watch := _Watch(set(threading.enumerate()) - {threading.current_thread()}))
    try:
        result = yield
    finally:
        _watches.pop()
    if watch.refused:  # in another thread, or the code caught the failure
        pytest.fail(watch.refused[0], pytrace=False)
    return result


# Teardown is not watched: that of the last test also stops the stacks of the slow tests before it.
@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item):
    return (yield from _watched(item))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item):
    return (yield from _watched(item))
