"""A solution for the client of learnetcd 0.5.0."""

from learnetcd_lessons.checks.clients import Client


def transfer(client: Client, me: str) -> bool:
    """Write both balances only if neither has changed since it was read."""
    while True:
        ann, ben = client.v3_get("ann"), client.v3_get("ben")
        if ann is None or ben is None or int(ann.value) < 7:
            return False
        if client.v3_txn(
            f"mod(ann)={ann.mod_revision} and mod(ben)={ben.mod_revision}",
            f"put ann={int(ann.value) - 7}, put ben={int(ben.value) + 7}",
        ):
            return True
