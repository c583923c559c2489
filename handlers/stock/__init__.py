"""The balances of products, and the reservations of orders."""
