"""A program that saves the prices under a lock."""

from contextlib import suppress

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def update_prices(client: Client, me: str) -> None:
    """The number of the lock goes with the prices, and tells them from later ones."""
    number = lock(client, me)
    with suppress(Refused):  # a later holder was faster
        client.save(me, number)
    with suppress(Refused, NoAnswer):  # the lock is not ours any more, or will end by itself
        client.delete("lock", prev_value=me)


def lock(client: Client, me: str) -> int:
    """Create the key as soon as it is free; its index is the number."""
    while True:
        with suppress(Refused, NoAnswer):
            return client.put("lock", me, prev_exist=False, ttl=10).modified_index
        with suppress(NoAnswer):
            found = client.get("lock")
            if found is not None and found.value == me:
                return found.modified_index  # the answer had got lost
            if found is not None:
                client.watch("lock", since=found.modified_index + 1, timeout_s=10)
