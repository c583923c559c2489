"""Stripe's official mock, and requests and answers held to its contract.

`stripe-mock` checks each parameter and keeps no state. Its sources carry Stripe's OpenAPI document, which says what an
answer may contain.
"""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, Protocol, cast
from urllib.parse import parse_qsl, urlsplit

import jsonschema_rs
import urllib3

from handlers.payments.stripe import VERSION
from tests.tools.required import missing

if TYPE_CHECKING:
    from collections.abc import Generator

NEXT_VERSION: Final = "2026-09-30.endive"
"""The version of the API after the adapter's, which the mock does not accept."""
_FOLDER: Final = Path(__file__).parent / "stripe-mock"
_READY: Final = "Listening for HTTP at address: "


class _Response(Protocol):
    @property
    def status(self) -> int: ...
    @property
    def data(self) -> bytes: ...


class _Pool(Protocol):
    def request(self, method: str, url: str, **options: Any) -> _Response: ...


@dataclass(frozen=True)
class StripeMock:
    """A running `stripe-mock`."""

    url: str
    _validators: dict[str, jsonschema_rs.Validator] = field(default_factory=dict[str, jsonschema_rs.Validator])

    @cached_property
    def _document(self) -> dict[str, Any]:
        folder = _go("list", "-m", "-f", "{{.Dir}}", "github.com/stripe/stripe-mock")
        document = json.loads(Path(folder, "embedded/openapi/spec3.json").read_bytes())
        return cast("dict[str, Any]", _strict(document))

    @property
    def version(self) -> str:
        """The version of Stripe's API that it describes, and the only one that it accepts."""
        return self._document["info"]["version"]

    def ask(
        self, method: str, target: str, body: bytes | None = None, version: str = VERSION
    ) -> tuple[int, dict[str, Any]]:
        """What it answers to a request; `target` is the path with the query."""
        headers = {
            "Authorization": "Bearer sk_test_1",
            "Content-Type": "application/x-www-form-urlencoded",
            "Stripe-Version": version,
        }
        answer = urllib3.request(method, f"{self.url}{target}", body=body, headers=headers, retries=False)
        return answer.status, answer.json()

    def misfits(self, method: str, path: str, status: int, answer: object) -> list[str]:
        """What in this answer Stripe would not send: unknown fields, missing ones and wrong types."""
        paths = self._document["paths"]
        known = next(one for one in paths if re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", one), path))
        responses = paths[known][method.lower()]["responses"]
        schema = responses.get(str(status), responses["default"])["content"]["application/json"]["schema"]
        name = json.dumps(schema)
        if name not in self._validators:
            whole = {"allOf": [schema], "components": self._document["components"]}
            self._validators[name] = jsonschema_rs.validator_for(whole)
        errors = self._validators[name].iter_errors(answer)
        return [f"{'.'.join(map(str, error.instance_path))}: {error.message}" for error in errors]


class HeldToStripe:
    """A connection pool that also holds each request and its answer to Stripe's contract."""

    def __init__(self, pool: _Pool, mock: StripeMock) -> None:
        self._pool = pool
        self._mock = mock

    def request(self, method: str, url: str, **options: Any) -> _Response:
        """Send it to the pool; fail if Stripe does not know the request or would not answer so."""
        parts = urlsplit(url)
        version = options.get("headers", {}).get("Stripe-Version", VERSION)
        accepted, told = self._mock.ask(method, f"{parts.path}?{parts.query}", options.get("body"), version)
        names = [name for name, _ in parse_qsl((options.get("body") or b"").decode())]
        assert accepted == 200, f"Stripe refuses {method} {parts.path} with {names}: {told['error']['message']}"
        response = self._pool.request(method, url, **options)
        assert self._mock.misfits(method, parts.path, response.status, json.loads(response.data)) == []
        return response


@contextmanager
def stripe_mock() -> Generator[StripeMock]:
    """`stripe-mock` for the block, built the first time. Without Go the test is left out."""
    if shutil.which("go") is None:
        missing("Go, which builds stripe-mock")
    flags = ("-strict-version-check", "-http-addr", "127.0.0.1:0", "-https-addr", "127.0.0.1:0")
    with subprocess.Popen([_go("tool", "-n", "stripe-mock"), *flags], stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            ready = next(line for line in process.stdout if line.startswith(_READY))
            yield StripeMock(f"http://{ready.removeprefix(_READY).strip()}")
        finally:
            process.kill()


def _go(*arguments: str) -> str:
    return subprocess.run(["go", *arguments], cwd=_FOLDER, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def _strict(schema: Any) -> Any:
    """OpenAPI's schemas as JSON Schema, and no fields but those they name."""
    if isinstance(schema, list):
        return [_strict(one) for one in cast("list[Any]", schema)]
    if not isinstance(schema, dict):
        return schema
    given = cast("dict[str, Any]", schema)
    strict: dict[str, Any] = {name: _strict(value) for name, value in given.items()}
    if given.get("type") == "object" and "properties" in given:
        strict.setdefault("additionalProperties", False)
    return {"anyOf": [strict, {"type": "null"}]} if given.get("nullable") is True else strict
