"""The payment gateways: their adapters and credentials, voids and refunds."""
