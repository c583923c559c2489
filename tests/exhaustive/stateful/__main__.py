"""``make stateful``: many examples, each from the seed told, and where the orders ended. Fails with the story.

Another seed is another set of examples; the same seed and code are the same set.
"""

from __future__ import annotations

import sys
import time
from collections import Counter
from typing import ClassVar

import click
from hypothesis.stateful import run_state_machine_as_test
from rich.console import Console

from tests.exhaustive.stateful.play import examples as stories
from tests.exhaustive.stateful.system import System, system
from tests.inprocess.functions import installed

_BATCH = 50


class _Counted(System):
    """Counts how the orders ended, when the example began to rest."""

    ends: ClassVar[Counter[str]] = Counter()
    calls: ClassVar[int] = 0

    def teardown(self) -> None:
        super().teardown()
        _Counted.ends.update(str(self.world.status(order_id) or "never written") for order_id in self.world.orders)
        _Counted.calls += len(self.world.calls)


@click.command()
@click.option("--seed", type=int, default=1, show_default=True, help="Where the choices come from.")
@click.option("--examples", type=click.IntRange(1), default=1000, show_default=True, help="How many stories.")
@click.option("--shrink", is_flag=True, help="Shorten the story that fails: takes minutes.")
def main(seed: int, examples: int, *, shrink: bool) -> None:
    """Play with the whole system in one process and check its promises at every step."""
    console = Console(stderr=True)
    begun = time.monotonic()
    with installed() as here, console.status("") as progress:
        for done in range(0, examples, _BATCH):
            progress.update(f"{done} of {examples} stories, seed {seed + done}")
            counted = type("Counted", (_Counted, system(here, seed_of_all=seed + done)), {})
            try:
                run_state_machine_as_test(counted, settings=stories(min(_BATCH, examples - done), shrink=shrink))
            except AssertionError as broken:
                click.echo(f"{broken}\n\nrepeat with: --seed {seed + done} --examples {_BATCH}")
                sys.exit(1)
    seconds = time.monotonic() - begun
    click.echo(f"{examples} stories, {_Counted.calls} calls to the outside, {seconds:.0f} s; no promise broken")
    for status, count in _Counted.ends.most_common():
        click.echo(f"  {count:6d} {status}")


if __name__ == "__main__":
    main()
