"""A sorted map: a dictionary ordered by key that can be forked very cheaply.

Time travel keeps many past versions of the key space, and a snapshot must stay fixed while writes
continue. The map is therefore divided into *rows* of at most 256 keys, which forks share:

    map     [a ... f]  [g ... m]  [n ... z]
    fork       |          |          |          the same three rows
    map["h"] = 1       [g ... m]'               one of the two copies this row, and writes there

Rows are copied on write. Each row is owned by the map that created it, and a map must copy any row
that it does not own before modifying it. After a fork, neither map owns the existing rows, so
neither can change what the other sees.

A lookup takes two binary searches: one over the rows' first keys and one within the row. Because
unmodified rows are the same objects, two forks can also be compared quickly, which is how the
changes since the last database write are found.

Source: the list-of-lists design comes from Grant Jenks' `sortedcontainers`, which cannot be forked.

Left out: merging short rows. A row is removed only when it is empty.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from typing import Any, Protocol


class Sortable(Protocol):
    """A valid key type: bytes, numbers, or tuples of them."""

    def __lt__(self, other: Any, /) -> bool: ...  # noqa: ANN401 (keys of one map share a type)


MAX_ROW_LENGTH = 256


class Row[Key: Sortable, Value]:
    """A run of consecutive keys and their values."""

    __slots__ = ("keys", "owner", "values")

    def __init__(self, keys: list[Key], values: list[Value], owner: object) -> None:
        """`owner` is the token of the only map that may modify this row."""
        self.keys = keys
        self.values = values
        self.owner = owner


class SortedMap[Key: Sortable, Value]:
    """A dictionary ordered by key.

    Invariants: the keys ascend within a row and from row to row; no row is empty, unless the map
    is; `_starts[i]` is above every key in row i, and not above any key in row i + 1.
    """

    __slots__ = ("_count", "_owner", "_rows", "_starts")

    def __init__(self) -> None:
        self._owner = object()
        self._rows: list[Row[Key, Value]] = [Row([], [], self._owner)]
        self._starts: list[Key] = []
        self._count = 0

    def __len__(self) -> int:
        return self._count

    def __iter__(self) -> Iterator[tuple[Key, Value]]:
        """All keys with their values."""
        for row in self._rows:
            yield from zip(row.keys, row.values, strict=True)

    # -- reading ------------------------------------------------------------------------------

    def get(self, key: Key) -> Value | None:
        """Find the value of a key, or None."""
        row = self._rows[bisect_right(self._starts, key)]
        keys = row.keys
        at = bisect_left(keys, key)
        return row.values[at] if at < len(keys) and keys[at] == key else None

    def items(self, low: Key, high: Key | None = None) -> Iterator[tuple[Key, Value]]:
        """Yield the items with `low` <= key < `high`. None means no upper bound."""
        row_index = bisect_right(self._starts, low)
        at = bisect_left(self._rows[row_index].keys, low)
        for number in range(row_index, len(self._rows)):
            row = self._rows[number]
            end = len(row.keys) if high is None else bisect_left(row.keys, high)
            yield from zip(row.keys[at:end], row.values[at:end], strict=True)
            if end < len(row.keys):
                return
            at = 0

    def values(self, low: Key, high: Key | None = None) -> list[Value]:
        """The values that `items(low, high)` gives, copied a row at a time."""
        first = bisect_right(self._starts, low)
        last = len(self._rows) - 1 if high is None else bisect_right(self._starts, high)
        values: list[Value] = []
        for row in self._rows[first : last + 1]:
            end = len(row.keys) if high is None else bisect_left(row.keys, high)
            values += row.values[bisect_left(row.keys, low) : end]
        return values

    def count(self, low: Key, high: Key | None = None) -> int:
        """Count the items that `items(low, high)` would yield, without visiting them."""
        first = bisect_right(self._starts, low)
        last = len(self._rows) - 1 if high is None else bisect_right(self._starts, high)
        if last < first:
            return 0
        keys = self._rows[last].keys
        end = len(keys) if high is None else bisect_left(keys, high)
        whole_rows = sum([len(row.keys) for row in self._rows[first:last]])
        below_low = bisect_left(self._rows[first].keys, low)
        return max(0, whole_rows + end - below_low)

    # -- writing ------------------------------------------------------------------------------

    def __setitem__(self, key: Key, value: Value) -> None:
        row_index = bisect_right(self._starts, key)
        row = self._writable_row(row_index)
        keys = row.keys
        at = bisect_left(keys, key)
        if at < len(keys) and keys[at] == key:
            row.values[at] = value
            return
        keys.insert(at, key)
        row.values.insert(at, value)
        self._count += 1
        if len(keys) > MAX_ROW_LENGTH:
            # An appended key starts a new row, so that ascending keys fill rows completely.
            split_at = at if at == MAX_ROW_LENGTH else MAX_ROW_LENGTH // 2
            self._split(row_index, split_at)

    def __delitem__(self, key: Key) -> None:
        row_index = bisect_right(self._starts, key)
        row = self._writable_row(row_index)
        at = bisect_left(row.keys, key)
        assert row.keys[at : at + 1] == [key], f"{key!r} is not there"
        del row.keys[at], row.values[at]
        self._count -= 1
        if not row.keys and len(self._rows) > 1:
            del self._rows[row_index]
            del self._starts[max(0, row_index - 1)]  # the first row has no entry in `_starts`

    def _writable_row(self, row_index: int) -> Row[Key, Value]:
        """Return a row for writing, copying it first if this map does not own it."""
        row = self._rows[row_index]
        if row.owner is not self._owner:
            row = self._rows[row_index] = Row(row.keys.copy(), row.values.copy(), self._owner)
        return row

    def _split(self, row_index: int, cut: int) -> None:
        row = self._rows[row_index]
        self._rows.insert(row_index + 1, Row(row.keys[cut:], row.values[cut:], self._owner))
        self._starts.insert(row_index, row.keys[cut])
        del row.keys[cut:], row.values[cut:]

    # -- forks --------------------------------------------------------------------------------

    def fork(self) -> SortedMap[Key, Value]:
        """Return a copy that shares all rows."""
        copy: SortedMap[Key, Value] = SortedMap.__new__(SortedMap)
        copy._rows = self._rows.copy()
        copy._starts = self._starts.copy()
        copy._count = self._count
        # Both maps get new tokens, so that neither owns the rows that they now share.
        copy._owner = object()
        self._owner = object()
        return copy

    def changes_since(self, fork: SortedMap[Key, Value]) -> Iterator[tuple[Key, Value | None]]:
        """Yield the changes since `fork`: a key with its new value, or with None if deleted.

        Only rows that differ are examined. `fork` must not have been modified since it was made.
        """
        old_rows = {id(row) for row in fork._rows}
        new_rows = {id(row) for row in self._rows}
        before: dict[Key, Value] = {}
        for row in fork._rows:
            if id(row) not in new_rows:
                before.update(zip(row.keys, row.values, strict=True))
        for row in self._rows:
            if id(row) not in old_rows:
                for key, value in zip(row.keys, row.values, strict=True):
                    if before.pop(key, None) is not value:
                        yield key, value
        for key in before:  # the keys that no new row contains
            yield key, None
