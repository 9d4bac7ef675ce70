"""A program that saves the prices under a lock, by me."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused  # noqa: F401  # you will need them


def update_prices(client: Client, me: str) -> None:
    """Get the lock, save the prices, and give the lock back."""
    raise NotImplementedError
