"""What surrounds a step of a saga: its event, its errors, its executions and its dependencies."""
