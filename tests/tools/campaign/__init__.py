"""Many orders and many faults at once on the embedded stack, and what each design leaves broken.

Cesta goes through it, and so do the two designs it replaces: same orders, same faults, same judge.
"""
