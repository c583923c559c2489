"""DynamoDB's conditions and updates as Python values, so that nobody writes a placeholder by hand.

``table.write(key, STATUS.set(new), TOKEN.remove(), when=STATUS.equals(old) & CHARGE.absent)``
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias

if TYPE_CHECKING:
    from collections.abc import Sequence

    from mypy_boto3_dynamodb.type_defs import AttributeValueTypeDef


class Stored(NamedTuple):
    """A value that is in DynamoDB's notation already."""

    value: AttributeValueTypeDef


Value: TypeAlias = "str | int | Stored | Mapping[str, Value | None]"


def encoded(value: Value) -> AttributeValueTypeDef:
    """The value in DynamoDB's notation. A map leaves out what is None."""
    if isinstance(value, Stored):
        return value.value
    if isinstance(value, Mapping):
        return {"M": {name: encoded(inner) for name, inner in value.items() if inner is not None}}
    if isinstance(value, bool):
        return {"BOOL": value}
    return {"S": value} if isinstance(value, str) else {"N": str(value)}


class Condition:
    """Has ``{}`` for each value. It has no truth: ``a and b`` would silently drop one half."""

    def __init__(self, text: str, *values: Value) -> None:
        self.text, self.values = text, values

    def __and__(self, other: Condition) -> Condition:
        return Condition(f"{self.text} AND {other.text}", *self.values, *other.values)

    def __or__(self, other: Condition) -> Condition:
        return Condition(f"({self.text} OR {other.text})", *self.values, *other.values)

    def __bool__(self) -> bool:
        raise TypeError("join conditions with & and |")


class Change(NamedTuple):
    """One part of an update. Has ``{}`` for each value."""

    clause: str
    text: str
    values: tuple[Value, ...] = ()


class Attribute(str):
    """An attribute's name, with dots into maps. It is a text, so ``in item`` and projections take it as it is."""

    __slots__ = ()

    def __truediv__(self, name: str) -> Attribute:
        return Attribute(f"{self}.{name}")

    @property
    def exists(self) -> Condition:
        return Condition(f"attribute_exists({self._path})")

    @property
    def absent(self) -> Condition:
        return Condition(f"attribute_not_exists({self._path})")

    def equals(self, value: Value) -> Condition:
        return Condition(f"{self._path} = {{}}", value)

    def among(self, *values: Value) -> Condition:
        return Condition(f"{self._path} IN ({', '.join('{}' for _ in values)})", *values)

    def none_of(self, *values: Value) -> Condition:
        """Also true if it is absent."""
        return Condition(f"NOT {self.among(*values).text}", *values)

    def below(self, value: Value) -> Condition:
        return Condition(f"{self._path} < {{}}", value)

    def at_most(self, value: Value) -> Condition:
        return Condition(f"{self._path} <= {{}}", value)

    def as_in(self, item: Mapping[str, AttributeValueTypeDef]) -> Condition:
        """It is as it was read, or still absent."""
        return self.equals(Stored(item[self])) if self in item else self.absent

    def set(self, value: Value | None) -> Change:
        """None removes it."""
        return self.remove() if value is None else Change("SET", f"{self._path} = {{}}", (value,))

    def set_once(self, value: Value) -> Change:
        return Change("SET", f"{self._path} = if_not_exists({self._path}, {{}})", (value,))

    def add(self, amount: int) -> Change:
        return Change("SET", f"{self._path} = {self._path} + {{}}", (amount,))

    def append(self, entry: AttributeValueTypeDef) -> Change:
        text = f"{self._path} = list_append(if_not_exists({self._path}, {{}}), {{}})"
        return Change("SET", text, (Stored({"L": []}), Stored({"L": [entry]})))

    def remove(self) -> Change:
        return Change("REMOVE", self._path)

    @property
    def _path(self) -> str:
        return "#" + self.replace(".", ".#")


def rendered(changes: Sequence[Change], when: Condition) -> dict[str, Any]:
    """The arguments of `Table.update`."""
    values: dict[str, AttributeValueTypeDef] = {}

    def fill(part: Change | Condition) -> str:
        new = {f":v{len(values) + index}": encoded(value) for index, value in enumerate(part.values)}
        values.update(new)
        return part.text.format(*new)

    clauses = {clause: [fill(one) for one in changes if one.clause == clause] for clause in ("SET", "REMOVE")}
    update = " ".join(f"{clause} {', '.join(parts)}" for clause, parts in clauses.items() if parts)
    return {"update": update, "condition": fill(when), "values": values}
