"""Orders that wait for their customer, in virtual time."""
