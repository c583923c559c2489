"""`handlers.order.row` is the whole row: a reader needs no other file to know what an order may hold."""

from handlers.common.expressions import Attribute
from handlers.order import row
from infra.order_saga.permissions import policies_of


def test_roles_and_machines_know_exactly_the_attributes_of_the_row():
    granted = {
        name
        for policy in policies_of("prod", "us-east-1", "123456789012").values()
        for statement in policy["Statement"]
        if any("table/cesta-pedidos" in resource for resource in statement.get("Resource", ()))
        for name in statement.get("Condition", {}).get("ForAllValues:StringEquals", {}).get("dynamodb:Attributes", ())
    }
    assert granted == {value for value in vars(row).values() if isinstance(value, Attribute)}
