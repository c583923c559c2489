"""An order: its row, its state, and the writes that several features share."""
