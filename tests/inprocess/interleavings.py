"""Every order in which a few functions can take turns, each call to the outside being one turn.

A schedule is played from the beginning each time. One that leads to a state seen before is not followed any further,
which keeps the search as small as the number of states is.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from handlers.order.errors import CestaError
from tests.inprocess.functions import HERE
from tests.inprocess.scene import ORDER, Scene, step_event

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from tests.inprocess.process import Process

    Actor = Callable[[Scene], Process]

DEAD = "dead"


@dataclass(frozen=True)
class End:
    """A world in which everybody has ended; by name, what each returned, the error it raised, or `DEAD`."""

    scene: Scene
    results: Mapping[str, object]


def in_one_turn(act: Callable[[Scene], object]) -> Actor:
    """Something that happens at some moment."""

    def start(scene: Scene) -> Process:
        process = scene.process("", ORDER, lambda _: scene.outside("", lambda: act(scene)), 1, lambda _: None)
        process.start()
        return process

    return start


def every_order(
    begin: Callable[[Scene], object], actors: Mapping[str, str | Actor], *, mortal: Sequence[str] = ()
) -> Iterator[End]:
    """Every way in which the actors, functions by their state's name among them, can end after `begin`.

    Those in `mortal` may die at any point as well.
    """
    schedules: list[tuple[tuple[str, bool], ...]] = [()]
    seen: set[str] = set()
    while schedules:
        schedule = schedules.pop()
        HERE.world = scene = Scene()
        begin(scene)
        scene.interleaved = True
        running = {name: _start(scene, actor) for name, actor in actors.items()}
        for name, dies in schedule:
            _turn(running[name], dies=dies)
        while (state := _state(scene, running)) not in seen:
            seen.add(state)
            alive = [name for name, process in running.items() if not process.ended]
            if not alive:
                scene.interleaved = False
                yield End(scene, {name: _result(process) for name, process in running.items()})
                break
            # The first goes on here, and the others in worlds of their own.
            first, *others = [(name, False) for name in alive] + [(name, True) for name in alive if name in mortal]
            schedules += [(*schedule, other) for other in others]
            schedule = (*schedule, first)
            _turn(running[first[0]], dies=first[1])
        for process in running.values():
            if not process.ended:
                process.kill(DEAD)


def _state(scene: Scene, running: Mapping[str, Process]) -> str:
    # Somebody who ended is his result, however he came to it.
    progress = [_result(process) if process.ended else scene.heard.get(process) for process in running.values()]
    return repr((scene.tables, scene.payments(), scene.now, progress))


def _start(scene: Scene, actor: str | Actor) -> Process:
    if not isinstance(actor, str):
        return actor(scene)
    process = scene.invoke(actor, ORDER, step_event(actor), lambda _: None)
    process.start()
    return _past_credentials(process)


def _turn(process: Process, *, dies: bool) -> None:
    if dies:
        process.kill(DEAD)
    else:
        process.step()
        _past_credentials(process)


def _past_credentials(process: Process) -> Process:
    # Reading a credential changes nothing, whenever it happens.
    while process.waits_for == "get_parameter":
        process.step()
    return process


def _result(process: Process) -> object:
    outcome = process.outcome
    assert outcome.error is None or isinstance(outcome.error, CestaError), outcome.error
    return outcome.error or outcome.death or outcome.value
