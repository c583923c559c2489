"""The check of the gateway's keys. What needs the simulator's server is in tests/stack/test_doctor_keys.py."""

from tests.kit.stubbed_aws import checked


def test_the_functions_of_an_older_release_get_no_order(aws):
    error = {"errorType": "ErroInesperado", "errorMessage": "order unknown: entrada must be an object"}
    keys, (found,) = checked(aws, error, FunctionError="Unhandled")
    assert (found.result, found.next_step, keys.cards) == ("not_made", "`pulumi up -s dev`", ())
