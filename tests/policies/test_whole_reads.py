"""AWS does not say which condition keys a GetItem fills. Whichever it does, nobody reads an order with its tokens."""

import pytest

from infra.order_saga.permissions import policies_of
from tests.kit.iam import Request, allowed_by
from tests.policies.requests import TABLES

ORDERS = f"{TABLES}cesta-pedidos"
POLICIES = policies_of("prod", "us-east-1", "123456789012")


@pytest.mark.parametrize("action", ["dynamodb:GetItem", "dynamodb:BatchGetItem"])
@pytest.mark.parametrize("has_select", [True, False])
@pytest.mark.parametrize("key", [(), ("pedidoId",)])
def test_a_projection_passes_and_a_whole_order_is_denied(action, has_select, key):
    def readers(select, attributes):
        context = {"dynamodb:Select": has_select and select, "dynamodb:Attributes": attributes}
        request = Request(action, ORDERS, {name: value for name, value in context.items() if value})
        granting = POLICIES.keys() - {"boundary"}
        return {name for name in granting if allowed_by(POLICIES[name], request)}

    assert {"support", "conciliador"} <= readers("SPECIFIC_ATTRIBUTES", (*key, "status"))
    assert readers("ALL_ATTRIBUTES", key) == set()
