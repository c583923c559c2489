"""Tests of one module, without any I/O."""
