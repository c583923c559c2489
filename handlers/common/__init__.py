"""AWS, DynamoDB's expressions, the clock and the logs. Nothing here knows what an order is."""
