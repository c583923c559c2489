"""The code that docs/api.md gives to web pages."""

from infra import ROOT
from tests.kit.markdown import blocks

(EXAMPLE,) = ("\n".join(block.lines) for block in blocks(ROOT / "docs/api.md") if block.tag == "js")
