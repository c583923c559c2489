"""A small saga that is not ours: the compiler is a library for any saga, so its tests do not lean on the order's."""

from __future__ import annotations

from hypothesis import strategies as st

from sagaproof import (
    Answer,
    Compensation,
    Context,
    DoubtWindow,
    HumanStep,
    Input,
    Resources,
    Result,
    Saga,
    StatusRecord,
    StatusTable,
    Step,
    Times,
)


class SeatTakenError(Exception):
    """A refusal."""


class TripIssuedError(Exception):
    """The refusal by which a compensation says that the pivot won."""


class BusyError(Exception):
    """A transient error."""


class MaybeHeldError(Exception):
    """An unknown outcome."""


def record(name: str, status: str) -> StatusRecord:
    return StatusRecord(name, status, {"reason": Input("error.Error")})


PERSON = HumanStep(
    wait="TripAskPerson",
    decide="TripDecide",
    message={"trip": Input("trip"), "run": Context("Execution.Id")},
    deadline=86_400,
    answers=(Answer("AGAIN", again=True), Answer("CLOSE", record("TripClosed", "CLOSED"))),
    decision_field="what",
    record=record("TripNeedsPerson", "NEEDS_PERSON"),
)


def compensable(name: str, *, guard: bool = False, doubt: bool = False) -> Step:
    window = DoubtWindow(MaybeHeldError, 100, interval=30) if doubt else None
    return Step(
        f"Book{name}",
        Compensation(f"Cancel{name}", pivot_won=TripIssuedError if guard else None, doubt=window),
        refusals=(SeatTakenError,),
        result=Result(f"booked{name}", ("code",)),
    )


def pivot(name: str = "IssueTicket") -> Step:
    return Step(name, pivot=True)


def retriable(name: str) -> Step:
    return Step(name)


DEFAULT_STEPS = (compensable("Flight"), compensable("Hotel", guard=True), pivot(), retriable("SendVoucher"))

TIMES = Times(http=5, first_wait=1, step_retries=2, compensation_retries=5)


def trip(*steps: Step, times: Times = TIMES) -> Saga:
    return Saga(
        name="Trip",
        table=StatusTable("trips", "trip"),
        steps=steps or DEFAULT_STEPS,
        input_fields=("passenger",),
        transient=(BusyError,),
        nothing_done=record("RecordNothingDone", "REFUSED"),
        compensated=record("RecordUndone", "UNDONE"),
        human=PERSON,
        times=times,
    )


def resources(saga: Saga) -> Resources:
    names = [step.name for step in saga.steps] + [compensation.name for compensation in saga.compensations()]
    arn = "arn:aws:lambda:us-east-1:111122223333:function:"
    return Resources(
        functions={name: arn + name for name in names},
        queues={"people": "https://sqs.us-east-1.amazonaws.com/111122223333/people"},
        tables={"trips": "trips"},
    )


@st.composite
def sagas(draw: st.DrawFn) -> Saga:
    """Any legal mix of one to four compensable steps, a pivot or none, and what may follow it."""
    count = draw(st.integers(1, 4))
    has_pivot = draw(st.booleans())
    doubts = draw(st.lists(st.booleans(), min_size=count, max_size=count))
    steps = [
        compensable(f"S{index}", guard=has_pivot and index == count - 1, doubt=doubts[index]) for index in range(count)
    ]
    if has_pivot:
        steps.append(pivot())
        steps += [retriable(f"R{index}") for index in range(draw(st.integers(0, 2)))]
    return trip(*steps)
