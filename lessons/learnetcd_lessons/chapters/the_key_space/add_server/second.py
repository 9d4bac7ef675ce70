"""A client that adds a server to a list, and compares values.

An equal value is enough here: if the list is the same as before, the new one is right, too. This
client needs one read less, because it believes a write that was answered.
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
    except (NoAnswer, Refused):
        add_server(client, me)
