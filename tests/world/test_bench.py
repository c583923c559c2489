"""The measurements still run. What they measure is for people to judge."""

from __future__ import annotations

from tests.bench.post import measure_post


def test_a_post_is_measured_beside_its_two_calls() -> None:
    ours, bare, tuned = measure_post(calls=3)
    assert min(ours, bare, tuned) > 0
