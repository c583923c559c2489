"""A shop on the last release follows docs/upgrading.md while it sells. Each test goes on where the one before ended.

The emulator and the gateway are today's. The program, functions, boundary and commands are first the release's own.
"""

import json
import os
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import replace
from unittest.mock import patch

import pytest
import urllib3

from infra import ROOT
from infra.acceptance.workbench import Workbench
from infra.local.aws.emulator import enforce_return_values
from infra.local.running import announce, embedded
from infra.order_saga.kept import in_flight, label_of
from infra.settings import stack_file
from tests.compatibility.facts import breaks, grouped, json_keys, stateful_resources
from tests.kit.books import violations
from tests.kit.markdown import blocks, commands_of
from tests.release.shop import CONFIRMED, UNDONE, UNITS, Shop
from tests.tools.required import missing

RELEASE = "8f1e79e"
GUIDE = ROOT / "docs/upgrading.md"
CASES = ("held-old", "stopped-old")
BOUNDARY = """
import json, sys
from policies.account import boundary
from policies.stack import Stack
print(json.dumps(boundary(Stack("cesta-local", *sys.argv[1:], embedded=True))))
"""


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    archive = subprocess.run(["git", "archive", RELEASE], cwd=ROOT, capture_output=True)
    if archive.returncode:
        missing(f"commit {RELEASE} (git fetch --unshallow)")
    folder = tmp_path_factory.mktemp("release")
    subprocess.run(["tar", "-x"], cwd=folder, input=archive.stdout, check=True)
    return folder


@pytest.fixture(scope="module")
def today(request, checkout, tmp_path_factory):
    """A terminal in today's tree, on a stack with nothing deployed. It has the release's settings, and keeps data."""
    with patch("infra.settings.ROOT", checkout):
        settings = stack_file("local") | {"cesta:disposable": "false"}
    empty = {"_load_program": lambda: lambda: None, "seed": lambda *_: None}
    with patch.multiple("infra.local.stack", stack_file=lambda _: settings, **empty):
        terminal = request.getfixturevalue("terminal")
    # Commands look for the running stack in the temporary folder, and must find no other.
    folder = tmp_path_factory.mktemp("tmp") / "stack"
    folder.mkdir(mode=0o700)
    announce(terminal.stack.endpoints(), folder, os.getpid())
    return replace(terminal, environment={**terminal.environment, "TMPDIR": str(folder.parent)})


@pytest.fixture(scope="module")
def old(today, checkout):
    """A terminal in the release's tree, which is deployed."""
    old = replace(today, project=checkout, environment={**today.environment, "PYTHONPATH": str(checkout)})
    stricter_checks(old.stack, "off")
    attach_boundary(old)
    old.up()
    return old


@pytest.fixture(scope="module")
def shop(old):
    shop = Shop(Workbench(embedded(old.stack.endpoints())))
    shop.bench.remove_sku(shop.sku)  # today's code wrote that row
    receive(old, shop)
    sell(shop, "old")
    shop.park(*CASES)
    shop.settled_but(*CASES)
    return shop


@pytest.fixture(scope="module")
def answers(old, shop):
    """What the release's API and commands answered."""
    return {"api": api_answers(shop), "keys": printed_keys(old, *reading_commands(shop))}


@pytest.fixture(scope="module")
def deployed(old):
    resources = json.loads(old.pulumi("stack", "export"))["deployment"]["resources"]
    return grouped(stateful_resources((one["urn"], one.get("inputs")) for one in resources))


def stricter_checks(stack, switch):
    """The release makes calls that AWS and Stripe refuse. With these checks on, it could not sell."""
    enforce_return_values(stack.aws, enforced=switch == "on")
    assert urllib3.request("POST", f"{stack.gateway_url}/_simulator/version-check/{switch}", body=b"").status == 200


def attach_boundary(terminal):
    """The administrator's step, with that tree's boundary in its form for the emulator."""
    aws = terminal.stack.aws
    aws.client("iam").create_policy_version(
        PolicyArn=terminal.stack.config["cesta:permissionsBoundary"],
        PolicyDocument=terminal.run(sys.executable, "-c", BOUNDARY, aws.region, aws.account_id),
        SetAsDefault=True,
    )


def cesta(terminal, *arguments):
    return terminal.run(sys.executable, "-m", "infra.cli", *arguments)


def receive(terminal, shop):
    cesta(terminal, "stock", "receive", shop.sku, str(UNITS), "--price", "140.00", "--delivery", "nf-1")


def sell(shop, release):
    shop._place(f"sold-{release}", CONFIRMED)
    shop._place(f"declined-{release}", UNDONE, card="tok-forcar-recusa")
    shop._place(f"voided-{release}", UNDONE, falhas={"ConfirmarPedido": "antes"})


def api_answers(shop):
    door, api = shop.bench.front_door, shop.bench.target.api
    names = ("sold-old", "declined-old", "voided-old", *CASES)
    replies = {name: door.request("GET", f"{api}/pedidos/{shop.id(name)}") for name in names}
    replies["repeated POST"] = door.post(shop.bench.order("sold-old", shop.sku))
    assert {reply.status for reply in replies.values()} <= {200, 202}
    may_change = ("mensagem", "atualizadoEm")
    return grouped(
        (name, key if key in may_change else f"{key} = {value}")
        for name, reply in replies.items()
        for key, value in reply.body.items()
    )


def reading_commands(shop):
    orders = [f"order {shop.id(name)}" for name in ("sold-old", "held-old")]
    return [*orders, "cases list", "cases audit", "stock list", "alarms", "leftovers"]


def printed_keys(terminal, *commands):
    said = {command: cesta(terminal, *command.split(), "--json").splitlines()[-1] for command in commands}
    return grouped((command, key) for command, line in said.items() for key in json_keys(json.loads(line)))


def losses(terminal, deployed):
    """What `pulumi up` would take from tables, indexes, queues and machines. A rebuilt index shows as an update."""
    said = terminal.pulumi("preview", "--json", "--show-sames")
    steps = json.loads(said[said.index("{\n") :])["steps"]
    staying = ((step["urn"], step["newState"].get("inputs")) for step in steps if step["op"] in ("same", "update"))
    return breaks(deployed, grouped(stateful_resources(staying)))


def steps_of_the_guide():
    """The commands in its section on this release, for the local stack."""
    lines = GUIDE.read_text().splitlines()
    headings = [number for number, line in enumerate(lines) if line.startswith("## ")]
    start = next(number for number in headings if RELEASE in lines[number])
    end = headings[headings.index(start) + 1]
    found = [one for block in blocks(GUIDE) if start < block.line <= end for one in commands_of(block, frozenset())]
    return [["local" if word == "prod" else word for word in command.words] for command in found]


@contextmanager
def mistake(terminal, file, right, wrong):
    before = (terminal.project / file).read_text()
    terminal.edit(file, right, wrong)
    try:
        yield
    finally:
        (terminal.project / file).write_text(before)


def test_a_renamed_table_would_be_noticed(today, deployed):
    with (
        mistake(today, "infra/components/tables.py", "name=names.stock_table", 'name="cesta-local-produtos"'),
        pytest.raises(AssertionError, match=r"unable to replace resource .*table:Table"),
    ):
        losses(today, deployed)


def test_a_changed_index_would_be_noticed(today, deployed):
    with mistake(today, "infra/components/tables.py", '["criadoEm", "esperaDesde"]', '["criadoEm"]'):
        (loss,) = losses(today, deployed)
    assert "lost index pendentes" in loss


def test_the_guide_upgrades_an_open_shop_and_replaces_nothing_that_holds_data(today, shop, deployed, answers):
    steps = steps_of_the_guide()
    assert [words[1] for words in steps if words[0] == "pulumi"] == ["preview", "up"]
    for words in steps:
        match words:
            case ["cesta", "policies", "show", "boundary", *_]:
                attach_boundary(today)
            case ["pulumi", "preview", *_]:
                assert losses(today, deployed) == []
            case ["pulumi", "up", *_]:
                with shop.caught_by("upgrade"):
                    today.up()
                stricter_checks(today.stack, "on")
            case ["cesta", *arguments]:
                cesta(today, *arguments)
            case _:
                pytest.fail(f"The guide has a step that this test cannot follow: {words}")


def test_the_api_and_the_commands_answer_about_old_orders_as_before(today, shop, answers):
    assert breaks(answers["api"], api_answers(shop)) == []
    assert breaks(answers["keys"], printed_keys(today, *reading_commands(shop))) == []


def test_a_removed_json_key_would_be_noticed(today, answers):
    with mistake(today, "infra/cli/cases.py", '"left_open": found.left_open,', ""):
        keys = answers["keys"] | printed_keys(today, "cases list")
    assert breaks(answers["keys"], keys) == ["cases list: lost .left_open"]


def test_every_order_ends_right_and_the_books_balance(today, shop):
    sell(shop, "new")
    receive(today, shop)  # the same delivery, which must not count again
    shop.retry(*CASES)
    books = shop.settled_but()
    assert {name: books.orders[shop.id(name)]["status"] for name in shop.ends} == shop.ends
    assert violations(books, {shop.sku: UNITS}) == []

    def announced(name):
        row = shop.bench.row(shop.id(name))
        return [entry.get("tipo", entry["status"]) for entry in row.get("eventos", [])[: row.get("publicados", 0)]]

    for name in ("sold-new", "charging-upgrade"):
        shop.bench.wait(f"PedidoPago of {name}", lambda name=name: "PedidoPago" in announced(name) or None, str)
    assert announced("sold-old") == []

    def version(name):
        execution = shop.bench.end(shop.id(name))
        assert execution.status == "SUCCEEDED", name
        described = shop.bench.target.sfn.describe_state_machine_for_execution(executionArn=execution.arn)
        return label_of(json.loads(described["definition"]))

    assert {version(name) for name in ("held-old", "charging-upgrade", "retrying-upgrade")} == {version("sold-old")}
    assert version("sold-new") == in_flight()[-1].label


def test_only_support_cancels_an_order_that_the_old_release_sold(today, shop):
    order_id = shop.id("sold-old")
    assert shop.bench.front_door.cancel(order_id, {}, key="k").body["type"].endswith(":fale-com-a-loja")
    cesta(today, "cancel", order_id, "--restock", "--by", "ana", "--why", "returned")
    books = shop.settled_but()
    assert shop.bench.front_door.get(order_id).body["estornadoCentavos"] == books.orders[order_id]["valorCentavos"]
    assert violations(books, {shop.sku: UNITS}) == []


def lane_switched(terminal, shop, on):
    """An order that is placed afterwards, once all have ended."""
    terminal.pulumi("config", "set", "cesta:expressLane", on)
    with shop.open():
        terminal.up()
    shop._place(f"lane-{on}", CONFIRMED)
    shop._place(f"declined-{on}", UNDONE, card="tok-forcar-recusa")
    books = shop.settled_but()
    assert {name: books.orders[shop.id(name)]["status"] for name in shop.ends} == shop.ends
    assert violations(books, {shop.sku: UNITS}) == []
    return shop.id(f"lane-{on}")


def old_arrow_refused(terminal):
    saga = terminal.project / "infra/order_saga/in_flight" / f"{in_flight()[-1].number + 1}.json"
    with mistake(terminal, "infra/order_saga/definition.py", '    express=saga.HandOver("', '    # ("'):
        cesta(terminal, "saga", "keep")
        said = terminal.pulumi("preview", "--config", "cesta:expressLane=false", fails=True)
    saga.unlink()
    return "while Express may still hand orders over" in said


def test_the_express_lane_is_switched_on_while_orders_run(today, shop):
    assert shop.bench.execution(lane_switched(today, shop, "true")) is None


def test_no_rollback_goes_behind_the_lane_while_it_is_on(today, old):
    old.pulumi("config", "rm", "cesta:expressLane")
    assert "switch-expressLane-off-before-this-rollback" in old.pulumi(
        "preview",
        *(f"--exclude=**::*{kept}*" for kept in ("cancelamento", "devolver", in_flight()[-1].label)),
        fails=True,
    )
    assert old_arrow_refused(today)


def test_the_lane_is_switched_off_while_orders_run_and_still_counts_for_a_while(today, shop):
    assert shop.bench.execution(lane_switched(today, shop, "false")) is not None
    machines = shop.bench.target.sfn.list_state_machines()["stateMachines"]
    assert {machine["type"] for machine in machines} == {"STANDARD"}
    assert old_arrow_refused(today)
