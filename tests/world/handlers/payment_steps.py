"""The three steps that move money, and what they write in the ledger."""

from typing import Any

from handlers.order.status import Status
from tests.inprocess.scene import AMOUNT, Scene

UNDOING = Status.COMPENSANDO


def authorise(scene: Scene) -> Any:
    return scene.step("CobrarPagamento")


def capture(scene: Scene) -> Any:
    return scene.step("CapturarPagamento")


def undo(scene: Scene) -> str:
    answer = scene.step("EstornarPagamento")
    return answer["situacao"] if answer is not None else "the process died"


def ledger(scene: Scene) -> dict[str, Any]:
    return {name: next(iter(value.values())) for name, value in scene.order_row["cobranca"]["M"].items()}


def refunded(scene: Scene) -> dict[str, str]:
    return {n: entry["M"]["estado"]["S"] for n, entry in scene.order_row["estornos"]["M"].items()}


def paid(scene: Scene, card: str = "tok-debito") -> None:
    scene.paid_order(UNDOING, card=card)
    assert scene.money() == AMOUNT
