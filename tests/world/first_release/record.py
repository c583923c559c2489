"""Writes states.jsonl: every kind of row that the first release's own code leaves, at any moment of any crash test.

It runs on that release's packages, not on these:

    git archive 7252e86 | tar -x -C OLD
    PYTHONPATH=OLD:OLD/api .venv/bin/python tests/world/first_release/record.py
"""

import json
from dataclasses import replace
from pathlib import Path

from chalicelib.consulta import visao

from handlers.domain.orders import Pedidos
from tests.exhaustive.crash.points import fewer_points, spread
from tests.exhaustive.crash.scenarios import SCENARIOS, run
from tests.inprocess.functions import ESTOQUE, PEDIDOS, installed
from tests.inprocess.world import Order, World
from tests.kit.dynamo import FakeDynamo

states = {}
outside = World.outside


def kind(row, product):
    """What tells one state from another: attributes and statuses, but no times, ids or error texts."""
    entry = (product or {}).get("reservas", {"M": {}})["M"].get("p-1")
    maps = [row.get(name, {"M": {}})["M"] for name in ("cobranca", "estorno", "caso")]
    return repr(
        (
            row["status"],
            sorted(row.keys() - {"falhas", "reenvio"}),
            [[one.get(name) for name in ("estado", "duvidosa", "motivo", "pendencias")] for one in maps],
            entry and int(entry["N"]) > 0,
            product and "reservas" in product,
            row["quantidade"],
        )
    )


def recording(world, name, effect):
    def recorded():
        answer = effect()
        if name in ("put_item", "update_item"):
            note(world)
        return answer

    return outside(world, name, recorded)


def note(world):
    row = world.row("p-1")
    product = world.tables[ESTOQUE].get(row["sku"]["S"])
    if (key := kind(row, product)) in states:
        return
    orders = Pedidos(FakeDynamo({PEDIDOS: "pedidoId"}, world.tables).client, PEDIDOS, agora=lambda: world.now)
    state = {"now": int(world.now), "get": visao(orders.ler_resumo("p-1"), ""), "order": row, "product": product}
    states[key] = json.dumps(state, ensure_ascii=False, separators=(",", ":"))


if __name__ == "__main__":
    World.outside = recording
    uneven = replace(SCENARIOS[0], name="uneven", order=Order(quantidade=3, valor_centavos=10_000))
    scenarios = {scenario.name: scenario for scenario in SCENARIOS}
    with installed() as here:
        run(here, uneven)
        calls = {name: run(here, scenario).world.calls for name, scenario in scenarios.items()}
        for name, points in spread({name: fewer_points(made) for name, made in calls.items()}, calls, each=1).items():
            for point in points:
                run(here, scenarios[name], point)
    Path(__file__).with_name("states.jsonl").write_text("".join(f"{states[key]}\n" for key in sorted(states)))
