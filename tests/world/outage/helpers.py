from botocore.exceptions import ClientError

from tests.inprocess.promises import broken_at_rest


def text(world, attribute, order_id="p-1"):
    return world.row(order_id).get(attribute, {}).get("S")


def all_sold(shop):
    assert shop.count("status") == {"CONFIRMADO": len(shop.orders)}
    assert not shop.count("lista")
    assert broken_at_rest(shop) == []


def deny(world, operation, when):
    """DynamoDB refuses those requests; returns the list of them."""
    real, denied = getattr(world.dynamo, operation), []

    def call(**request):
        if when(request):
            denied.append(request)
            raise ClientError({"Error": {"Code": "AccessDeniedException"}}, operation)
        return real(**request)

    setattr(world.dynamo, operation, call)
    return denied
