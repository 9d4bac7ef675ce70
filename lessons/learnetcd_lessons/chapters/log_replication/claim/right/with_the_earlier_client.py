"""A solution for the client of learnetcd 0.5.0."""

from learnetcd_lessons.checks.clients import Client, NoAnswer


def claim(client: Client, me: str) -> bool:
    """Retry until the key exists. Its value then shows who won, even if a response was lost."""
    while True:
        try:
            if (found := client.v3_get("owner")) is not None:
                return found.value == me
            client.v3_txn("version(owner)=0", f"put owner={me}")
        except NoAnswer:
            pass  # the next read shows what happened
