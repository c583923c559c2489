"""The adapter and the simulator, judged by Stripe's own mock and client."""
