"""One order in a world with the Express lane, moved by hand."""

from dataclasses import replace

from infra.order_saga.definition import ORDER_SAGA
from sagaproof import compile_saga
from tests.inprocess.functions import CREATED, HERE, MACHINE, RESOURCES
from tests.inprocess.promises import Watch, broken_at_rest, reservations
from tests.inprocess.world import HOUR, MINUTE, Order, World

STEPS = [str(step.name) for step in ORDER_SAGA.steps]
SOLD = ("CONFIRMADO", "EFETIVADA")
UNDONE = ("FALHOU_COMPENSADO", "LIBERADA")
_OLD_ARROW = compile_saga(replace(ORDER_SAGA, express=None), RESOURCES)


class Lane(World):
    """The order is accepted, and its message is in the queue."""

    def __init__(self, order=None, *, old_arrow=False, express=True, **more):
        super().__init__(express=express, **more)
        HERE.world = self
        if old_arrow:
            self.machines.machines = {**self.machines.machines, MACHINE: _OLD_ARROW}
        self.watch = Watch(self)
        self.post(order or Order())
        (self.message,) = (message.body for message in self.sqs.queues[CREATED].messages)

    def start(self, steps=0):
        """The starter takes the message, and Express does so many steps."""
        self.deliver(self.sqs.queues[CREATED].messages[0])
        (run,) = self.machines.express
        for _ in range(steps):
            self.advance(run)
        return run

    def double(self):
        """AWS runs it once more."""
        return self.machines.run_express("p-1", self.message)

    def again(self):
        """The message comes once more."""
        self.sqs.put(CREATED, self.message)

    @property
    def standard(self):
        return [execution for execution in self.executions_of("p-1") if execution.machine == MACHINE]

    @property
    def is_case(self):
        return "esperaDesde" in self.row("p-1")

    def rest(self):
        """Status and reservation once the faults have ended and the reconciler has looked."""
        self.settle(self.now + HOUR)
        self.fault_of, self.interleaved = lambda _: None, False
        for _ in range(2):
            self.round()
            self.settle(self.now + 20 * MINUTE)
        return self.status("p-1"), str(reservations(self)["p-1"].state)

    def broken(self):
        return self.watch.broken + broken_at_rest(self)

    def ends(self, expected):
        assert (self.rest(), self.is_case, self.broken()) == (expected, False, []), self.told()
