"""A thousand customers who pay just before or after the deadline."""

from tests.kit.waiting_crowd import check_payments_around_the_deadline


def test_payments_around_the_deadline_are_sold_in_time_or_take_no_money(offered):
    check_payments_around_the_deadline(1000)
