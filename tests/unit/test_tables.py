"""What commands write into the documentation."""

from __future__ import annotations

from tests.kit.tables import table, written


def test_a_command_writes_between_its_own_marks_only() -> None:
    page = "before\n<!-- bill -->\nold\n<!-- /bill -->\nafter\n"
    text = table(["a", "b"], [[1, "x"]])
    once = written(page, {"bill": text, "no such mark": "lost"})
    assert once == "before\n<!-- bill -->\n\n| a | b |\n| --- | --- |\n| 1 | x |\n\n<!-- /bill -->\nafter\n"
    assert written(once, {"bill": text}) == once
