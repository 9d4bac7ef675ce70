"""A solution for the client of learnetcd 0.5.0."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused, V3Event


def mirror(client: Client, me: str) -> dict[str, str]:
    """List, then watch. Resume after a broken connection, and list again after a compaction."""
    cache, last_revision = load(client)
    while "web/end" not in cache:
        try:
            for event in client.v3_watch(
                "web/", revision=last_revision + 1, prefix=True, timeout_s=10
            ):
                update(cache, event)
                last_revision = event.mod_revision
        except NoAnswer:
            continue  # any member can resume from the same revision
        except Refused:
            cache, last_revision = load(client)  # a new dict, so that deleted keys disappear
    return cache


def load(client: Client) -> tuple[dict[str, str], int]:
    """Return the current keys, and the revision at which they were read."""
    while True:
        try:
            keys, revision = client.v3_range("web/")
        except NoAnswer:
            continue
        return {kv.key: kv.value for kv in keys}, revision


def update(cache: dict[str, str], event: V3Event) -> None:
    """Apply one event to the cache."""
    if event.type == "DELETE":
        cache.pop(event.key, None)
    else:
        cache[event.key] = event.value
