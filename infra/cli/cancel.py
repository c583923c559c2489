"""``cesta cancel``: support cancels a confirmed order."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

import click

from infra.cli.cases import decision_options, result_of
from infra.cli.command import Command, Found, change
from infra.cli.orders import ID


def _units(_context: click.Context, _option: click.Parameter, values: tuple[str, ...]) -> dict[str, int]:
    from handlers.order.sku import valid_sku

    units: dict[str, int] = {}
    for value in values:
        code, _, count = value.rpartition("=")
        try:
            sku, quantity = valid_sku(code), int(count)
        except ValueError:
            raise click.BadParameter("write SKU=N, such as sku-abc=2") from None
        if quantity < 1 or sku in units:
            raise click.BadParameter("name each SKU once, with 1 unit or more")
        units[sku] = quantity
    return units


@click.command(cls=Command)
@ID
@click.option("--item", "units", metavar="SKU=N", multiple=True, callback=_units, help="may be repeated; default: all")
@click.option("--restock", is_flag=True, help="put the units back on sale; those that were never packed always are")
@decision_options
def cancel(*, order_id: str, units: dict[str, int], restock: bool, by: str, why: str, **how: Any) -> Found:
    """Cancel and refund confirmed order ID, or some of its units."""
    from infra.ops.cancellation.proposal import propose, read_sale
    from infra.ops.cases.case_decisions import follow, who_asks
    from infra.ops.orders.describe import describe
    from infra.ops.orders.order import read_order
    from infra.ops.phrases.render import render
    from infra.ops.phrases.words import Words

    stack, decision = change(how["stack_name"]), None
    proposal = propose(read_sale(stack, order_id), units, restock=restock)
    click.echo("\n".join(Words().say("effect", effect) for effect in proposal.effects), err=True)
    if not how["dry_run"]:
        with suppress(KeyboardInterrupt):
            decision = proposal.submit(stack, by=by, why=why, origin=f"cesta cancel, {who_asks(stack)}")
            *_, decision = follow(stack, decision, seconds=how["wait"])
    view: dict[str, Any] = {
        "stack": stack.name,
        "id": decision.id if decision else None,
        "plan": proposal.effects,
        "result": "simulated" if how["dry_run"] else result_of(decision),
        "order": describe(read_order(stack, order_id), stack),
    }
    return Found(view, lambda: render("decision.txt", **view), good=view["result"] in {"simulated", "done"})
