"""The real AWS provider judges the program: see "The real AWS provider" in docs/conformance.md."""
