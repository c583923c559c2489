"""``make scale``: writes the tables of limits, settings and cost into docs/performance.md. It takes a second."""

from __future__ import annotations

import math
from typing import Final

from handlers.warehouse.shipments import REPORTED
from infra import ROOT
from tests.inprocess.world import Order
from tests.kit.tables import table, write
from tests.tools.scale.capacity import advice
from tests.tools.scale.events import events_bill
from tests.tools.scale.limits import limits
from tests.tools.scale.money import API_REQUEST, PRICES_OF, QUEUE_REQUESTS, SQS_REQUEST, bill
from tests.tools.scale.usage import usage_of

PAGE: Final = ROOT / "docs" / "performance.md"
VOLUMES: Final = (3_200, 100_000, 1_000_000)

_UNITS = {"sku-abc": 2}
"""What is ordered: one product."""
EVENTS: Final = "events: publisher, bus and archive"
_REPORTS: Final = tuple(REPORTED)
_LANE_A_MONTH: Final = 0.20
"""Dollars for an alarm on two metrics."""


def tables() -> dict[str, str]:
    """Each table by its place in the page."""
    order = usage_of(Order(units=_UNITS))
    refunded = sum(bill(usage_of(Order(units=_UNITS, faults={"ConfirmarPedido": "antes"}))).values())
    sold = {express: dollars(express=express) for express in (False, True)}
    total, in_the_lane = (sum(lines.values()) for lines in sold.values())
    needs = [advice(volume, order) for volume in VOLUMES]
    return {
        "limits": table(
            ["limit", "an order takes", "orders/s", "in São Paulo"],
            [
                (
                    f"[{each.name}]({each.source})" if each.source else each.name,
                    each.takes,
                    f"{each.orders:,.0f}",
                    "" if each.sao_paulo_time is None else f"{each.sao_paulo_time:,.0f}",
                )
                for each in limits(order)
            ],
        ),
        "settings": table(
            ["orders a day", *(f"{volume:,}" for volume in VOLUMES)],
            [
                ("in the busiest second", *(f"{each.peak:.1f}" for each in needs)),
                ("`ordersPerSecond`", *(each.orders_per_second for each in needs)),
                ("`requestsPerSecond`", *(f"{each.requests_per_second:,}" for each in needs)),
                ("Lambda functions at once, to ask AWS for", *(f"{each.lambdas:,}" for each in needs)),
                ("requests a second to each endpoint of your gateway", *(each.gateway_endpoint for each in needs)),
                ("requests a second to your gateway, in all", *(each.gateway for each in needs)),
                ("share of one SKU in a sale, at most", *(f"{each.sku_share:.0%}" for each in needs)),
                (
                    "US$ a month, without [the fixed part](#cost)",
                    *(f"{total * volume * 30 / 1e6:,.0f}" for volume in VOLUMES),
                ),
                ("the same with `expressLane`", *(f"{in_the_lane * volume * 30 / 1e6:,.0f}" for volume in VOLUMES)),
            ],
        ),
        "bill": table(
            ["US$ per million orders", "Standard", "with `expressLane`"],
            [
                *((name, *(f"{lines[name]:.2f}" for lines in sold.values())) for name in sold[False]),
                ("**all sold**", f"**{total:.2f}**", f"**{in_the_lane:.2f}**"),
                ("the same without events", *(f"{sum(lines.values()) - lines[EVENTS]:.2f}" for lines in sold.values())),
                ("a tenth declined, with events", *(f"{mixed(0.1, express=express):.2f}" for express in sold)),
                ("the warehouse, in addition", *[f"{warehouse():.2f}"] * 2),
            ],
        )
        + f"\n\nPrices of {PRICES_OF}. On the Standard machine, an order that cannot be confirmed and is undone costs "
        f"{refunded / sum(bill(order).values()):.1f} times as much.\n\n{_when_the_lane_pays(total - in_the_lane)}",
    }


def dollars(card: str = "tok-ok", *, express: bool) -> dict[str, float]:
    """The bill of a million orders with this card, by service."""
    usage = usage_of(Order(units=_UNITS, card_token=card), express=express)
    return bill(usage) | {EVENTS: events_bill(card, express=express)}


def mixed(declined: float, *, express: bool) -> float:
    """The whole bill of a million orders, of which this share is declined."""
    shares = {"tok-ok": 1 - declined, "tok-forcar-recusa": declined}
    return sum(share * sum(dollars(card, express=express).values()) for card, share in shares.items())


def warehouse() -> float:
    """Its message and its three reports, with their events."""
    totals = [
        sum(bill(usage_of(Order(units=_UNITS), reports=reports)).values()) + events_bill(reports=reports)
        for reports in ((), _REPORTS)
    ]
    return totals[1] - totals[0] + len(_REPORTS) * API_REQUEST + QUEUE_REQUESTS * SQS_REQUEST


def _when_the_lane_pays(saved: float) -> str:
    extra = mixed(1, express=True) - mixed(1, express=False)
    return (
        f"**[The Express lane](express.md) pays from {math.ceil(_LANE_A_MONTH / saved * 1e6 / 30)} orders a day**, "
        f"which cover its alarm, unless more than {saved / (saved + extra):.0%} of the cards are declined. "
        f"It saves US$ 100 a month from {round(100 / saved * 1e6 / 30, -3):,.0f} orders a day."
    )


if __name__ == "__main__":
    write(PAGE, tables())
