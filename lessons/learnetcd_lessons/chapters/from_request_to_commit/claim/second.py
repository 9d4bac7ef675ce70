"""A client that takes a key, with a write first.

This needs one request less if the key is free. But the read may get no answer either, and only the
first way survives that.
"""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def claim(client: Client, me: str) -> bool:
    """Write first, and read only after a failure."""
    try:
        client.put("owner", me, prev_exist=False)
    except Refused:
        found = client.get("owner")
        return found is not None and found.value == me
    except NoAnswer:
        return claim(client, me)  # if the write was done, the next one is refused
    return True
