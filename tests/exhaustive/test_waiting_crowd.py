"""A thousand customers who pay just before or after the deadline."""

from tests.kit.shop import offering
from tests.world.customer_wait.crowd import check_payments_around_the_deadline


def test_payments_around_the_deadline_are_sold_in_time_or_take_no_money():
    with offering():
        check_payments_around_the_deadline(1000)
