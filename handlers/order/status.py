"""The order's statuses, and which one may follow which.

Every write of a status takes its condition from here: in the handlers, in the API and in the state machine. So a late
or repeated write can never move an order backwards.
"""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING

from handlers.order import row

if TYPE_CHECKING:
    from collections.abc import Mapping


class Status(StrEnum):
    """An order's status, as stored in ``cesta-pedidos``."""

    RECEBIDO = "RECEBIDO"
    CONFIRMADO = "CONFIRMADO"
    COMPENSANDO = "COMPENSANDO"
    FALHOU_SEM_RESERVA = "FALHOU_SEM_RESERVA"
    FALHOU_COMPENSADO = "FALHOU_COMPENSADO"
    REQUER_INTERVENCAO_HUMANA = "REQUER_INTERVENCAO_HUMANA"
    RESOLVIDO_MANUALMENTE = "RESOLVIDO_MANUALMENTE"


class StepName(StrEnum):
    """The steps, by the names of their states in the state machine."""

    RESERVE_STOCK = "ReservarEstoque"
    CHARGE_PAYMENT = "CobrarPagamento"
    CONFIRM_ORDER = "ConfirmarPedido"
    CAPTURE_PAYMENT = "CapturarPagamento"
    SETTLE_RESERVATION = "EfetivarReserva"
    REFUND_PAYMENT = "EstornarPagamento"
    RELEASE_STOCK = "LiberarEstoque"
    RETURN_STOCK = "DevolverEstoque"
    RETURN_PAYMENT = "DevolverPagamento"
    CONCLUDE_CANCELLATION = "ConcluirCancelamento"


PAYMENT_SECRETS = tuple(map(str, row.SECRETS))
"""Every write that leaves RECEBIDO removes these attributes."""

AWAIT_PAYMENT = "AguardarPagamento"
"""The state in which an order waits for its customer."""

FINAL = frozenset(
    {Status.CONFIRMADO, Status.FALHOU_SEM_RESERVA, Status.FALHOU_COMPENSADO, Status.RESOLVIDO_MANUALMENTE}
)
"""The saga never changes these by itself."""

ENDED_WITHOUT_A_SALE = frozenset({Status.FALHOU_SEM_RESERVA, Status.FALHOU_COMPENSADO})
"""The customer may order again without buying twice. An order that a person closed may have been sold by hand."""

TRANSITIONS: Mapping[Status, frozenset[Status]] = {
    Status.RECEBIDO: frozenset(
        {
            Status.CONFIRMADO,
            Status.FALHOU_SEM_RESERVA,
            Status.FALHOU_COMPENSADO,
            Status.COMPENSANDO,
            Status.REQUER_INTERVENCAO_HUMANA,
        }
    ),
    Status.COMPENSANDO: frozenset({Status.FALHOU_COMPENSADO, Status.REQUER_INTERVENCAO_HUMANA}),
    Status.REQUER_INTERVENCAO_HUMANA: frozenset({Status.COMPENSANDO, Status.RESOLVIDO_MANUALMENTE}),
    Status.CONFIRMADO: frozenset(),
    Status.FALHOU_SEM_RESERVA: frozenset(),
    Status.FALHOU_COMPENSADO: frozenset(),
    Status.RESOLVIDO_MANUALMENTE: frozenset(),
}
"""What the saga may write over each status."""

RECONCILER_TRANSITIONS: Mapping[Status, frozenset[Status]] = {
    Status.FALHOU_SEM_RESERVA: frozenset({Status.REQUER_INTERVENCAO_HUMANA}),
    Status.FALHOU_COMPENSADO: frozenset({Status.REQUER_INTERVENCAO_HUMANA}),
}
"""What only the reconciler may write: money may turn up for an order that is already closed."""


def allowed_from(target: Status) -> tuple[Status, ...]:
    """The statuses over which the saga may write ``target``.

    ``target`` is one of them: a retry after a lost answer is a success, not a conflict.
    """
    return tuple(status for status in Status if status is target or target in TRANSITIONS[status])


class CustomerStage(StrEnum):
    """How far an order is for its customer (``etapa`` in the API)."""

    RECEBIDO = "recebido"
    CHARGING = "cobrando"
    AWAITING_PAYMENT = "aguardando_pagamento"
    CONFIRMING = "confirmando"
    CONFIRMADO = "confirmado"
    UNDOING = "desfazendo"
    CANCELLED = "cancelado"
    UNDER_REVIEW = "em_analise"


_STAGE_BY_STATUS: Mapping[Status, CustomerStage] = {
    Status.CONFIRMADO: CustomerStage.CONFIRMADO,
    Status.COMPENSANDO: CustomerStage.UNDOING,
    Status.FALHOU_SEM_RESERVA: CustomerStage.CANCELLED,
    Status.FALHOU_COMPENSADO: CustomerStage.CANCELLED,
    Status.REQUER_INTERVENCAO_HUMANA: CustomerStage.UNDER_REVIEW,
    Status.RESOLVIDO_MANUALMENTE: CustomerStage.CANCELLED,
}


def customer_stage(status: Status, charge: str | None, *, awaits_customer: bool = False) -> CustomerStage:
    """The customer's stage, from the order's status and the state of its charge."""
    if status is not Status.RECEBIDO:
        return _STAGE_BY_STATUS[status]
    if charge is None:
        return CustomerStage.RECEBIDO
    if charge == "APROVADA":
        return CustomerStage.CONFIRMING
    if awaits_customer and charge == "INICIADA":
        return CustomerStage.AWAITING_PAYMENT
    return CustomerStage.UNDOING if charge in ("RECUSADA", "CANCELADA") else CustomerStage.CHARGING
