"""Orders wait while the gateway is down."""
