"""``python -m tests.bench.panel``: how long the panel's pages take with 10,000 orders, 1,000 of them cases."""

from __future__ import annotations

import gc
import os
import random
import statistics
import time
from typing import Final

import urllib3

from infra import ROOT
from infra.acceptance.workbench import Workbench
from infra.local.processes import choose_port
from infra.local.running import embedded
from infra.local.stack import EmbeddedStack
from infra.ops.panel.server import serve_beside
from infra.ops.phrases.words import Words
from tests.kit.crowd import crowd, put, reservation
from tests.kit.tables import table, write

_DAY: Final = {
    "confirmado": 8_000,
    "cartao-recusado": 600,
    "estornado": 200,
    "sem-estoque": 200,
    "espera-uma-pessoa": 1_000,
}
_PAGES: Final = {
    "the orders": "/",
    "a search for a product": "/?q=cafe",
    "a search that reads every order and finds none": "/?q=bicicleta",
    "a search for a number, and its order": "/?q=17",
    "an order": "/orders/{order}",
    "the cases": "/cases/",
}
_ROUNDS: Final = 5


def measure_panel() -> str:
    """The table for docs/performance.md."""
    with EmbeddedStack.start() as stack:
        bench = Workbench(embedded(stack.endpoints()))
        order_id = bench.post(bench.order("bench", bench.stock_sku("bench")))
        bench.end(order_id)
        stories, w = [story for story, times in _DAY.items() for _ in range(times)], Words()
        random.Random(1).shuffle(stories)  # noqa: S311 - no secret
        orders = crowd(stories, w.now, (w.now - w.midnight) / len(stories))
        put(bench.target, *orders)
        put(bench.target, *(reservation(row) for row in orders if "esperaDesde" in row), table="reservations")
        rows = [(name, *_times(stack, path.format(order=order_id))) for name, path in _PAGES.items()]
    cores = os.cpu_count() or 1
    return (
        f"{table(['page', 'first opening', 'slowest', 'the next viewer'], rows)}\n\n"
        f"Medians of {_ROUNDS}, measured {time.strftime('%Y-%m-%d')} on {cores} cores "
        f"(load a core: {os.getloadavg()[0] / cores:.1f})."
    )


def _times(stack: EmbeddedStack, path: str) -> list[str]:
    first: list[float] = []
    again: list[float] = []
    for _ in range(_ROUNDS):
        # A new panel with new clients: it has read nothing.
        address = serve_beside(embedded(stack.endpoints()), choose_port(None, option=""))
        urllib3.request("GET", f"{address}/health", timeout=60)  # it has started
        gc.collect()  # what the panels before it left is not this one's to clear away
        for times in (first, again):
            started = time.perf_counter()
            answer = urllib3.request("GET", address + path, timeout=60)
            times.append(time.perf_counter() - started)
            assert answer.status == 200, answer.data
            assert b"<b>10.001</b>" in answer.data, "the strip has not counted every order"
    return [f"{seconds:.2f} s" for seconds in (statistics.median(first), max(first), statistics.median(again))]


if __name__ == "__main__":
    write(ROOT / "docs" / "performance.md", {"panel": measure_panel()})
