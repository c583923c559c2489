"""A step or a compensation that waits out an outage."""

from dataclasses import replace

import pytest

from sagaproof import Compensation, Outage, SagaError, Step, compile_saga, effects_of, prove
from sagaproof.testing import run_saga
from tests.sagaproof.samples import BusyError, trip


class AirlineDownError(Exception): ...


HOUR = Outage(AirlineDownError, 3600)


def booking(outage):
    return trip(Step("Book", Compensation("Cancel", outage=outage), outage=outage))


def test_a_step_goes_on_after_an_outage_that_would_have_undone_it():
    faults = {"Book": [AirlineDownError] * 30}
    assert run_saga(booking(HOUR), faults=faults).holds == ["Book"]
    assert run_saga(booking(None), faults=faults).status == "UNDONE"


def test_an_outage_without_end_is_undone_and_then_goes_to_a_person():
    run = run_saga(booking(HOUR), faults={"Book": AirlineDownError, "Cancel": AirlineDownError})
    assert run.status == "NEEDS_PERSON"
    assert run.seconds > 2 * HOUR.seconds


def test_the_model_checker_follows_the_error_of_an_outage():
    saga = booking(HOUR)
    definition = compile_saga(saga)
    prove(definition, effects_of(saga))
    shortcut = {"ErrorEquals": ["AirlineDownError"], "ResultPath": None, "Next": "RecordUndone"}
    definition["States"]["Book"]["Catch"].insert(0, shortcut)
    with pytest.raises(SagaError, match="AirlineDownError"):
        prove(definition, effects_of(saga))


@pytest.mark.parametrize("state", ["Book", "Cancel"])
def test_the_model_checker_finds_that_the_retrier_was_taken_out(state):
    saga = booking(HOUR)
    definition = compile_saga(saga)
    del definition["States"][state]["Retry"][0]
    with pytest.raises(SagaError, match=f"{state} retries AirlineDownError"):
        prove(definition, effects_of(saga))


@pytest.mark.parametrize("wrong", [{"seconds": 0}, {"first_wait": 0}, {"longest_wait": 1}, {"error": BusyError}])
def test_an_outage_that_cannot_work_is_refused(wrong):
    with pytest.raises(SagaError):
        compile_saga(booking(replace(HOUR, **wrong)))
