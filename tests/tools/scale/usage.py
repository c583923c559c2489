"""What one order uses, counted while the real handlers and the real state machine run in memory."""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final

from handlers.order.status import StepName
from infra.components.functions import memory_mb
from infra.names import step_base
from sagaproof.cost import START_AND_END
from tests.inprocess.cancelling import report
from tests.inprocess.functions import FUNCTIONS, ORDERS, RESERVATIONS, STOCK_TABLE, installed
from tests.inprocess.process import GATEWAY
from tests.inprocess.world import HOUR, INDEXES, Order, World

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from tests.inprocess.stepfunctions import Execution

CPU_MS: Final = 43.3
"""Processor time of all functions together, for one confirmed order: measured in December 2026 on an AMD EPYC."""
_CALLS: Final = 19
"""What those functions called. Each call is given the same share of that time."""
_STEPS: Final = frozenset(StepName)
PROCESSOR_MB: Final = 1769
"""Lambda gives a function one whole processor at this memory, and a share of it with less."""
AWS_CALL_MS: Final = 8
GATEWAY_CALL_MS: Final = 400
"""Both assumed: only AWS and your gateway can tell."""
EXPRESS_STATE_MS: Final = 50
"""What Step Functions adds to each task of an Express run; assumed."""


@dataclass(frozen=True)
class Usage:
    """What one order uses."""

    transitions: int
    """State transitions, with retries, Start and End."""
    invocations: int
    """Lambda calls."""
    calls: int
    """Calls of the functions to AWS."""
    gateway_calls: int
    writes: int
    """DynamoDB write units, indexes included."""
    reads: int
    function_seconds: float = field(default=0, compare=False)
    """How long Lambda functions run for the order."""
    gigabyte_seconds: float = field(default=0, compare=False)
    logged_states: int = field(default=0, compare=False)
    """Every state of the Standard machine, and those of Express that fail."""
    express_seconds: float = field(default=0, compare=False)
    """How long its Express run lasts; 0 without one."""


def usage_of(order: Order, *, express: bool = False, reports: Sequence[str] = ()) -> Usage:
    """Run the order to its end, let the warehouse make these reports, and count."""
    with installed() as here:
        world = here.world = World(express=express)
        world.post(order)
        world.settle(world.now + HOUR)
        for state in reports:
            assert report(world, state)[0] == 200
    # A worker reads the gateway's credential once in its life, not for each order.
    by_functions = [call for call in world.calls if call.function in FUNCTIONS and call.name != "get_parameter"]
    gateway_calls = sum(call.name.startswith(GATEWAY) for call in by_functions)
    spent = [_spent(call.function, call.name, CPU_MS / _CALLS) for call in by_functions]
    standard, runs = _events(world.machines.executions.values()), _events(world.machines.express)
    in_steps = sum(seconds for (seconds, _), call in zip(spent, by_functions, strict=True) if call.function in _STEPS)
    return Usage(
        # Each state on these ways is a task, so each attempt is one transition.
        transitions=START_AND_END * len(world.machines.executions) + standard["TaskScheduled"],
        invocations=len({(call.function, call.invocation) for call in by_functions}),
        calls=len(by_functions) - gateway_calls,
        gateway_calls=gateway_calls,
        writes=_write_units(world),
        reads=sum(call.name == "get_item" for call in by_functions),
        function_seconds=sum(seconds for seconds, _ in spent),
        gigabyte_seconds=sum(seconds * mb / 1024 for seconds, mb in spent),
        logged_states=standard["TaskScheduled"] + runs["TaskFailed"],
        # After a hand-over that is too much: it counts the Standard machine's steps too.
        express_seconds=in_steps + runs["TaskScheduled"] * EXPRESS_STATE_MS / 1000 if runs else 0,
    )


def _events(executions: Iterable[Execution]) -> Counter[str]:
    return Counter(kind for execution in executions for _, kind, _ in execution.history)


def _spent(function: str, call: str, cpu_ms: float) -> tuple[float, int]:
    """The seconds that a call takes of its function, and that function's memory."""
    mb = memory_mb(step_base(StepName(function)) if function in _STEPS else function.removeprefix("cesta-"))
    return ((GATEWAY_CALL_MS if call.startswith(GATEWAY) else AWS_CALL_MS) + cpu_ms * PROCESSOR_MB / mb) / 1000, mb


def _write_units(world: World) -> int:
    units = 0
    rows: dict[str, Any] = {ORDERS: {}, STOCK_TABLE: {}, RESERVATIONS: {}}
    for table, item in world.dynamo.written:
        units += math.ceil(size_of(item) / 1024)
        # A changed index entry is taken out and put in again, each for a unit.
        for hash_key, sort_key in INDEXES.values():
            old, new = (
                {it[hash_key]["S"], it[sort_key]["S"]} if {hash_key, sort_key} <= it.keys() else None
                for it in (rows[table], item)
            )
            units += 0 if old == new else (old is not None) + (new is not None)
        rows[table] = item
    return units


def size_of(item: Mapping[str, Any]) -> int:
    """Bytes of an item as DynamoDB counts them, given in its typed form."""
    return sum(len(name) + _value_size(value) for name, value in item.items())


def _value_size(value: Mapping[str, Any]) -> int:
    [(kind, held)] = value.items()
    match kind:
        case "M":
            return 3 + size_of(held) + len(held)
        case "L":
            return 3 + sum(_value_size(value) + 1 for value in held)
        case "N":
            return (len(held) + 1) // 2 + 1
        case "BOOL":
            return 1
        case _:
            return len(held.encode())
