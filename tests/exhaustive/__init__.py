"""Searches that try every fault at every call, or every interleaving."""
