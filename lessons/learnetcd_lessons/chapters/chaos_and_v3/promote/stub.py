"""Carry out order 7: make `me` the primary, once."""

from learnetcd_lessons.checks.clients import Client, NoAnswer  # noqa: F401  # you will need them


def promote(client: Client, me: str) -> None:
    """Write `me` to the key `primary`, and add one to the key `promotions`."""
    raise NotImplementedError
