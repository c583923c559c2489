"""Definitions are found where people keep them, with the line of each state."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

import pytest

from sagaproof.errors import DefinitionError
from sagaproof.sources import Source, find

if TYPE_CHECKING:
    from pathlib import Path


STATE = {"Type": "Task", "Resource": "${Charge.Arn}", "End": True}
CHARGE: dict[str, Any] = {"StartAt": "Charge", "States": {"Charge": STATE}}
TEXT = json.dumps(CHARGE, indent=2)
INDENTED = TEXT.replace("\n", "\n        ")


def one(folder: Path) -> Source:
    [source] = find([folder])
    assert source.error is None, source.error
    return source


SAM = """
Resources:
  Payment:
    Type: AWS::Serverless::StateMachine
    Properties:
      Definition:
        StartAt: Charge
        States:
          Charge:  # takes the money
            Type: Task
            Resource: !GetAtt Charge.Arn
            End: true
"""
SERVERLESS = """
stepFunctions:
  stateMachines:
    Payment:
      name: payment-${self:provider.stage}
      definition:
        StartAt: Charge
        States:
          Charge:
            Type: Task
            Resource:
              Fn::GetAtt: [Charge, Arn]
            End: true
"""
SUB = f"""
Resources:
  Payment:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      DefinitionString: !Sub |
        {INDENTED}
"""
JOIN = json.dumps(
    {"Resources": {"Payment": {"Properties": {"DefinitionString": {"Fn::Join": ["\n", TEXT.split("\n")]}}}}}, indent=1
)
CDK = json.dumps(
    {
        "Resources": {
            "Payment": {
                "Properties": {
                    "DefinitionString": {
                        "Fn::Join": [
                            "",
                            [
                                '{"StartAt":"Charge","States":{"Charge":{"Type":"Task","Resource":"',
                                {"Fn::GetAtt": ["Charge", "Arn"]},
                                '","End":true}}}',
                            ],
                        ]
                    }
                }
            }
        }
    },
    indent=1,
)


@pytest.mark.parametrize(
    ("name", "text", "line"),
    [
        ("template.yaml", SAM, 9),
        ("template.yml", SUB, 10),
        ("serverless.yml", SERVERLESS, 9),
        ("template.json", JOIN, 12),
        ("cdk.template.json", CDK, 9),
    ],
    ids=["SAM", "DefinitionString", "Serverless", "Fn::Join", "CDK"],
)
def test_a_definition_inside_a_template_is_found_with_its_name_and_lines(
    tmp_path: Path, name: str, text: str, line: int
) -> None:
    (tmp_path / name).write_text(text)
    source = one(tmp_path)
    assert (source.name, source.definition) == ("Payment", CHARGE)
    assert source.line("Charge") == line


def test_a_file_that_a_template_names_is_read_once_and_filled_in(tmp_path: Path) -> None:
    (tmp_path / "saga.asl.json").write_text(TEXT.replace("Charge.Arn", "Function"))
    (tmp_path / "template.yaml").write_text(
        "Resources:\n  Payment:\n    Properties:\n      DefinitionUri: saga.asl.json\n"
        "      DefinitionSubstitutions:\n        Function: !Sub 'arn:${AWS::Partition}:states:::sns:publish'\n"
    )
    source = one(tmp_path)
    assert (source.name, source.path.name, source.line("Charge")) == ("Payment", "saga.asl.json", 4)
    assert source.definition is not None
    assert source.definition["States"]["Charge"]["Resource"] == "arn:${AWS::Partition}:states:::sns:publish"


def test_a_machine_kept_in_a_file_of_its_own_is_found_through_serverless_yml(tmp_path: Path) -> None:
    (tmp_path / "machines").mkdir()
    (tmp_path / "machines" / "payment.yml").write_text("name: payment\ndefinition:\n  " + json.dumps(CHARGE))
    (tmp_path / "serverless.yml").write_text(
        "stepFunctions:\n  stateMachines:\n    Payment: ${file(machines/payment.yml)}\n"
    )
    assert one(tmp_path).name == "Payment"


def test_a_file_that_a_build_will_make_is_no_mistake(tmp_path: Path) -> None:
    (tmp_path / "template.yaml").write_text("Resources: {Payment: {Properties: {DefinitionUri: build/saga.json}}}")
    assert find([tmp_path]) == []


def test_folders_are_searched_without_copies_and_other_files(tmp_path: Path) -> None:
    for place in ("saga.json", "node_modules/saga.json", ".aws-sam/saga.json", "saga.py"):
        (tmp_path / place).parent.mkdir(exist_ok=True)
        (tmp_path / place).write_text(TEXT)
    (tmp_path / "package.json").write_text('{"name": "StartAt"}')
    assert one(tmp_path).path == tmp_path / "saga.json"


@pytest.mark.parametrize(
    "text",
    [
        TEXT.replace('"End"', '"TimeoutSeconds": ${seconds}, "End"'),
        TEXT.replace('"End"', '"TimeoutSeconds": {{ seconds }}, "End"'),
        TEXT.replace('"End"', '"Parameters": {"a": ${jsonencode({b = 1})}}, "End"'),
        TEXT.replace("true", "true,"),
        "\ufeff" + TEXT,
        "StartAt: Yes\nStates:\n  Yes:\n    Type: Task\n    Resource: {{ arn }}\n    End: true\n",
    ],
    ids=["unquoted number", "Jinja", "unquoted object", "a comma too many", "byte order mark", "YAML's Yes"],
)
def test_what_deployment_tools_accept_is_read(tmp_path: Path, text: str) -> None:
    (tmp_path / "saga.asl.json").write_text(text, encoding="utf-8")
    assert one(tmp_path).definition


@pytest.mark.parametrize(
    ("content", "line", "said"),
    [
        ("StartAt: Cobrança".encode("latin-1"), 1, "not UTF-8"),
        (TEXT.replace("{\n", "{\n{\n", 1).encode(), 2, "JSON cannot be read"),
        (TEXT.replace('"Type"', '"End": false,\n"Type"').encode(), 8, "'End' appears twice"),
        (b"StartAt: A\nStates:\n  A: {}\n  A: {}\n", 4, "'A' appears twice"),
        (b"StartAt: A\nStates: &all\n  - *all\n", 2, "cannot be read"),
    ],
    ids=["Latin-1", "JSON", "a key twice in JSON", "a key twice in YAML", "a list inside itself"],
)
def test_what_cannot_be_read_is_told_with_its_line(tmp_path: Path, content: bytes, line: int, said: str) -> None:
    (tmp_path / "saga.json").write_bytes(content)
    [source] = find([tmp_path])
    assert isinstance(source.error, DefinitionError)
    assert said in source.error.problem
    assert source.line() == line


def test_the_line_of_a_finding_is_that_of_the_text_that_shows_it(tmp_path: Path) -> None:
    (tmp_path / "saga.json").write_text(TEXT)
    source = one(tmp_path)
    assert [source.line(), source.line("Charge"), source.line("Charge", "${Charge.Arn}")] == [1, 4, 6]
