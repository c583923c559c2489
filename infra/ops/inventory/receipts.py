"""A product has a receipt for each delivery it came with, written together with the units. So none counts twice.

The newest are in the product's item (``entregas``). Every order writes that item, and pays for its size, so older ones
move to the movements table, where they stay.
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Final, NamedTuple

from botocore.exceptions import ClientError

from handlers.common import host
from handlers.common.aws import error_code
from handlers.common.table import Table, n, optional_integer, optional_text, s, text
from handlers.common.transaction import write_together
from infra.ops.inventory.values import without_zeros

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from mypy_boto3_dynamodb.type_defs import TransactWriteItemTypeDef

    from handlers.common.table import Item
    from infra.ops.deployed_stack import DeployedStack
    from infra.ops.inventory.values import Goods

_IN_THE_ITEM: Final = 8
"""So many receipts keep a product under 1 KB, which is one write unit."""
_ONE_OFF: Final = "avulsa#"
_GUARDED: Final = ("precoCentavos", "ultimaEntrega", "entregas")


class Receipt(NamedTuple):
    """What a delivery brought of one product. None where only its name is known."""

    units: int | None = None
    prices: Sequence[int] | None = None  # each one that it has set: the first, and corrections
    at: str | None = None
    legacy: bool = False  # received by release 0.1.0


def name_of(text: str) -> str:
    """A short name that follows from the text alone."""
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def name_of_goods(goods: Iterable[Goods]) -> str:
    """What a file is called that nobody named. Neither its form, its order nor its prices count."""
    return name_of(json.dumps(sorted((without_zeros(one.sku), one.units) for one in goods if one.units)))


def one_off_name() -> str:
    """A name that no delivery has had."""
    return _ONE_OFF + host.new_id().hex[:12]


def is_one_off(name: str) -> bool:
    """Whether `one_off_name` made it."""
    return name.startswith(_ONE_OFF)


def stock_table(stack: DeployedStack) -> Table:
    """The products."""
    return Table(stack.dynamodb, stack.tables["stock"], "sku")


def movements_table(stack: DeployedStack) -> Table:
    """Adjustments and older receipts."""
    return Table(stack.dynamodb, stack.tables["movements"], "movimentoId")


def unchanged(item: Item, names: Sequence[str]) -> tuple[str, Item]:
    """The condition that these attributes are still as in ``item``, and its values."""
    parts = (f"#{name} = :was_{name}" if name in item else f"attribute_not_exists(#{name})" for name in names)
    return " AND ".join(parts), {f":was_{name}": item[name] for name in names if name in item}


@dataclass(frozen=True)
class StoredProduct:
    """A product as it was read. ``item`` is empty if there was none."""

    stack: DeployedStack
    sku: str
    item: Item

    @classmethod
    def read(cls, stack: DeployedStack, sku: str) -> StoredProduct:
        """As it is now."""
        return cls(stack, sku, stock_table(stack).read(sku, ("saldo", "precoAnteriorCentavos", *_GUARDED)) or {})

    @property
    def price(self) -> int | None:
        """In centavos."""
        return optional_integer(self.item, "precoCentavos")

    @cached_property
    def receipts(self) -> Mapping[str, Receipt]:
        """Those in the item, the oldest first, by the digest of the delivery's name."""
        found = {key: Receipt(*one) for key, one in json.loads(optional_text(self.item, "entregas") or "{}").items()}
        if last := optional_text(self.item, "ultimaEntrega"):
            found.setdefault(name_of(last), Receipt(legacy=not is_one_off(last)))
        return found

    def receipt(self, delivery: str) -> Receipt | None:
        """Of that delivery, however old."""
        key = name_of(delivery)
        if key in self.receipts or len(self.receipts) < _IN_THE_ITEM:
            return self.receipts.get(key)
        item = movements_table(self.stack).read(self._archive_key(key), ("recibo",))
        return None if item is None else Receipt(*json.loads(text(item, "recibo")))

    def write(self, units: int, price: int | None, names: Sequence[str], receipt: Receipt, now: str) -> bool:
        """Add units, set the price, and keep the receipt under each name. False if somebody else was first."""
        # For a one-off, `ultimaEntrega` is receipt enough until the next delivery.
        new = {name_of(name): receipt for name in names if not is_one_off(name)}
        older = {key: one for key, one in self.receipts.items() if key not in new}
        # Legacy receipts stay: they are looked for under many names.
        leaving = [key for key, one in older.items() if not one.legacy][: max(0, len(older | new) - _IN_THE_ITEM)]
        archiving = [self._archiving(key, older.pop(key)) for key in leaving]
        sets = {"entregas": s(json.dumps(older | new, separators=(",", ":")))} if older or new else {}
        if names:
            sets["ultimaEntrega"] = s(names[0])
        if price is not None and price != self.price:
            sets |= {"precoCentavos": n(price), "precoDesde": s(now)}
            if self.price is not None:
                # Orders made with the old price in the last 15 minutes are still good.
                sets["precoAnteriorCentavos"] = n(self.price)
        # It also refuses a repetition by the SDK, if the answer to the first request was lost.
        condition, values = unchanged(self.item, _GUARDED)
        values = {**values, ":zero": n(0), ":unidades": n(units), **{f":{name}": one for name, one in sets.items()}}
        update = "SET #saldo = if_not_exists(#saldo, :zero) + :unidades" + "".join(f", #{one} = :{one}" for one in sets)
        table = stock_table(self.stack)
        if archiving:
            change = table.change(self.sku, update=update, condition=condition, values=values)
            return write_together(table.client, [change, *archiving]) is None
        try:
            return table.update(self.sku, update=update, condition=condition, values=values)
        except ClientError as error:
            # It met an order that buys the same product just now.
            if error_code(error) != "TransactionConflictException":
                raise
            return False

    def _archive_key(self, key: str) -> str:
        return f"entrega#{key}#{self.sku}"

    def _archiving(self, key: str, receipt: Receipt) -> TransactWriteItemTypeDef:
        # It may be there already: a corrected price brings a receipt back into the item.
        return movements_table(self.stack).change(
            self._archive_key(key),
            update="SET #recibo = :recibo",
            condition="attribute_not_exists(#movimentoId) OR attribute_exists(#recibo)",
            values={":recibo": s(json.dumps(receipt))},
        )
