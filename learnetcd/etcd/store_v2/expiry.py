"""Expiry: the deadlines of keys, in sorted order.

A store never expires a key by its local clock, because members' clocks differ while their stores
must stay identical. Instead, the leader proposes the time on *its* clock as a SYNC entry. When a
member applies that entry, it removes every key that was due by then, earliest first:

    due      09:57:26  /ttl/short        SYNC 09:57:27 removes /ttl/short, as one write
             10:05:45  /ttl/dir
             10:12:25  /ttl/long

The sorted deadlines are split into many short rows. An update finds its row by binary search and
copies only that row. The old and new versions share all other rows, just as versions of the tree
share directories.

Source: etcd 2.3 store/ttl_key_heap.go; etcdserver/server.go, sync (every 500 ms, on the leader).

Differs: keys with exactly the same deadline expire in name order. In etcd their order is random.
"""

from bisect import bisect_left, bisect_right, insort
from typing import TypeAlias

Deadline: TypeAlias = tuple[int, str]
"""A deadline in nanoseconds since 1970, and the key that expires then."""

MAX_ROW_LENGTH = 128
"""The maximum row length. It balances the cost of copying a row against the number of rows."""


class Deadlines:
    """An immutable sorted set of deadlines. `with_deadline` and `without` return new sets."""

    __slots__ = ("_rows",)

    def __init__(self, rows: tuple[tuple[Deadline, ...], ...] = ()) -> None:
        self._rows = rows
        """Non-empty sorted rows, in ascending order."""

    def first(self) -> Deadline | None:
        """The earliest deadline, or None if the set is empty."""
        return self._rows[0][0] if self._rows else None

    def __bool__(self) -> bool:
        return bool(self._rows)

    def __len__(self) -> int:
        return sum(len(row) for row in self._rows)

    def with_deadline(self, due: Deadline) -> Deadlines:
        """Return a copy with `due` added."""
        row_index = self._row_of(due)
        row = list(self._rows[row_index]) if self._rows else []
        insort(row, due)
        return self._with_row(row_index, row)

    def without(self, due: Deadline) -> Deadlines:
        """Return a copy without `due`, which must be present."""
        row_index = self._row_of(due)
        row = list(self._rows[row_index])
        at = bisect_left(row, due)
        assert row[at] == due, f"{due} is not a deadline"
        del row[at]
        return self._with_row(row_index, row)

    def _row_of(self, due: Deadline) -> int:
        """The index of the row where `due` belongs: the last row that starts at or before it."""
        return max(0, bisect_right(self._rows, due, key=lambda row: row[0]) - 1)

    def _with_row(self, row_index: int, row: list[Deadline]) -> Deadlines:
        """Return a copy with one row replaced. A long row is split, and an empty one dropped."""
        half = len(row) // 2
        rows = (row[:half], row[half:]) if len(row) > MAX_ROW_LENGTH else (row,)
        new = [tuple(part) for part in rows if part]
        return Deadlines((*self._rows[:row_index], *new, *self._rows[row_index + 1 :]))
