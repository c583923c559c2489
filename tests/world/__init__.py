"""The real handlers and state machines in the in-process world, in virtual time."""
