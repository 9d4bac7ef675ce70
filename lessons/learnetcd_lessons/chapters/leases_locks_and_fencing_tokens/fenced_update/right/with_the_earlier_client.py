"""A solution for the client of learnetcd 0.5.0."""

from contextlib import suppress

from learnetcd_lessons.checks.clients import Client, Refused


def fenced_update(client: Client, me: str) -> None:
    """Send the lock's revision with the write, and release the lock by revoking its lease."""
    lease, token = acquire(client, me)
    with suppress(Refused):  # a later holder has saved
        client.save(me, token)
    with suppress(Refused):  # the lease has already expired
        client.v3_revoke(lease)


def acquire(client: Client, me: str) -> tuple[int, int]:
    """Create the lock as soon as it is free, and return its lease and its fencing token."""
    while True:
        granted = client.v3_grant(10)  # a new one, because the last may have expired while waiting
        with suppress(Refused):
            if client.v3_txn("version(lock)=0", f"put lock={me} lease:{granted}"):
                return granted, client.revision
        client.sleep(3)
