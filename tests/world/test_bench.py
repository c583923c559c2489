"""The measurements still run. What they measure is for people to judge."""

from __future__ import annotations

from tests.bench.cold import BARE, UNCOMPILED, measure_cold
from tests.bench.post import measure_post
from tests.program.harness import FUNCTIONS


def test_a_post_is_measured_beside_its_two_calls() -> None:
    ours, bare, tuned = measure_post(calls=3)
    assert min(ours, bare, tuned) > 0


def test_every_cold_start_is_measured_with_the_clients_that_its_first_call_needs() -> None:
    starts = measure_cold(rounds=1)
    assert min(start.cpu_ms for start in starts.values()) > 0
    assert starts.keys() == {BARE, UNCOMPILED, *(f"`{base}`" for base in FUNCTIONS)}
    more = {
        "api": ["sqs"],
        "iniciador": ["stepfunctions"],
        "publicador": ["events"],
        **{base: ["sqs", "ssm", "stepfunctions"] for base in ("conciliador", "decisor")},
        **{base: ["ssm"] for base in FUNCTIONS if base.endswith("-pagamento") or base == "concluir-cancelamento"},
    }
    for base in FUNCTIONS:
        assert starts[f"`{base}`"].clients == ["dynamodb", *more.get(base, ())], base
