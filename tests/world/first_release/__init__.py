"""Data, commands, settings and names of the first release (7252e86) against this tree."""
