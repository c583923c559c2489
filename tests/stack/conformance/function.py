"""The function the experiments invoke: its event says what it does."""

from __future__ import annotations

import io
import zipfile

HANDLER = "probe.handler"

_SOURCE = """
import os

def handler(event, context):
    if "Records" in event:
        return {"batchItemFailures": [{"itemIdentifier": ""}]}
    if "error" in event:
        raise type(event["error"], (Exception,), {})("on purpose")
    if "write" in event:
        import boto3  # not above: most calls need none, and it is what makes a first call slow
        item = {"id": {"S": event["write"]}}
        boto3.client("dynamodb").put_item(TableName=os.environ["TABLE"], Item=item)
    return {"text": "x" * event.get("bytes", 0)}
"""


def archive() -> bytes:
    """The function's package, as for Lambda's own Python runtime."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as file:
        file.writestr("probe.py", _SOURCE)
    return buffer.getvalue()
