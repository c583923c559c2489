"""The panel without a server or a browser."""

import html

from infra.ops.panel.app import create_app
from infra.ops.panel.doors import Laptop

HOME = "http://127.0.0.1:4680"


class AnybodyAs(Laptop):
    """A laptop whose every connection is the user's own."""

    def who(self, environ):
        return self.person


def page(stack, path, language="en"):
    """A page of the panel, as text."""
    client = create_app(stack, AnybodyAs(4680, "joana")).test_client()
    answer = client.get(path, base_url=HOME, query_string={"lang": language})
    if answer.status_code != 200:
        raise LookupError(f"{path}: {answer.status}\n{answer.text}")
    return html.unescape(answer.text)
