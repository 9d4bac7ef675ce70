"""A client that follows a key."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def follow(client: Client, me: str) -> list[str]:
    """Watch from the first index that is not known yet; after error 401, read."""
    values: list[str] = []
    latest = 0  # the index of the last change in `values`
    known = 0  # up to this index of the store, nothing is missing
    while "end" not in values:
        try:
            found = client.watch("x", since=known + 1, timeout_s=10) if known else client.get("x")
        except NoAnswer:
            continue  # another member can go on from the same index
        except Refused:
            known = 0  # no member can: read
            continue
        assert found is not None, "no client deletes x"
        known = found.modified_index if known else found.etcd_index
        if found.modified_index > latest:
            latest = found.modified_index
            values.append(found.value)
    return values
