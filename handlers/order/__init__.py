"""An order. Begin with `row`, which says what it holds, and `state`, which says where it stands."""
