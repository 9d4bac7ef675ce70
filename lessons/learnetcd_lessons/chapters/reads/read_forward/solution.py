"""A screen that never goes back."""

from learnetcd_lessons.checks.clients import Client


def read_forward(client: Client, me: str) -> list[str]:
    """Ask again when an answer is older than the one before it."""
    shown: list[str] = []
    latest = 0
    while len(shown) < 6:
        found = client.get("primary", quorum=False)
        if found is not None and found.etcd_index >= latest:
            latest = found.etcd_index
            shown.append(found.value)
    return shown
