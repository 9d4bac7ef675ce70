"""A client that follows a key, by me."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused  # noqa: F401  # you will need them


def follow(client: Client, me: str) -> list[str]:
    """Return all values of the key `x`, from the present one to `end`."""
    raise NotImplementedError
