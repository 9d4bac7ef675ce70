"""Add a server to a shared list."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def add_server(client: Client, me: str) -> None:
    """Repeat the read and the compare-and-swap until the list contains `me`."""
    while True:
        try:
            found = client.get("web")
            if found is None:
                client.put("web", me, prev_exist=False)
            elif me not in found.value.split(","):
                client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
            else:
                return
        except NoAnswer, Refused:
            pass  # the next read shows what happened
