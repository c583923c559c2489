"""Right and wrong requests that schemathesis makes from the published contract.

Its checks hold the API to the contract: documented statuses, headers and bodies, right data accepted, wrong data
refused.
"""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, Any, cast

import schemathesis
from schemathesis.config import SchemathesisConfig
from schemathesis.engine import Status, events, from_schema
from schemathesis.openapi.checks import RejectedPositiveData

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from schemathesis import Case, HookContext, Response
    from schemathesis.core.failures import Failure

    from tests.tools.fuzz.tally import Tally

ALL_PHASES = ("examples", "coverage", "fuzzing", "stateful")
REQUESTS_PER_EXAMPLE = 8
"""Roughly how many requests schemathesis sends for each example: two operations, right and wrong data, sequences."""


def ask(
    url: str, document: Mapping[str, Any], tally: Tally, *, cases: int, seed: int, phases: Sequence[str] = ALL_PHASES
) -> None:
    """Make at least ``cases`` requests. The same seed makes the same requests again."""
    goal = tally.cases + cases
    while (before := tally.cases) < goal:
        _round(url, document, tally, examples=-(-(goal - before) // REQUESTS_PER_EXAMPLE), seed=seed, phases=phases)
        if tally.cases == before:
            raise AssertionError("schemathesis makes no more requests")
        seed += 1
        # These two make the same requests each time.
        phases = [phase for phase in phases if phase not in ("examples", "coverage")]


def _round(
    url: str, document: Mapping[str, Any], tally: Tally, *, examples: int, seed: int, phases: Sequence[str]
) -> None:
    schema = schemathesis.openapi.from_dict(dict(document), config=_config(url, examples, seed, phases))

    def after_call(context: HookContext, case: Case[Any], response: Response) -> None:
        headers = {name: values[0] for name, values in response.headers.items()}
        tally.judge(response.status_code, headers, response.content, lambda: case.as_curl_command())

    def after_network_error(context: HookContext, case: Case[Any], request: object) -> None:
        tally.judge(0, {}, b"", lambda: case.as_curl_command())

    # Its stub has a bare Callable.
    register = cast("Any", schema.hooks).register_hook_with_name
    register(after_call, "after_call")
    register(after_network_error, "after_network_error")
    register(_counts, "filter_failure")
    for event in from_schema(schema).execute():
        _collect(event, tally)


def _config(url: str, examples: int, seed: int, phases: Sequence[str]) -> SchemathesisConfig:
    # Its stub has a bare dict.
    return cast("Any", SchemathesisConfig).from_dict(
        {
            "base-url": url,
            "seed": seed,
            # Two at once meet "AST constructor recursion depth mismatch" of CPython 3.11 (gh-106905).
            "workers": 1,
            "continue-on-failure": True,
            "request-timeout": 30,
            "generation": {
                "max-examples": examples,
                # Failures are reported as found: shrinking them takes thousands of further requests.
                "no-shrink": True,
                "database": "none",
                # The local stack has no authorizer. tests/program/test_openapi.py checks each route's on AWS.
                "with-security-parameters": False,
            },
            "phases": {phase: {"enabled": phase in phases} for phase in ALL_PHASES},
            # The embedded stack needs no credentials.
            "checks": {
                "ignored_auth": {"enabled": False},
                # Its own list leaves out 413, which a wrong and long body gets.
                "negative_data_rejection": {"expected-statuses": ["4xx"]},
            },
        }
    )


def _collect(event: events.EngineEvent, tally: Tally) -> None:
    if isinstance(event, events.NonFatalError):
        tally.complain(f"schemathesis: {event.info}")
    if isinstance(event, events.FatalError):
        raise event.exception
    if isinstance(event, events.ScenarioFinished):
        for checks in event.recorder.checks.values():
            for check in checks:
                if check.status is Status.FAILURE and check.failure_info is not None:
                    failure = check.failure_info.failure
                    tally.complain(f"{failure.title}: {failure.message}\n{check.failure_info.code_sample}")


def _counts(context: HookContext, failure: Failure, case: Case[Any], response: Response) -> bool:
    """Whether a failure counts. Refusals that the contract can only describe in words do not."""
    return not (isinstance(failure, RejectedPositiveData) and _is_refused_by_words(case, response))


def _is_refused_by_words(case: Case[Any], response: Response) -> bool:
    if response.status_code == 422:
        # By chance, a text that fits the schema may contain a card number.
        return True
    if response.status_code != 400 or not isinstance(case.body, dict):
        return False
    body = cast("dict[str, object]", case.body)
    # For a schema 2.0 is an integer. The contract says "without fraction or exponent".
    fractions = any(isinstance(value, float) and math.isfinite(value) for value in _values(body))
    if fractions or _repeats_a_sku(body):
        return True
    has_key = any(name.lower() == "idempotency-key" for name in cast("Mapping[str, str]", case.headers or {}))
    return case.path == "/pedidos" and (has_key == ("pedidoId" in body) or not _adds_up(body))


def _values(value: object) -> Iterator[object]:
    if isinstance(value, dict):
        value = [*cast("dict[str, object]", value).values()]
    if isinstance(value, list):
        for inner in cast("list[object]", value):
            yield from _values(inner)
    else:
        yield value


def _repeats_a_sku(body: dict[str, Any]) -> bool:
    lines = body.get("itens", [])
    return len({line["sku"] for line in lines}) < len(lines)


def _adds_up(order: dict[str, Any]) -> bool:
    """Whether the total is right."""
    if "itens" not in order:
        return order["valorCentavos"] % order["quantidade"] == 0
    lines = order["itens"]
    total = sum(line["quantidade"] * line["precoCentavos"] for line in lines)
    return total + order.get("freteCentavos", 0) - order.get("descontoCentavos", 0) == order["valorCentavos"]
