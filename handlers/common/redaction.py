"""Masks card numbers and card tokens in the logs, in case our code or a library ever logs one.

Each record of every logger (ours, boto3's, Chalice's) has its message and traceback masked as it is made. What
Powertools writes is masked once more, field by field, because it adds fields later.
"""

from __future__ import annotations

import json
import logging
from typing import TYPE_CHECKING, Any, Final, cast

from aws_lambda_powertools import Logger

from handlers.common.cards import TOKEN, TOKEN_PREFIXES, card_numbers

if TYPE_CHECKING:
    from collections.abc import Mapping

CARD_REMOVED: Final = "[card removed]"
TOKEN_REMOVED: Final = "[token removed]"  # noqa: S105 - takes the place of a token

_plain: Final = logging.Formatter()


def make_logger() -> Logger:
    """The process's logger. From here on, every logger masks card data."""
    install()
    return Logger(utc=True, json_serializer=serialize)


def install() -> None:
    """Mask the records of every logger from now on."""
    logging.setLogRecordFactory(_Masked)


def mask(text: str) -> str:
    """``text`` without card numbers and card tokens."""
    # Looking for three letters first is ten times faster than the pattern, and nearly every text lacks them.
    masked = TOKEN.sub(TOKEN_REMOVED, text) if any(prefix in text for prefix in TOKEN_PREFIXES) else text
    # From the end, so that the earlier positions stay right.
    for start, end in reversed(_merged(sorted(card_numbers(masked)))):
        masked = masked[:start] + CARD_REMOVED + masked[end:]
    return masked


def serialize(record: Mapping[str, object]) -> str:
    """A record as one line of JSON, each name and value masked.

    Not the whole line at once: the digits of two fields are not one number.
    """
    return json.dumps(mask_tree(record), ensure_ascii=False, separators=(",", ":"))


class _Masked(logging.LogRecord):
    """A record with its message and traceback masked."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.exc_info:
            # Formatters use this text if it is set. Otherwise they format the exception themselves.
            self.exc_text = mask(_plain.formatException(self.exc_info))

    def getMessage(self) -> str:  # noqa: N802 - logging calls it so
        return mask(super().getMessage())


def mask_tree(value: object) -> object:
    """``value`` as JSON can hold it, each name and value in it masked."""
    if isinstance(value, str):
        return mask(value)
    if isinstance(value, dict):
        return {mask(str(key)): mask_tree(inner) for key, inner in cast("dict[object, object]", value).items()}
    if isinstance(value, list | tuple | set | frozenset):
        return [mask_tree(inner) for inner in cast("list[object]", value)]
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, int | float):
        return value if mask(str(value)) == str(value) else CARD_REMOVED
    return mask(str(value))


def _merged(places: list[tuple[int, int]]) -> list[tuple[int, int]]:
    merged: list[tuple[int, int]] = []
    for start, end in places:
        if merged and start < merged[-1][1]:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        else:
            merged.append((start, end))
    return merged
