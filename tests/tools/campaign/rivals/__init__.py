"""The two designs that Cesta replaces. Where their description leaves something open, they get the better reading."""
