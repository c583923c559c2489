"""The clients are made faster than botocore makes them, and are the same."""

import botocore.session
import pytest
from botocore.exceptions import DataNotFoundError

from handlers.common import aws


@pytest.mark.parametrize("service", ["dynamodb", "events", "lambda", "sqs", "ssm", "stepfunctions"])
@pytest.mark.parametrize("kind", ["service-2", "endpoint-rule-set-1"])
def test_our_loader_reads_the_models_that_botocores_own_reads(service, kind):
    ours, theirs = (one.get_component("data_loader") for one in (aws._session(), botocore.session.get_session()))
    assert ours.load_service_model(service, kind) == theirs.load_service_model(service, kind)


def test_a_service_that_does_not_exist_is_named():
    with pytest.raises(DataNotFoundError, match="dinamodb"):
        aws._session().get_service_model("dinamodb")
