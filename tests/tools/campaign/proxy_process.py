"""The fault proxy's process: ``python proxy_process.py SEED UPSTREAM PORT``.

It runs in the stack's own directory and imports nothing of the project.
"""

from __future__ import annotations

import logging
import random
import sys
from typing import TYPE_CHECKING

from microburst.cli import main  # pyright: ignore[reportMissingTypeStubs]
from microburst.detection import host  # pyright: ignore[reportMissingTypeStubs]
from microburst.forward import Upstream  # pyright: ignore[reportMissingTypeStubs]

if TYPE_CHECKING:
    from aiohttp import web

_outbound_headers = Upstream._outbound_headers  # pyright: ignore[reportPrivateUsage]


def _with_signed_host(upstream: Upstream, request: web.Request) -> dict[str, str]:
    """Keep the host that the caller signed: with another one, an emulator that enforces IAM refuses the signature."""
    return {**_outbound_headers(upstream, request), "host": request.headers["Host"]}


def _no_prefixes() -> dict[str, str]:
    """Skip the search by host name: ours is always 127.0.0.1, and reading botocore's models takes four seconds."""
    return {}


if __name__ == "__main__":
    seed, upstream, port = sys.argv[1:]
    # microburst draws from Python's global generator, which its command line cannot seed.
    random.seed(int(seed))
    host._endpoint_prefix_map = _no_prefixes  # pyright: ignore[reportPrivateUsage, reportAttributeAccessIssue]
    Upstream._outbound_headers = _with_signed_host  # pyright: ignore[reportPrivateUsage, reportAttributeAccessIssue]
    logging.getLogger("aiohttp").setLevel(logging.CRITICAL)
    logging.getLogger("microburst").setLevel(logging.WARNING)
    sys.exit(main(["--upstream", upstream, "--port", port, "--no-resign"]))
