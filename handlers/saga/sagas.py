"""Every state machine of a stack. `infra.order_saga.registry` says which saga each one runs."""

from __future__ import annotations

from typing import Final, NamedTuple

from handlers.common import environment


class StateMachine(NamedTuple):
    """How a machine and its executions are found."""

    key: str  # its name is PREFIX-saga-KEY
    english: str  # its stack output is ENGLISHMachineArn
    variable: str  # gives functions its ARN
    separator: str = ""  # follows the order's id in an execution's name; without one, the name is the id


ORDER: Final = StateMachine("pedido", "order", environment.ORDER_MACHINE_ARN)
RESUMPTION: Final = StateMachine("retomada", "resumption", environment.RESUMPTION_MACHINE_ARN, "-c")
CANCELLATION: Final = StateMachine("cancelamento", "cancellation", environment.CANCELLATION_MACHINE_ARN, "-x")

MACHINES: Final = (ORDER, RESUMPTION, CANCELLATION)
"""The Standard machines, which every stack has."""

EXPRESS: Final = StateMachine("expressa", "express", environment.EXPRESS_MACHINE_ARN)
"""The order saga's steps alone, with the setting ``expressLane``. Its runs can be neither listed nor described."""
