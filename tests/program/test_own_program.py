"""Cesta inside a shop's own Pulumi program."""

from pathlib import Path

import pulumi
import pulumi_aws as aws

from infra.program import program
from tests.program.harness import ACCOUNT, GATEWAY, run_program

BOUNDARY = f"arn:aws:iam::{ACCOUNT}:policy/boundary"


def cesta(**options):
    return program(lambda package: Path(f"/nowhere/{package.name}.zip"), **options)


def test_the_shops_resources_get_no_tags_boundary_or_hooks_of_cesta():
    hooks = {}

    def shop():
        aws.iam.Role("before", name="before", assume_role_policy="{}", tags={"CostCentre": "catalogue"})
        pulumi.export("region", "the shop's own")
        cesta()
        pulumi.runtime.register_stack_transformation(lambda args: hooks.update({args.name: args.opts.hooks}))
        aws.iam.Role("after", name="after", assume_role_policy="{}", tags={"CostCentre": "catalogue"})

    run = run_program("dev", GATEWAY | {"cesta:permissionsBoundary": BOUNDARY}, what=shop)
    for name in ("before", "after"):
        declared = {"name": name, "assumeRolePolicy": "{}", "tags": {"CostCentre": "catalogue"}}
        assert run.one("iam/role:Role", name).inputs == declared
    assert hooks["after"].before_delete is None
    assert run.one("iam/role:Role", "cesta-dev-api-role").inputs["permissionsBoundary"] == BOUNDARY
    assert (run.exports["region"], run.exports["ordersTable"]) == ("the shop's own", "cesta-dev-pedidos")


def test_the_shop_gets_the_outputs_and_may_tag_cestas_resources():
    def tag(args):
        if isinstance(args.resource, aws.dynamodb.Table):
            return pulumi.ResourceTransformationResult({**args.props, "tags": {"Team": "orders"}}, args.opts)
        return None

    def shop():
        pulumi.runtime.register_stack_transformation(tag)
        pulumi.export("orders", cesta(export=False)["ordersTable"])

    run = run_program("dev", GATEWAY, what=shop)
    assert run.exports == {"orders": "cesta-dev-pedidos"}
    tags = run.one("dynamodb/table:Table", "cesta-dev-pedidos").inputs["tags"]
    assert tags == {"Team": "orders", "Projeto": "cesta", "Stack": "dev"}
