"""Tests that install Cesta, upgrade it, or deploy it with the real Pulumi engine."""
