"""docs/asyncapi.yaml, read strictly: listeners must ignore a field that it does not name, and our tests do not."""

from functools import cache

import jsonschema_rs
import yaml

from infra import ROOT

DOCUMENT = yaml.safe_load((ROOT / "docs" / "asyncapi.yaml").read_text(encoding="utf-8"))
MESSAGES = DOCUMENT["channels"]["bus"]["messages"]


def checked(event):
    """The event, if it is as documented."""
    kind = event["detail-type"]
    assert kind in MESSAGES, f"add {kind} to docs/asyncapi.yaml"
    errors = [error.message for error in _validator(kind).iter_errors(event)]
    parts = (DOCUMENT["components"]["schemas"]["Detail"], MESSAGES[kind]["payload"]["properties"]["detail"])
    errors += event["detail"].keys() - {name for part in parts for name in part["properties"]}
    assert not errors, f"docs/asyncapi.yaml says otherwise of {kind}: {errors}"
    return event


@cache
def _validator(kind):
    schema = {**MESSAGES[kind]["payload"], "components": DOCUMENT["components"]}
    return jsonschema_rs.Draft7Validator(schema, validate_formats=True)
