"""The stream, the bus and the warehouse of a world in memory. The publisher runs only when a test lets it."""

import json

from tests.inprocess.functions import API, EVENTS_DLQ, ORDERS, PUBLISHER, gateway_event
from tests.inprocess.sqs import Queue
from tests.inprocess.world import DAY
from tests.kit.event_contract import checked

WAREHOUSE = {"identity": {"userArn": "arn:aws:sts::111122223333:assumed-role/warehouse/1"}}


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
            outcome = _run(self.world, PUBLISHER, event)
            if outcome.value is None:
                failures -= 1
                assert failures >= 0, outcome
            else:
                self.position += len(keys)
        return self.events

    def kinds(self):
        return [event["detail-type"] for event in self.drain()]

    def _stream(self):
        return [item["pedidoId"] for table, item in self.world.dynamo.written if table == ORDERS]


def report(world, state, *, order="p-1", caller=WAREHOUSE, **more):
    """POST /entregas: status and body."""
    body = json.dumps({"estado": state, **more})
    event = gateway_event("POST", "/entregas/{pedidoId}", parameters={"pedidoId": order}, body=body, context=caller)
    answer = _run(world, API, event).value or {"statusCode": 502, "body": "{}"}
    return answer["statusCode"], json.loads(answer["body"])


def get(world, order="p-1"):
    event = gateway_event("GET", "/pedidos/{pedidoId}", parameters={"pedidoId": order})
    return json.loads(_run(world, API, event).value["body"])


def _run(world, function, event):
    process = world.invoke(function, "events", event, lambda _: None)
    process.start()
    return process.outcome
