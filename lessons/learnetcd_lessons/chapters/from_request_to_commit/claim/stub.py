"""A client that takes a key, by me."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused  # noqa: F401  # you will need them


def claim(client: Client, me: str) -> bool:
    """Take the key `owner` if it is free; say whether `me` is the owner in the end."""
    raise NotImplementedError
