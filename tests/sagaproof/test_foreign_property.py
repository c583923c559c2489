"""No saga of another team is called proved that a random run sees lose something."""

from __future__ import annotations

import copy
from random import Random
from typing import Any

from hypothesis import given, settings
from hypothesis import strategies as st

from sagaproof import explore
from sagaproof.prover.draft import draft
from tests.sagaproof.flows import flow
from tests.sagaproof.foreign_run import Run

THINGS = ("Car", "Bus", "Van", "Cab", "Bed")


@st.composite
def sagas(draw: st.DrawFn) -> dict[str, Any]:
    """Steps one after the other or side by side, each undone in reverse; whatever cannot be undone is told."""
    sizes = draw(st.lists(st.integers(1, 3), min_size=1, max_size=3).filter(lambda each: sum(each) <= len(THINGS)))
    things = iter(THINGS)
    groups = [[next(things) for _ in range(size)] for size in sizes]
    order = [thing for group in groups for thing in group][::-1]
    names = [f"Group{at}" if len(group) > 1 else f"Reserve{group[0]}" for at, group in enumerate(groups)]
    lines: list[str] = []
    parallel: dict[str, Any] = {}
    for at, group in enumerate(groups):
        after = names[at + 1] if at + 1 < len(names) else "end"
        lines.append(f"{names[at]} > {after} ! Cancel{group[-1]}")
        if len(group) > 1:
            parallel[names[at]] = {"Type": "Parallel", "Branches": [flow(f"Reserve{thing} > end") for thing in group]}
    for thing, after in zip(order, [f"Cancel{thing}" for thing in order[1:]] + ["Failed"], strict=True):
        lines.append(f"Cancel{thing} > {after} ! TellSupport")
    return flow(*lines, "TellSupport > Failed", "Failed > fail", **parallel)


def loses(definition: dict[str, Any], seed: int) -> bool:
    chance = Random(seed)  # noqa: S311 - chance, not a secret
    return any(Run(definition, chance).loses() for _ in range(150))


@given(sagas(), st.integers(0, 2**32))
@settings(max_examples=40, deadline=None)
def test_a_saga_that_undoes_in_reverse_is_proved(saga: dict[str, Any], seed: int) -> None:
    assert explore(saga, draft(saga)).counterexamples == ()
    assert not loses(saga, seed)


@given(sagas(), st.data(), st.integers(0, 2**32))
@settings(max_examples=300, deadline=None)
def test_no_rewired_saga_is_proved_that_a_random_run_sees_lose_something(
    saga: dict[str, Any], data: st.DataObject, seed: int
) -> None:
    definition = copy.deepcopy(saga)
    states = definition["States"]
    for _ in range(data.draw(st.integers(1, 2))):
        state = states[data.draw(st.sampled_from(sorted(states)))]
        ways = [way for way in (state, *state.get("Catch", ())) if "Next" in way]
        if ways and data.draw(st.booleans()):
            data.draw(st.sampled_from(ways))["Next"] = data.draw(st.sampled_from(sorted(states)))
        else:
            state.pop("Catch", None)
    if explore(definition, draft(saga), first_only=True).proved:
        assert not loses(definition, seed)
