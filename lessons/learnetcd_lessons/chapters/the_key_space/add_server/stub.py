"""A client that adds a server to a list, by me."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused  # noqa: F401  # you will need them


def add_server(client: Client, me: str) -> None:
    """Add `me` to the names in the key `web`, and lose none of the others."""
    raise NotImplementedError
