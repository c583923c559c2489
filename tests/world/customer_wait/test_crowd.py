"""Customers who pay just before or after the deadline. tests/exhaustive has the same with a thousand."""

import pytest

from tests.kit.waiting_crowd import check_payments_around_the_deadline

pytestmark = pytest.mark.usefixtures("offered")


def test_payments_around_the_deadline_are_sold_in_time_or_take_no_money():
    check_payments_around_the_deadline(40)
