"""The stream and the bus of a world in memory. The publisher runs only when a test lets it."""

import json

from tests.inprocess.functions import EVENTS_DLQ, ORDERS, PUBLISHER
from tests.inprocess.sqs import Queue
from tests.inprocess.world import DAY
from tests.kit.event_contract import checked


class Bus:
    def __init__(self, world):
        self.world = world
        self.events = []
        self.refuses = set()  # ids of events, each refused once
        self.position = 0
        world.clients["events"] = self
        world.sqs.queues[EVENTS_DLQ] = Queue(14 * DAY)

    def put_events(self, *, Entries):  # noqa: N803 - boto3's name
        assert 1 <= len(Entries) <= 10
        return self.world.outside("put_events", lambda: {"Entries": [self._put(entry) for entry in Entries]})

    def _put(self, entry):
        detail = json.loads(entry["Detail"])
        if detail["eventoId"] in self.refuses:
            self.refuses.remove(detail["eventoId"])
            return {"ErrorCode": "InternalFailure"}
        self.events.append(checked({"source": entry["Source"], "detail-type": entry["DetailType"], "detail": detail}))
        return {"EventId": str(len(self.events))}

    def drain(self, *, batch=100, failures=0):
        """Lambda reads the stream to its end, and repeats a batch that failed."""
        while keys := self._stream()[self.position : self.position + batch]:
            event = {"Records": [{"dynamodb": {"Keys": {"pedidoId": key}}} for key in keys]}
            process = self.world.invoke(PUBLISHER, "events", event, lambda _: None)
            process.start()
            if process.outcome.value is None:
                failures -= 1
                assert failures >= 0, process.outcome
            else:
                self.position += len(keys)
        return self.events

    def kinds(self):
        return [event["detail-type"] for event in self.drain()]

    def _stream(self):
        return [item["pedidoId"] for table, item in self.world.dynamo.written if table == ORDERS]
