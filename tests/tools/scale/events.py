"""What events add to a confirmed order in a quiet shop, where every write calls the publisher by itself."""

import json
import math
import uuid

from infra.components.functions import memory_mb
from tests.inprocess.cancelling import report
from tests.inprocess.functions import ORDERS, PUBLISHER, installed
from tests.inprocess.world import HOUR, Order, World
from tests.kit.bus import Bus
from tests.tools.scale.money import LAMBDA_CALL, LAMBDA_GB_SECOND, LAMBDA_LOG_KB, LOG_GB, READ_UNIT, WRITE_UNIT
from tests.tools.scale.usage import AWS_CALL_MS, PROCESSOR_MB, size_of

EVENT = 1.0
"""Dollars per million."""
ARCHIVE_GB = 0.10 + 0.023
"""Processing, and a month of storage."""
CPU_MS_PER_CALL = 1
ENVELOPE_BYTES = 200
"""These two are assumed."""
_ADDED = {"eventos", "publicados", "pagoEm", "entrega"}


def events_bill(card="tok-ok", *, express=False, reports=()):
    """Dollars per million orders of one line, with the ids that a Cognito user's order has."""
    order = Order(str(uuid.uuid5(uuid.NAMESPACE_OID, "order")), units={"sku-abc": 2}, card_token=card)
    with installed() as here:
        world = here.world = World(express=express)
        bus, until = Bus(world), world.now + HOUR
        world.post(order)
        world.row(order.order_id).update(cliente={"S": "0" * 64}, comprador={"S": "0" * 16})
        while world.happen(until):
            bus.drain(batch=1)
        for state in reports:
            assert report(world, state, order=order.order_id)[0] == 200
            bus.drain(batch=1)
    calls = [call for call in world.calls if call.function == PUBLISHER]
    names, invocations = [call.name for call in calls], len({call.invocation for call in calls})
    rows = [row for table, row in world.dynamo.written if table == ORDERS]
    growth = sum(_units(row) - _units({name: row[name] for name in row.keys() - _ADDED}) for row in rows)
    mb = memory_mb("publicador")
    seconds = len(calls) * (AWS_CALL_MS + CPU_MS_PER_CALL * PROCESSOR_MB / mb) / 1000
    archived_kb = sum(len(json.dumps(event)) + ENVELOPE_BYTES for event in bus.events) / 1000
    return (
        len(bus.events) * EVENT
        + archived_kb * ARCHIVE_GB
        + (names.count("update_item") + growth) * WRITE_UNIT
        + names.count("batch_get_item") * READ_UNIT
        + invocations * (LAMBDA_CALL + LAMBDA_LOG_KB * LOG_GB)
        + seconds * mb / 1024 * LAMBDA_GB_SECOND
    )


def _units(row):
    return math.ceil(size_of(row) / 1024)
