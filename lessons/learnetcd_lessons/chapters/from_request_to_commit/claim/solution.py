"""A client that takes a key."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def claim(client: Client, me: str) -> bool:
    """Write until the key exists. Its value is the result, also if a write got no answer."""
    while True:
        try:
            if (found := client.get("owner")) is not None:
                return found.value == me
            client.put("owner", me, prev_exist=False)
        except (NoAnswer, Refused):
            pass  # the next read shows what has happened
