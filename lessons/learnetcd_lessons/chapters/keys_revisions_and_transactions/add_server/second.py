"""Add a server to a shared list, comparing values.

The ABA problem is harmless here: if the list is the same as before, the longer list is still
correct. This version also saves a read, because it stops once its write is acknowledged.
"""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def add_server(client: Client, me: str) -> None:
    """Try again after each failure."""
    try:
        found = client.get("web")
        if found is None:
            client.put("web", me, prev_exist=False)
        elif me not in found.value.split(","):
            client.put("web", f"{found.value},{me}", prev_value=found.value)
    except NoAnswer, Refused:
        add_server(client, me)
