"""A confirmed order with its cancellations: what is left of it, and what the shop owes its customer."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from handlers.common.table import (
    Item,
    integer,
    member,
    n,
    optional_integer,
    optional_text,
    s,
    submap,
    submaps,
    text,
)
from handlers.order.basket import Lines, OrderLine, as_attribute, lines_from
from handlers.order.cases import CaseList, SaleCause
from handlers.order.ledger import LedgerCharge, charge_from, refunds_from, returned_cents
from handlers.order.shipment import Shipment, ShipmentState, shipment_from
from handlers.order.status import Status

if TYPE_CHECKING:
    from handlers.order.gateway import Refund

SALE_ATTRIBUTES: Final = (
    *("status", "itens", "valorCentavos", "descontoCentavos", "falhas", "cobranca", "estornos", "pagoEm", "entrega"),
    *("pendenteDesde", "lista", "esperaDesde", "causa"),
    *("cancelamentos", "cancelando", "estoqueManual", "estornoManual", "devolucoes"),
)
"""What `sale_from` needs."""

_CAUSES: Final[dict[str | None, SaleCause]] = {cause.value: cause for cause in SaleCause}


class Origin(StrEnum):
    """Who cancels."""

    OWNER = "cliente"
    SHOP = "loja"  # the shop's own system, which placed the order, in a stack without a warehouse
    WAREHOUSE = "deposito"
    SUPPORT = "atendimento"


@dataclass(frozen=True)
class Cancellation:
    """An entry of ``cancelamentos``."""

    number: int
    lines: Lines
    amount_cents: int
    restock: bool
    origin: Origin
    accepted_at: str
    key: str  # hash of the idempotency key
    asked: str  # hash of the request
    by: str = ""
    why: str = ""
    concluded_at: str = ""
    by_hand_cents: int = 0  # what a person paid back outside the gateway

    def as_json(self) -> dict[str, object]:
        """As the API and events have it."""
        lines = [line.as_json() for line in self.lines]
        return {"numero": self.number, "itens": lines, "valorCentavos": self.amount_cents}

    def as_item(self) -> Item:
        """As the row has it at its acceptance."""
        return {
            "numero": n(self.number),
            "itens": as_attribute(self.lines),
            "valorCentavos": n(self.amount_cents),
            "reporEstoque": {"BOOL": self.restock},
            "origem": s(self.origin),
            "em": s(self.accepted_at),
            "chave": s(self.key),
            "conteudo": s(self.asked),
            **({"responsavel": s(self.by), "justificativa": s(self.why)} if self.by else {}),
        }


@dataclass(frozen=True)
class ReturnRequest:
    """An entry of ``devolucoes``: the owner wanted to cancel once packing had begun. It moves nothing."""

    lines: Lines
    requested_at: str
    key: str
    asked: str

    def as_json(self) -> dict[str, object]:
        """As the API and events have it."""
        return {"itens": [line.as_json() for line in self.lines], "solicitadaEm": self.requested_at}

    def as_item(self) -> Item:
        """As the row has it."""
        return {
            "itens": as_attribute(self.lines),
            "em": s(self.requested_at),
            "chave": s(self.key),
            "conteudo": s(self.asked),
        }


@dataclass(frozen=True)
class Sale:
    """One order at one moment."""

    item: Item  # as read, for the conditions of writes
    order_id: str
    lines: Lines
    amount_cents: int
    charge: LedgerCharge | None
    refunds: tuple[Refund, ...]
    shipment: Shipment | None
    cancellations: tuple[Cancellation, ...]
    returns: tuple[ReturnRequest, ...]

    @property
    def status(self) -> Status:
        """A cancellation leaves it CONFIRMADO."""
        return member(self.item, "status", Status)

    @property
    def shipment_state(self) -> ShipmentState | None:
        """None if no warehouse reports on it."""
        return None if self.shipment is None else self.shipment.state

    @property
    def asked_at(self) -> str:
        """When its case last called a person; "" if it is no case."""
        return optional_text(self.item, "esperaDesde") or ""

    @property
    def cause(self) -> SaleCause | None:
        """Of its case, unless that is the order saga's."""
        return _CAUSES.get(optional_text(self.item, "causa")) if self.asked_at else None

    @property
    def settled(self) -> bool:
        """Whether the order saga is over, with its cases. No cancellation starts before."""
        waits = self.asked_at and self.cause is None
        return not ("pendenteDesde" in self.item or waits or optional_text(self.item, "lista") == CaseList.LEFT_OPEN)

    @property
    def running(self) -> Cancellation | None:
        """The cancellation that is not finished. There is one at a time."""
        return self.cancellations[-1] if "cancelando" in self.item else None

    @property
    def awaits_return(self) -> bool:
        """Whether the owner asked to return goods, and nothing was cancelled since."""
        return bool(self.returns) and all(one.accepted_at < self.returns[-1].requested_at for one in self.cancellations)

    @property
    def version(self) -> str:
        """Changes whenever a cancellation would do something else than a person was shown."""
        return f"{len(self.cancellations)}/{self.shipment_state or ''}/{self.asked_at}"

    @property
    def remaining(self) -> tuple[OrderLine, ...]:
        """The lines, less what was cancelled."""
        gone: Counter[str] = Counter()
        for one in self.cancellations:
            gone.update({line.sku: line.quantity for line in one.lines})
        left = (replace(line, quantity=line.quantity - gone[line.sku]) for line in self.lines)
        return tuple(line for line in left if line.quantity)

    @property
    def price_cents(self) -> int:
        """What the remaining lines cost."""
        return self.amount_cents - sum(one.amount_cents for one in self.cancellations) if self.remaining else 0

    @property
    def by_hand_cents(self) -> int:
        """What people paid back outside the gateway."""
        return sum(one.by_hand_cents for one in self.cancellations)

    @property
    def repaid_cents(self) -> int:
        """What went back or is on its way, through the gateway or by hand."""
        return returned_cents(self.refunds) + self.by_hand_cents

    @property
    def keep_cents(self) -> int:
        """What the shop may keep at the gateway. Below 0, it owes money that never went through the gateway."""
        charge = self.charge
        otherwise = charge.amount_cents - charge.taken_cents if charge and charge.waived and not charge.abandoned else 0
        return self.price_cents + self.by_hand_cents - otherwise

    @property
    def owed_cents(self) -> int:
        """What the cancellations have yet to give back. Every refund counts, wherever it was made."""
        if self.charge is None or not self.cancellations:
            return 0
        return max(self.charge.kept_cents(self.refunds) - self.keep_cents, 0)

    @property
    def reversed(self) -> bool:
        """Whether packing must not begin: the payment is disputed or refunded in full, and nobody said to ship."""
        charge = self.charge
        if charge is None or self.shipment_state is not ShipmentState.RELEASED:
            return False
        refunded = 0 < charge.taken_cents <= self.repaid_cents and self.keep_cents > self.by_hand_cents
        return (refunded or charge.disputed_cents > 0) and "mantidaEm" not in (submap(self.item, "entrega") or {})

    def amount_for(self, lines: Lines) -> int:
        """What cancelling these of the remaining lines is worth. Rounding the running total never loses a centavo."""
        if tuple(lines) == self.remaining:
            return self.price_cents
        goods = sum(line.total_cents for line in self.lines)
        left = sum(line.total_cents for line in self.remaining) - sum(line.total_cents for line in lines)
        discounted = max(goods - (optional_integer(self.item, "descontoCentavos") or 0), 0)
        return (goods - left) * discounted // (goods or 1) - (self.amount_cents - self.price_cents)

    def state_of(self, cancellation: Cancellation) -> str:
        """Its ``estado``. The last one answers for any refund that failed later."""
        if cancellation.number < len(self.cancellations):
            return "CONCLUIDO"
        if self.cause not in {None, SaleCause.REVERSED}:
            return "EM_ANALISE"
        return "EM_ANDAMENTO" if self.running else "CONCLUIDO"

    def by_hand(self, attribute: str) -> bool:
        """Whether a person closed this step's case of the last cancellation: ``estoqueManual`` or ``estornoManual``."""
        return optional_text(self.item, attribute) == str(len(self.cancellations))


def sale_from(item: Item) -> Sale:
    """The sale in an order's row."""
    return Sale(
        item=item,
        order_id=text(item, "pedidoId"),
        lines=lines_from(item),
        amount_cents=integer(item, "valorCentavos"),
        charge=charge_from(item),
        refunds=refunds_from(item),
        shipment=shipment_from(item),
        cancellations=tuple(map(_cancellation, _entries(item, "cancelamentos"))),
        returns=tuple(
            ReturnRequest(lines_from(one), text(one, "em"), text(one, "chave"), text(one, "conteudo"))
            for one in _entries(item, "devolucoes")
        ),
    )


def _entries(item: Item, name: str) -> list[Item]:
    return submaps(item, name) if name in item else []


def _cancellation(item: Item) -> Cancellation:
    return Cancellation(
        number=integer(item, "numero"),
        lines=lines_from(item),
        amount_cents=integer(item, "valorCentavos"),
        restock=item["reporEstoque"].get("BOOL", False),
        origin=member(item, "origem", Origin),
        accepted_at=text(item, "em"),
        key=text(item, "chave"),
        asked=text(item, "conteudo"),
        by=optional_text(item, "responsavel") or "",
        why=optional_text(item, "justificativa") or "",
        concluded_at=optional_text(item, "concluidoEm") or "",
        by_hand_cents=optional_integer(item, "manualCentavos") or 0,
    )
