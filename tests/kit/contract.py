"""The published API contract, read strictly: an answer with a field that the contract does not name fails.

Customers must ignore fields and stages they do not know, so the published schemas allow more of them. Our tests do not.
Every answer that the API gives in a test goes through `compare`.
"""

from __future__ import annotations

import json
import re
from functools import cache
from typing import TYPE_CHECKING, Any, Final

import jsonschema_rs

from infra import ROOT

if TYPE_CHECKING:
    from collections.abc import Mapping

_undocumented: Final[list[str]] = []


def load() -> dict[str, Any]:
    """The whole document."""
    return json.loads((ROOT / "docs" / "openapi.json").read_text(encoding="utf-8"), object_hook=_closed)


def validator(schema: dict[str, Any]) -> jsonschema_rs.Draft202012Validator:
    """Of a schema that may refer to the document's components."""
    return jsonschema_rs.Draft202012Validator({**schema, "components": load()["components"]}, validate_formats=True)


def named(schema: str) -> jsonschema_rs.Draft202012Validator:
    """Of the schema with that name in the document's components."""
    return validator({"$ref": f"#/components/schemas/{schema}"})


def compare(method: str, path: str, status: int, headers: Mapping[str, str], body: object) -> None:
    """Keep what an answer has that the document does not name, until `undocumented` asks."""
    route = re.sub(r"^/(pedidos|entregas)/[^/]*", r"/\1/{pedidoId}", path)
    operation = _operations().get((method, route))
    if operation is None:
        return  # API Gateway answers such a request by itself
    kind = next((value for name, value in headers.items() if name.lower() == "content-type"), "")
    known = operation.get((str(status), kind))
    if known is None:
        _undocumented.append(f"{method} {route} answered {status} with {kind}, which docs/openapi.json does not name")
        return
    _undocumented.extend(
        f"{method} {route} answered {status}, and docs/openapi.json says otherwise: {error.message}"
        for error in known.iter_errors(body)
    )


def undocumented() -> list[str]:
    """What `compare` kept since the last time."""
    found = _undocumented.copy()
    _undocumented.clear()
    return found


@cache
def _operations() -> dict[tuple[str, str], dict[tuple[str, str], jsonschema_rs.Draft202012Validator]]:
    """For each method and path, a validator for each status and content type."""
    document = load()
    shared = document["components"]["responses"]

    def answers(operation: dict[str, Any]) -> dict[tuple[str, str], jsonschema_rs.Draft202012Validator]:
        return {
            (status, kind): validator(media["schema"])
            for status, response in operation["responses"].items()
            for kind, media in shared.get(response.get("$ref", "").rpartition("/")[2], response)["content"].items()
        }

    return {
        (method.upper(), path): answers(operation)
        for path, methods in document["paths"].items()
        for method, operation in methods.items()
    }


def _closed(part: dict[str, Any]) -> dict[str, Any]:
    if "x-extensible-enum" in part:
        return {**part, "enum": part["x-extensible-enum"]}
    return {"additionalProperties": False, **part} if part.get("type") == "object" else part
