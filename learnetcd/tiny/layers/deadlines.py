"""When each key expires.

    >>> deadlines = Deadlines(Store())
    >>> deadlines.set("/lock", 60)
    >>> deadlines.first_overdue(now=59), deadlines.first_overdue(now=60)
    (None, '/lock')

A deadline is in seconds since 1970. Each is a note, so that it survives in a snapshot. They are
also kept in order, so that finding an overdue key takes one look.

etcd's counterpart is v2store/ttl_key_heap.go.
"""

from bisect import bisect_left, insort

from ..store import Store
from .commands import read_note, write_note

DEADLINE = "deadline "  # with a key, the name of a note


class Deadlines:
    """The deadlines in a store."""

    def __init__(self, store: Store) -> None:
        self.store = store
        pairs = [(self.get(key), key) for key in store.nodes]
        self.queue = sorted((deadline, key) for deadline, key in pairs if deadline is not None)

    def get(self, key: str) -> float | None:
        """When a key expires, if it does."""
        deadline: float | None = read_note(self.store, DEADLINE + key)
        return deadline

    def set(self, key: str, deadline: float | None) -> None:
        """Replace or remove a key's deadline."""
        if (old := self.get(key)) is not None:
            del self.store.nodes[DEADLINE + key]
            del self.queue[bisect_left(self.queue, (old, key))]
        if deadline is not None:
            write_note(self.store, DEADLINE + key, deadline)
            insort(self.queue, (deadline, key))

    def first_overdue(self, now: float) -> str | None:
        """The key with the earliest deadline, if its time is up."""
        if not self.queue:
            return None
        deadline, key = self.queue[0]
        return key if deadline <= now else None
