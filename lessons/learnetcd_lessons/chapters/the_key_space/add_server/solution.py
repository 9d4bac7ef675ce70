"""A client that adds a server to a list."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def add_server(client: Client, me: str) -> None:
    """Read, and swap what was read for the longer list, until the own name is there."""
    while True:
        try:
            found = client.get("web")
            if found is None:
                client.put("web", me, prev_exist=False)
            elif me not in found.value.split(","):
                client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
            else:
                return
        except (NoAnswer, Refused):
            pass  # the next read shows what has happened
