"""A solution for the client of learnetcd 0.5.0."""

from learnetcd_lessons.checks.clients import Client


def read_own_write(client: Client, me: str) -> str:
    """Skip responses from members that have not reached the revision of the write."""
    client.v3_put("primary", me)
    written_at = client.revision
    while True:
        current = client.v3_get("primary", serializable=True)
        if current is not None and client.revision >= written_at:
            return current.value
