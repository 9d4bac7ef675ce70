"""A screen that never goes back, by me."""

from learnetcd_lessons.checks.clients import Client


def read_forward(client: Client, me: str) -> list[str]:
    """Read the key `primary` at least six times; return the six values that the screen shows."""
    raise NotImplementedError
