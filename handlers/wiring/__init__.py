"""Builds what the entry points need from their host. Everything below is given its dependencies."""
