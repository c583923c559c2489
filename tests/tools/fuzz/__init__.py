"""Hostile requests by the thousand against the API on the embedded stack: ``python -m tests.tools.fuzz``."""
