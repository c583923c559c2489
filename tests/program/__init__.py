"""The Pulumi program under mocks."""
