"""The changes that fix a loss, in words. They are tried on a copy, which is checked and walked again."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import TYPE_CHECKING, Final, NamedTuple

from sagaproof.checks import check
from sagaproof.checks.machine import Machine, machines
from sagaproof.prover.deaths import TIME_IS_UP
from sagaproof.prover.effects import CompensationEffect, Late, NoticeEffect, StepEffect
from sagaproof.prover.nesting import ahead, nest
from sagaproof.prover.world import Fault

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from sagaproof.asl import Definition, State
    from sagaproof.prover.effects import Effects, StateEffect
    from sagaproof.prover.exploration import Exploration
    from sagaproof.prover.story import Counterexample

_TEAM: Final = "a message to your team, who then undo it by hand"
_UNREACHABLE: Final = ("SG102", "SG105")
_BUDGET: Final = 20_000
"""States of the world that all trials for one definition may walk."""
_CHECKING: Final = 10
"""Checking one state of the definition takes about as long as walking so many."""


class _Saga(NamedTuple):
    definition: Definition
    effects: Effects


class _Change(NamedTuple):
    state: str
    way: str  # as in a story's edge, without its target
    before: str  # where it led
    target: str
    keeps_input: bool = False
    undoes: str = ""  # the effect, if the target is a new compensation

    @property
    def then(self) -> str:
        """Where a new state goes on; empty for a new Fail state."""
        return self.before if self.before != self.state else ""

    def words(self) -> str:
        target = f"{_TEAM}, and from there to {self.then or 'a Fail state'}" if self.target == _TEAM else self.target
        if self.way in ("rule", "Default", "Next"):
            return f"go to {target}" if self.target == _TEAM else f"go to {target} instead of {self.before}"
        errors = self.way.removeprefix("Catch [")[:-1] if self.before else "States.ALL"
        return f"catch {errors}{' with ResultPath null' if self.keeps_input else ''} and go to {target}"


class Mender:
    """Finds fixes for the losses in ``found``; ``walk`` explores a changed definition."""

    def __init__(
        self,
        definition: Definition,
        effects: Effects,
        found: Exploration,
        walk: Callable[[Definition, Effects], Exploration],
    ) -> None:
        self.saga = _Saga(definition, effects)
        self.walk = walk
        self.mistakes = _mistakes(definition)
        self.losses = {example.found.subject for example in found.counterexamples}
        self.budget = _BUDGET

    def mend(self, loss: Counterexample) -> str:
        """Changes after which ``loss`` is gone, with no new loss or mistake; empty if none were found."""
        saga, example = self.saga, loss
        made: list[_Change] = []
        while (step := self._try(saga, example, made)) is not None:
            change, saga, left = step
            made.append(change)
            # A loop hides the losses of the ends that it never reaches.
            remaining = [each for each in left if each.found.subject not in self.losses - {loss.found.subject}]
            if not remaining:
                unused = {state for _, state in _mistakes(saga.definition) - self.mistakes}
                return ". ".join(_in_words(made, sorted(unused)))
            example = remaining[0]
        return ""

    def _try(
        self, saga: _Saga, example: Counterexample, made: list[_Change]
    ) -> tuple[_Change, _Saga, tuple[Counterexample, ...]] | None:
        for plain in _candidates(saga, example):
            # What the fix itself added or turned is not turned again.
            known = plain.state in nest(self.saga.definition).states
            if not known or any((each.state, each.target) == (plain.state, plain.before) for each in made):
                continue
            for change in (plain, plain._replace(keeps_input=True)):
                if self.budget <= 0 or change in made:
                    break
                changed = _changed(saga, change)
                self.budget -= _CHECKING * len(saga.definition["States"])
                if all(self._spare(*mistake) for mistake in _mistakes(changed.definition) - self.mistakes):
                    found = self.walk(*changed)
                    self.budget -= found.states
                    return change, changed, found.counterexamples
        return None

    def _spare(self, code: str, state: str) -> bool:
        """Whether the mistake is only that a useless handler of errors is left over."""
        handles = state in Machine(self.saga.definition).after_failure
        return code in _UNREACHABLE and handles and state not in self.saga.effects.states


def _mistakes(definition: Definition) -> set[tuple[str, str]]:
    return {(item.code, item.state) for item in check(definition) if item.severity == "error"}


def _in_words(changes: list[_Change], unused: list[str]) -> Iterator[str]:
    states: dict[str, list[str]] = {}
    for change in changes:
        if change.undoes:
            then = change.then or "a Fail state"
            yield f"Add a state that undoes it, {change.target}, and goes on to {then}; if it fails, tell your team"
        if change.way == TIME_IS_UP:
            yield f"Delete {TIME_IS_UP}, and give each task its own"
        else:
            states.setdefault(change.words(), []).append(change.state)
    yield from (f"Let {_listed(names)} {what}" for what, names in states.items())
    if unused:
        yield f"Move or delete {_listed(unused)}, to which nothing leads then"


def _listed(names: list[str]) -> str:
    return " and ".join(filter(None, (", ".join(names[:-1]), names[-1])))


def _candidates(saga: _Saga, example: Counterexample) -> Iterator[_Change]:
    """Where the wrong turn might lead instead, the best first."""
    nesting, effects, subject = nest(saga.definition), saga.effects, example.found.subject
    state = max((name for name in nesting.states if example.edge.startswith(f"{name}, ")), key=len, default="")
    way, _, before = example.edge.removeprefix(f"{state}, ").partition(" → ")
    if way == TIME_IS_UP:
        yield _Change(state, way, "", "")
    if not before and way != "no Catch":
        return
    undoers = {name: what.every for name, what in effects.states.items() if isinstance(what, CompensationEffect)}
    undoes = not undoers.keys().isdisjoint((state, *nesting.inside(state)))
    held = [effect for effect in effects.steps() if effect in example.world]
    if example.found.fault is not Fault.ENDLESS and not (undoes and "Catch" in way):
        if subject in held and not any(subject in undone for undone in undoers.values()):
            steps = (
                name for name, what in effects.states.items() if isinstance(what, StepEffect) and what.effect == subject
            )
            yield _Change(state, way, before, f"Undo{next(steps)}", undoes=subject)
        # Undoing begins with what was done last.
        for effect in [subject] if undoes else held[::-1]:
            for undoer in (name for name in undoers if effect in undoers[name] and name not in effects.unsettled):
                for target in (undoer, *nesting.around(undoer)):
                    beside = nesting.outer.get(target) == nesting.outer.get(state)
                    if beside and target != before and state not in ahead(nesting, target):
                        yield _Change(state, way, before, target)
    if way != "Next" or undoes:
        yield _Change(state, way, before, _TEAM)


def _changed(saga: _Saga, change: _Change) -> _Saga:
    # Through text, because YAML's aliases let states share one Catch.
    definition: Definition = json.loads(json.dumps(saga.definition, default=str))
    if change.way == TIME_IS_UP:
        definition.pop("TimeoutSeconds", None)
        return _Saga(definition, saga.effects)
    states = next((each.states for each in machines(Machine(definition)) if change.state in each.states), None)
    if states is None:
        return saga
    state, said = states[change.state], dict(saga.effects.states)
    target = change.target if change.target in states else _add(states, said, change, len(nest(definition).states))
    turn = {"Next": target, **({"ResultPath": None} if change.keeps_input else {})}
    if not change.before:
        state["Catch"] = [*state.get("Catch", ()), {"ErrorEquals": ["States.ALL"], **turn}]
    elif change.way.startswith("Catch"):
        for catcher in state["Catch"]:
            if change.way == f"Catch [{', '.join(catcher['ErrorEquals'])}]":
                catcher.update(turn)
    else:
        for way in (state, *state.get("Choices", ())):
            way.update({key: target for key in ("Next", "Default") if way.get(key) == change.before})
    return _Saga(definition, replace(saga.effects, states=said))


def _add(states: dict[str, State], said: dict[str, StateEffect], change: _Change, number: int) -> str:
    """Add the states that ``change`` asks for; the answer is the first."""
    undo, tell, end = change.target, f"Tell {number}", f"End {number}"
    task = {"Type": "Task", "Resource": "${Function}"}
    then = change.then or end
    states[tell], said[tell] = {**task, "Next": then}, NoticeEffect()
    if then == end:
        states[end] = {"Type": "Fail"}
    if change.target == _TEAM:
        return tell
    states[undo] = {**task, "Next": then, "Catch": [{"ErrorEquals": ["States.ALL"], "Next": tell}]}
    said[undo] = CompensationEffect(change.undoes, late=Late.REFUSED)
    return undo
