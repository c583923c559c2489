"""What the API answers over HTTP is held to its published contract too."""

from __future__ import annotations

from typing import TYPE_CHECKING
from unittest.mock import patch
from urllib.parse import urlsplit

import pytest

from infra.ops.front_door import FrontDoor, Reply
from tests.kit import contract

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping


@pytest.fixture(scope="package", autouse=True)
def _answers_are_compared() -> Iterator[None]:
    request = FrontDoor.request

    def compared(
        self: FrontDoor, method: str, url: str, body: bytes = b"", headers: Mapping[str, str] | None = None
    ) -> Reply:
        reply = request(self, method, url, body, headers)
        path = urlsplit(url).path.removeprefix(urlsplit(self.target.api).path)
        contract.compare(method, path, reply.status, reply.headers, reply.body)
        return reply

    with patch.object(FrontDoor, "request", compared):
        yield
