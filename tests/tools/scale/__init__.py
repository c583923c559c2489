"""How far Cesta goes on AWS and what it costs, by arithmetic. ``make scale`` writes it into docs/performance.md."""
