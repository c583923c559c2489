"""SES's rules for a sender, which the emulator does not enforce."""

import json
import runpy
import shutil
from email.header import decode_header, make_header

import pulumi
import pytest

from infra import ROOT
from tests.program.dry_run import run_program


def declared(tmp_path, sender, topic="topic"):
    copy = shutil.copytree(ROOT / "docs/examples/mail", tmp_path / "mail")
    values = {"sender": sender, "eventBusName": "bus", "addressFunctionArn": "function", "alarmTopicArn": topic}

    def program():
        runpy.run_path(str(copy / "__main__.py"))

    return run_program("dev", {f"order-mail:{key}": value for key, value in values.items()}, what=program)


@pytest.mark.parametrize("sender", ["loja@example.com", "Empório São João <loja@example.com>"])
def test_ses_gets_ascii_and_the_role_names_the_bare_address(tmp_path, sender):
    run = declared(tmp_path, sender)
    (function,), (policy,) = run.of("lambda/function:Function"), run.of("iam/rolePolicy:RolePolicy")
    source = function.inputs["environment"]["variables"]["SENDER"]
    assert source.isascii()
    assert str(make_header(decode_header(source))) == sender
    condition = json.loads(policy.inputs["policy"])["Statement"][-1]["Condition"]
    assert condition == {"StringEqualsIfExists": {"ses:FromAddress": "loja@example.com"}}


def test_a_sender_without_an_address_is_refused(tmp_path):
    with pytest.raises(pulumi.RunError, match="must look like"):
        declared(tmp_path, "Loja")


def test_cestas_own_topic_is_refused_because_the_alarm_could_not_publish_to_it(tmp_path, prod):
    with pytest.raises(pulumi.RunError, match="a topic of your own"):
        declared(tmp_path, "loja@example.com", prod.exports["topicArn"])
