"""Orders by time. The indexes only name them: what is said of an order comes from its row."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from handlers.order.cases import CASES_INDEX, CaseList
from handlers.order.status import Status
from infra.names import CUSTOMER_INDEX, PENDING_INDEX, TIME_INDEX

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from infra.ops.deployed_stack import DeployedStack

_KEYS: Final = {
    TIME_INDEX: ("status", "criadoEm"),
    PENDING_INDEX: ("status", "pendenteDesde"),
    CASES_INDEX: ("lista", "criadoEm"),
    CUSTOMER_INDEX: ("comprador", "criadoEm"),
}
_PAGES: Final = 5
"""The most that one listing reads of a shelf. A page is 1 MB: some 5,000 orders."""


class Span(NamedTuple):
    """From one time to another as the table writes them, both included. Without them, all time."""

    since: str = "0"
    until: str = "9"


ALWAYS: Final = Span()


@dataclass(frozen=True)
class Shelf:
    """The orders under one key of an index, or those of them that pass a filter."""

    index: str
    key: str
    only: str = ""
    words: tuple[str, ...] = ()

    def with_words(self, words: Sequence[str]) -> Shelf:
        """Only the orders that have every word in their id or SKUs."""
        return replace(self, only=" AND ".join(f"contains(#busca, :w{n})" for n in range(len(words))), words=(*words,))

    def time_of(self, item: Any) -> str:
        """Where an item or a key stands; "" for None."""
        return item[_KEYS[self.index][1]]["S"] if item else ""

    def query(self, stack: DeployedStack, span: Span, after: object = None, **request: Any) -> dict[str, Any]:
        """One page, from the key at which the last one ended."""
        key, time = _KEYS[self.index]
        request["KeyConditionExpression"] = f"#{key} = :key AND #{time} BETWEEN :since AND :until"
        if request.setdefault("Select", "SPECIFIC_ATTRIBUTES") != "COUNT":
            request["ProjectionExpression"] = f"#pedidoId, #{time}"
        if self.only:
            request["FilterExpression"] = self.only
        names = {name: name[1:] for name in re.findall(r"#\w+", " ".join(map(str, request.values())))}
        values = {"key": self.key, **span._asdict(), **{f"w{n}": word for n, word in enumerate(self.words)}}
        if after:
            request["ExclusiveStartKey"] = after
        page = stack.dynamodb.query(
            TableName=stack.tables["orders"],
            IndexName=self.index,
            ExpressionAttributeNames=names,
            ExpressionAttributeValues={f":{name}": {"S": value} for name, value in values.items()},
            **request,
        )
        return dict(page)


def _shelves(index: str, *statuses: Status, only: str = "") -> tuple[Shelf, ...]:
    return tuple(Shelf(index, status.value, only) for status in statuses)


_OPEN: Final = (Status.RECEBIDO, Status.COMPENSANDO, Status.REQUER_INTERVENCAO_HUMANA)
TABS: Final = {
    # The open ones are read first: an order that ends meanwhile is then seen twice, rather than never.
    "all": _shelves(TIME_INDEX, *_OPEN, *(status for status in Status if status not in _OPEN)),
    "waiting": (Shelf(CASES_INDEX, CaseList.WAITING.value),),
    "running": _shelves(PENDING_INDEX, *_OPEN, Status.CONFIRMADO, only="attribute_not_exists(#esperaDesde)"),
    "undone": _shelves(TIME_INDEX, Status.FALHOU_COMPENSADO),
    "refused": _shelves(TIME_INDEX, Status.FALHOU_SEM_RESERVA),
    "confirmed": _shelves(TIME_INDEX, Status.CONFIRMADO),
}


class Entry(NamedTuple):
    """An order on a shelf."""

    at: str
    order_id: str


class Listing(NamedTuple):
    """Orders by time, with none left out between them."""

    entries: tuple[Entry, ...]
    rest: str = ""
    """The time at which the next listing begins; "" if there is nothing more."""

    @property
    def ids(self) -> tuple[str, ...]:
        """Which orders."""
        return tuple(entry.order_id for entry in self.entries)

    def first(self, most: int) -> Listing:
        """So many, and those of the same millisecond as the last: an index keeps no order among them."""
        for n in range(most, len(self.entries)):
            if self.entries[n].at != self.entries[n - 1].at:
                return Listing(self.entries[:n], self.entries[n].at)
        return self


def newest(stack: DeployedStack, shelves: Iterable[Shelf], span: Span, most: int) -> Listing:
    """The newest orders of the shelves."""
    read = [_read(stack, shelf, span, most, forward=False) for shelf in shelves]
    rest = max(listing.rest for listing in read)
    entries = {entry for listing in read for entry in listing.entries if entry.at > rest}
    return Listing((*sorted(entries, reverse=True),), rest).first(most)


def oldest(stack: DeployedStack, shelf: Shelf, most: int) -> Listing:
    """The oldest orders of a shelf."""
    return _read(stack, shelf, ALWAYS, most, forward=True).first(most)


def _read(stack: DeployedStack, shelf: Shelf, span: Span, most: int, *, forward: bool) -> Listing:
    entries: list[Entry] = []
    last = None
    # Mostly the first few are enough. A limit counts what the filter drops too, so the other pages are whole ones.
    for limit in (10 * most if shelf.only else most + 10, *[10_000] * _PAGES):
        page = shelf.query(stack, span, last, ScanIndexForward=forward, Limit=limit)
        entries += (Entry(shelf.time_of(item), item["pedidoId"]["S"]) for item in page["Items"])
        last = page.get("LastEvaluatedKey")
        if not last or (len(entries) >= most and entries[most - 1].at != shelf.time_of(last)):
            break
    return Listing((*entries,), shelf.time_of(last))
