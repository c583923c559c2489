"""``POST /entregas/{pedidoId}``: the warehouse reports how far it is, and hears whether it may pack."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from handlers.common.cards import has_card, has_token
from handlers.order.shipment import Shipment, ShipmentState
from handlers.warehouse.shipments import REPORTED

from .problems import (
    CardNumberError,
    FieldError,
    InvalidFieldsError,
    NotReleasedError,
    OrderNotFoundError,
    PackingSkippedError,
    ShipmentCancelledError,
)

if TYPE_CHECKING:
    from collections.abc import Mapping

    from handlers.order.basket import Lines
    from handlers.warehouse.shipments import Shipments

_TRACKING_CODE: Final = re.compile(r"[A-Za-z0-9][A-Za-z0-9 ._/-]{0,63}")
_STATES: Final = (ShipmentState.RELEASED, *REPORTED)


class Report(NamedTuple):
    """What the warehouse posted."""

    state: ShipmentState
    tracking_code: str | None


def parse_report(content: Mapping[str, object]) -> Report:
    """The report in a request's body."""
    state, code = content.get("estado"), content.get("rastreio")
    tracking_code = code if isinstance(code, str) and _TRACKING_CODE.fullmatch(code) and not has_token(code) else None
    if tracking_code is not None and has_card(tracking_code):
        raise CardNumberError(["rastreio"])
    errors: list[FieldError] = []
    if state not in tuple(REPORTED):
        errors.append(FieldError("estado", f"esperado um de {', '.join(REPORTED)}"))
    if code is not None and tracking_code is None:
        expected = "esperado um texto de 1 a 64 letras, números, espaços ou . _ / -, que não seja um token de cartão"
        errors.append(FieldError("rastreio", expected))
    if content.keys() - {"estado", "rastreio"}:
        errors.append(FieldError("corpo", "há campos desconhecidos; envie só estado e rastreio"))
    if errors:
        raise InvalidFieldsError(errors)
    return Report(ShipmentState(str(state)), tracking_code)


def record_report(order_id: str, report: Report, shipments: Shipments) -> dict[str, object]:
    """Record the report, unless the shipment is that far already. Returns the answer's body."""
    # It ends: states only go forward. The answer is read after the write, so it has the lines that are to be packed.
    lines, shipment = _released(order_id, shipments)
    while _STATES.index(shipment.state) < _STATES.index(report.state):
        if shipment.state is ShipmentState.RELEASED and report.state is not ShipmentState.PACKING:
            raise PackingSkippedError
        shipments.advance(order_id, shipment, report.state, report.tracking_code)
        lines, shipment = _released(order_id, shipments)
    # A late report may bring a missing code, but never replaces a newer one.
    may_track = shipment.state is report.state or shipment.tracking_code is None
    if report.tracking_code and report.tracking_code != shipment.tracking_code and may_track:
        shipments.track(order_id, shipment, report.tracking_code)
        lines, shipment = _released(order_id, shipments)
    return {**shipment.as_json(), "itens": [line.as_json() for line in lines]}


def _released(order_id: str, shipments: Shipments) -> tuple[Lines, Shipment]:
    order = shipments.read(order_id)
    if order is None:
        raise OrderNotFoundError
    sale = order.sale
    if sale.shipment_state is ShipmentState.CANCELLED:
        raise ShipmentCancelledError
    if sale.shipment is None or not order.may_ship:
        raise NotReleasedError
    return sale.remaining, sale.shipment
