"""Helpers that tests of several folders share. Nothing here is collected."""
