"""IAM's decision on one call, for the part of its language that our policies use.

The emulator does not check what a write touches, nor what the state machine's role may do. So the tests ask here.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Any, Final, TypeAlias

if TYPE_CHECKING:
    from collections.abc import Mapping

    from policies.documents import PolicyDocument

Context: TypeAlias = "Mapping[str, str | tuple[str, ...]]"
"""Condition keys of a request; a tuple for a key of many values."""

_COMPARISONS: Final = {
    **dict.fromkeys(("StringEquals", "Bool"), str.__eq__),
    **dict.fromkeys(("StringLike", "ArnEquals", "ArnLike"), fnmatchcase),
}


@dataclass(frozen=True)
class Request:
    """One call, as IAM sees it."""

    action: str
    resource: str
    context: Context = field(default_factory=dict[str, "str | tuple[str, ...]"])


def allowed_by(policy: PolicyDocument, request: Request) -> str | None:
    """The ``Sid`` of a statement that allows the request; None when it is denied."""
    found = None
    for statement in policy["Statement"]:
        actions, resources = listed(statement["Action"]), listed(statement.get("Resource", "*"))
        if (
            any(fnmatchcase(request.action, action) for action in actions)
            and any(fnmatchcase(request.resource, resource) for resource in resources)
            and all(
                _holds(operator, listed(expected), request.context.get(key))
                for operator, keys in statement.get("Condition", {}).items()
                for key, expected in keys.items()
            )
        ):
            if statement["Effect"] == "Deny":
                return None
            found = found or statement["Sid"]
    return found


def listed(value: Any) -> list[str]:
    """IAM takes a single value where it takes a list."""
    return [value] if isinstance(value, str) else list(value)


def _holds(operator: str, expected: list[str], value: str | tuple[str, ...] | None) -> bool:
    if operator == "ForAnyValue:StringNotEquals":
        return any(one not in expected for one in listed(value or ()))
    name = operator.removeprefix("ForAllValues:").removesuffix("IfExists")
    if value is None:
        # A request without the key satisfies IfExists, and ForAllValues too: no value of it is outside the list.
        return name != operator
    values = (value,) if isinstance(value, str) else value
    return all(any(_COMPARISONS[name](one, pattern) for pattern in expected) for one in values)
