"""Tests with real processes: the local stack, a server or a browser."""
