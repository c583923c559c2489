"""How rules, named losses and expected failures are declared."""

from typing import NamedTuple

ORDER_RULES = []
SHOP_RULES = []
LOSSES = []
EXPECTED = []


class Finding(NamedTuple):
    rule: str
    subject: str  # an order's name, or "the shop"
    text: str
    expected: str | None = None  # the name of the known fault


def rule(check):
    """``check`` takes an `Order` and the `Evidence`, and yields a sentence if the rule is broken."""
    ORDER_RULES.append(check)
    return check


def shop_rule(check):
    """``check`` takes the `Evidence`, and yields a sentence for each breach."""
    SHOP_RULES.append(check)
    return check


def loss(documented):
    """The function says whether this loss explains an order's end. ``documented`` begins its line in the docs."""

    def register(applies):
        LOSSES.append((documented, applies))
        return applies

    return register


def expected(*breaks):
    """A known fault of the product. The function says whether it explains that one of these rules is broken.

    It takes what the rule takes. Keep it narrow: whatever it matches is not reported.
    """

    def register(explains):
        EXPECTED.append((breaks, explains))
        return explains

    return register
