"""A screen that never goes back, and never asks twice.

If an answer is old, it shows the value that it has already. So it works with six reads. The first
way asks until a member is as far as the last one was, which takes long if only old ones are left.
"""

from learnetcd_lessons.checks.clients import Client


def read_forward(client: Client, me: str) -> list[str]:
    """Show the newest answer so far."""
    newest, shown = None, list[str]()
    for _ in range(6):
        found = client.get("primary", quorum=False)
        if newest is None or (found is not None and found.etcd_index > newest.etcd_index):
            newest = found
        shown.append(newest.value if newest else "")
    return shown
