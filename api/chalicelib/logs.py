"""Logs of the API and the starter.

Never log an exception's text: the SDK puts parameters into its messages, and one of ours is the card token. The class,
the AWS error code and the line where it happened are enough to find the cause.
"""

from __future__ import annotations

import traceback
from pathlib import Path
from typing import TYPE_CHECKING, Final

from botocore.exceptions import ClientError

from handlers.common.aws import denial
from handlers.common.metrics import emit
from handlers.common.redaction import make_logger
from handlers.common.settings import SettingError

if TYPE_CHECKING:
    from collections.abc import Mapping

    from handlers.common.metrics import Metric

logger: Final = make_logger()


def set_order(order_id: str | None, request_id: str | None = None) -> None:
    """From here on, this thread's log lines are about this order, or about none.

    The steps of the saga log the order's id under the same key, so one search finds everything from the POST to the
    end. ``request_id`` is API Gateway's, as in the access log.
    """
    logger.thread_safe_clear_keys()
    known = {"correlation_id": order_id, "request_id": request_id}
    logger.thread_safe_append_keys(**{key: value for key, value in known.items() if value is not None})


def count_and_log(metric: Metric, message: str, **more: str) -> None:
    """Count and log something in one line. Log lines are what costs most in a POST."""
    emit(metric, texts={"level": "INFO", "message": message, **logger.thread_safe_get_current_keys(), **more})


def describe(error: BaseException) -> Mapping[str, str]:
    """What may be logged of an exception."""
    description = {"error": type(error).__name__}
    if isinstance(error, ClientError):
        description["code"] = error.response.get("Error", {}).get("Code", "")
        if denied := denial(error):
            description["detail"] = denied
    if isinstance(error, SettingError):
        description["detail"] = str(error)  # our own text: it names a variable and contains no value
    frames = traceback.extract_tb(error.__traceback__)
    if frames:
        description["where"] = f"{Path(frames[-1].filename).name}:{frames[-1].lineno}"
    return description
