"""How `sagaproof check` grows with the states, and what it costs to refuse a file past the limits."""

import json
import os
import platform
import tempfile
from pathlib import Path

from infra import ROOT
from tests.bench.usage import usage_of_python
from tests.kit.tables import table, write
from tests.sagaproof.oversized import OVERSIZED


def saga(count, language):
    states = {"Undo0": {"Type": "Fail"}, f"Step{count // 2}": {"Type": "Succeed"}}
    for n in range(1, count // 2):
        catch = {"ErrorEquals": ["States.ALL"], "Next": f"Undo{n}"}
        if language == "JSONata":
            reads = {"Arguments": {"id": f"{{% $r{n - 1}.id %}}" if n > 1 else ""}}
            step = {"Assign": {f"r{n}": "{% $states.result %}"}, "Catch": [catch]}
        else:
            reads = {"Parameters": {"id.$": f"$.r{n - 1}.id"}, "ResultPath": None}
            step = {"ResultPath": f"$.r{n}", "Catch": [{**catch, "ResultPath": "$.error"}]}
        task = {"Type": "Task", "Resource": "${Function}", **reads}
        states[f"Step{n}"] = {**task, **step, "Next": f"Step{n + 1}"}
        states[f"Undo{n}"] = {**task, "Next": f"Undo{n - 1}"}
    return json.dumps({"QueryLanguage": language, "StartAt": "Step1", "States": states}, indent=1)


def cost(name, text):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, name).write_text(text)
        return usage_of_python("-m", "sagaproof.cli", "check", "--strict", folder)


def measure_definitions():
    costs = {
        f"{count:,} states, {language}": cost("saga.json", saga(count, language))
        for language in ("JSONPath", "JSONata")
        for count in (30, 300, 3000)
    }
    refusals = [cost(name, text()) for name, text in OVERSIZED.items()]
    costs[f"the worst of {len(refusals)} files past the limits"] = map(max, zip(*refusals, strict=True))
    rows = [(what, f"{seconds:.1f} s", f"{memory:.0f} MiB") for what, (seconds, memory) in costs.items()]
    made = f"One run each, on {os.cpu_count()} cores, Python {platform.python_version()}."
    return f"{table(['input', 'processor', 'memory'], rows)}\n\n{made}"


if __name__ == "__main__":
    write(ROOT / "docs" / "performance.md", {"definitions": measure_definitions()})
