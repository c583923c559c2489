"""The few DynamoDB calls that our tables need, and how attributes are written and read.

Many attribute names, like ``status``, are reserved words in DynamoDB. So an expression here says ``#status``, and
`Table` adds the names behind the placeholders.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from itertools import count, islice
from typing import TYPE_CHECKING, TypeVar, cast

from botocore.exceptions import ClientError

from handlers.common.aws import error_code
from handlers.common.expressions import Change, Condition, rendered

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Sequence

    from mypy_boto3_dynamodb import DynamoDBClient
    from mypy_boto3_dynamodb.type_defs import (
        AttributeValueTypeDef,
        QueryInputTypeDef,
        TransactWriteItemTypeDef,
        UpdateTypeDef,
    )

Item = Mapping[str, "AttributeValueTypeDef"]
"""An item, or a map inside one, in DynamoDB's own notation."""

E = TypeVar("E", bound=StrEnum)

_PLACEHOLDER = re.compile(r"#(\w+)")


class MalformedItemError(Exception):
    """An item lacks an attribute, or it has another type. The text contains no value, so it may be shown."""

    def __init__(self, attribute: str, expected: str) -> None:
        super().__init__(f"attribute {attribute} in the table must be {expected}; check the item before you try again")


def s(value: str) -> AttributeValueTypeDef:
    """A string attribute."""
    return {"S": value}


def n(value: int) -> AttributeValueTypeDef:
    """A number attribute."""
    return {"N": str(value)}


def optional_text(item: Item, name: str) -> str | None:
    """The string ``name``; None if it is absent."""
    attribute = item.get(name)
    if attribute is None:
        return None
    value = attribute.get("S")
    if value is None:
        raise MalformedItemError(name, "a text")
    return value


def text(item: Item, name: str) -> str:
    """The string ``name``."""
    value = optional_text(item, name)
    if value is None:
        raise MalformedItemError(name, "a text")
    return value


def integer(item: Item, name: str) -> int:
    """The whole number ``name``."""
    attribute = item.get(name, {})
    try:
        return int(attribute.get("N", ""))
    except ValueError:
        pass
    raise MalformedItemError(name, "a whole number")


def optional_integer(item: Item, name: str) -> int | None:
    """The whole number ``name``; None if it is absent."""
    return integer(item, name) if name in item else None


def member(item: Item, name: str, kind: type[E]) -> E:
    """The string ``name`` as a member of ``kind``."""
    value = text(item, name)
    try:
        return kind(value)
    except ValueError:
        pass
    raise MalformedItemError(name, f"a value of {kind.__name__}")


def submap(item: Item, name: str) -> Item | None:
    """The map ``name``; None if it is absent."""
    attribute = item.get(name)
    if attribute is None:
        return None
    value = attribute.get("M")
    if value is None:
        raise MalformedItemError(name, "a map")
    return cast("Item", value)


def submaps(item: Item, name: str) -> list[Item]:
    """The maps in the list ``name``."""
    values = [value.get("M") for value in item.get(name, {}).get("L", ())]
    if not values or None in values:
        raise MalformedItemError(name, "a list of maps")
    return cast("list[Item]", values)


@dataclass(frozen=True)
class Refused:
    """The condition did not hold, and nothing was written."""

    current: Item | None  # the whole item at that moment; None if there is no such item


@dataclass(frozen=True)
class Table:
    """A table whose key is one string."""

    client: DynamoDBClient
    name: str
    key: str  # the key's attribute

    def read(self, key: str, paths: Sequence[str]) -> Item | None:
        """These attributes of the item (dots go into maps), read consistently; None if there is no item."""
        projection = self._projection(paths)
        answer = self.client.get_item(
            TableName=self.name,
            Key={self.key: s(key)},
            ConsistentRead=True,
            ProjectionExpression=projection,
            ExpressionAttributeNames=_names(projection),
        )
        return answer.get("Item")

    def read_many(self, keys: Collection[str], paths: Sequence[str]) -> dict[str, Item]:
        """`read` for up to 100 keys in one call; those that have an item."""
        if not keys:
            return {}
        projection = self._projection(paths)
        answer = self.client.batch_get_item(
            RequestItems={
                self.name: {
                    "Keys": [{self.key: s(key)} for key in dict.fromkeys(keys)],
                    "ConsistentRead": True,
                    "ProjectionExpression": projection,
                    "ExpressionAttributeNames": _names(projection),
                }
            }
        )
        # A throttled table leaves keys out without an error. Read alone, each has the SDK's retries, or raises.
        left_out = (key for left in answer["UnprocessedKeys"].values() for key in left["Keys"])
        items = [*answer["Responses"].get(self.name, ()), *(self.read(text(key, self.key), paths) for key in left_out)]
        return {text(item, self.key): item for item in items if item is not None}

    def keys_until(
        self,
        index: str,
        *,
        partition: tuple[str, str],
        until: tuple[str, str],
        since: str = "",
        pages: int | None = None,
    ) -> Iterator[str]:
        """Keys of the items in one partition of an index, in its order, up to a value of the sort key.

        ``partition`` and ``until`` are pairs of attribute and value. At most ``pages`` of 1 MB are read. An index lags
        behind its table: `read` an item before you act on it.
        """
        (hash_key, value), (sort_key, last) = partition, until
        condition = f"#{hash_key} = :partition AND #{sort_key} {'BETWEEN :since AND' if since else '<='} :until"
        first = {":since": s(since)} if since else {}
        request: QueryInputTypeDef = {
            "TableName": self.name,
            "IndexName": index,
            "KeyConditionExpression": condition,
            "ProjectionExpression": f"#{self.key}",
            "ExpressionAttributeNames": _names(f"{condition} #{self.key}"),
            "ExpressionAttributeValues": {":partition": s(value), ":until": s(last), **first},
        }
        for _ in islice(count(), pages):
            page = self.client.query(**request)
            for item in page["Items"]:
                yield text(item, self.key)
            if "LastEvaluatedKey" not in page:
                return
            request["ExclusiveStartKey"] = page["LastEvaluatedKey"]

    def insert(self, item: Item) -> bool:
        """Write a whole new item. False, and nothing is written, if its key is taken."""
        condition = f"attribute_not_exists(#{self.key})"
        try:
            self.client.put_item(
                TableName=self.name,
                Item=item,
                ConditionExpression=condition,
                ExpressionAttributeNames=_names(condition),
            )
        except ClientError as error:
            if not _is_refusal(error):
                raise
            return False
        return True

    def write(self, key: str, *changes: Change, when: Condition) -> bool:
        """`update`, without placeholders."""
        return self.update(key, **rendered(changes, when))

    def update(self, key: str, *, update: str, condition: str, values: Item) -> bool:
        """One conditional write. False, and nothing is written, if the condition does not hold.

        It asks for no old values, so it never returns an attribute that the caller may not see.
        """
        try:
            self.client.update_item(**self._request(key, update, condition, values))
        except ClientError as error:
            if not _is_refusal(error):
                raise
            return False
        return True

    def update_or_see(self, key: str, *, update: str, condition: str, values: Item) -> Refused | None:
        """Like `update`, but returns what stood in its way. Only for tables without secrets."""
        request = self._request(key, update, condition, values)
        request["ReturnValuesOnConditionCheckFailure"] = "ALL_OLD"
        try:
            self.client.update_item(**request)
        except ClientError as error:
            if not _is_refusal(error):
                raise
            # This one error has an "Item". The stubs only know the fields that all errors share.
            return Refused(cast("Mapping[str, Item]", error.response).get("Item"))
        return None

    def insertion(self, item: Item) -> TransactWriteItemTypeDef:
        """`insert` as part of a transaction. Only for tables without secrets: a refusal brings the item along."""
        condition = f"attribute_not_exists(#{self.key})"
        return {
            "Put": {
                "TableName": self.name,
                "Item": item,
                "ConditionExpression": condition,
                "ExpressionAttributeNames": _names(condition),
                "ReturnValuesOnConditionCheckFailure": "ALL_OLD",
            }
        }

    def change(self, key: str, *, update: str, condition: str, values: Item) -> TransactWriteItemTypeDef:
        """`update` as part of a transaction. Only for tables without secrets: a refusal brings the item along."""
        request = self._request(key, update, condition, values)
        return {"Update": {**request, "ReturnValuesOnConditionCheckFailure": "ALL_OLD"}}

    def _projection(self, paths: Sequence[str]) -> str:
        # With the key, an item that lacks every path differs from no item.
        return ", ".join(".".join(f"#{part}" for part in path.split(".")) for path in (self.key, *paths))

    def _request(self, key: str, update: str, condition: str, values: Item) -> UpdateTypeDef:
        request: UpdateTypeDef = {
            "TableName": self.name,
            "Key": {self.key: s(key)},
            "UpdateExpression": update,
            "ConditionExpression": condition,
            "ExpressionAttributeNames": _names(f"{update} {condition}"),
        }
        if values:
            # DynamoDB refuses an empty map.
            request["ExpressionAttributeValues"] = values
        return request


def _names(expression: str) -> dict[str, str]:
    return {f"#{word}": word for word in _PLACEHOLDER.findall(expression)}


def _is_refusal(error: ClientError) -> bool:
    return error_code(error) == "ConditionalCheckFailedException"
