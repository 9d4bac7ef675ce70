"""Chunks: a list that is cheap to copy.

    chunks   [ 64 items ][ 64 items ][ 64 items ]   shared by all forks, never changed in place
    tail     [ 17 items ]                            each fork has its own

A log grows by appending and shrinks at either end, and rewinding needs a copy of it every few
hundred steps. `fork()` copies only the short tail. Replacing an item copies its chunk, and adding a
chunk copies the references to the others, about 1,600 for a log of 100,000 entries.

Items are addressed by an absolute index, which does not change when the front is dropped.
"""

from collections.abc import Iterable, Iterator

SHIFT = 6
SIZE = 1 << SHIFT
MASK = SIZE - 1


class Chunks[Item]:
    """Items `start` to `end - 1`, in order."""

    __slots__ = ("_base", "_chunks", "_tail", "end", "start")

    def __init__(self, items: Iterable[Item] = (), start: int = 0) -> None:
        """Hold `items`; the first has the absolute index `start`."""
        self.start = start
        self._base = start  # the absolute index of the first item of the first chunk
        self._chunks: tuple[list[Item], ...] = ()
        self._tail: list[Item] = []
        self.end = start
        """One past the absolute index of the last item."""
        self.extend(items)

    def __len__(self) -> int:
        """Count the items that have not been dropped."""
        return self.end - self.start

    def __getitem__(self, index: int) -> Item:
        """Return the item at an absolute index."""
        position = index - self._base
        chunk = position >> SHIFT
        if index < self.start:
            raise IndexError(f"item {index} was dropped; the first is {self.start}")
        if chunk < len(self._chunks):
            return self._chunks[chunk][position & MASK]
        return self._tail[position - (len(self._chunks) << SHIFT)]

    def __setitem__(self, index: int, item: Item) -> None:
        """Replace one item; forks keep the old one."""
        position = index - self._base
        chunk = position >> SHIFT
        if index < self.start:
            raise IndexError(f"item {index} was dropped; the first is {self.start}")
        if chunk < len(self._chunks):
            copy = self._chunks[chunk].copy()
            copy[position & MASK] = item
            self._chunks = (*self._chunks[:chunk], copy, *self._chunks[chunk + 1 :])
        else:
            self._tail[position - (len(self._chunks) << SHIFT)] = item

    def append(self, item: Item) -> None:
        """Append one item."""
        self.end += 1
        self._tail.append(item)
        if len(self._tail) == SIZE:
            self._chunks += (self._tail,)
            self._tail = []

    def extend(self, items: Iterable[Item]) -> None:
        """Append several items."""
        for item in items:
            self.append(item)

    def slice(self, low: int, high: int) -> list[Item]:
        """Return the items `low` to `high - 1`, which must be within `start` and `end`."""
        found: list[Item] = []
        while low < high:
            position = low - self._base
            chunk, offset = position >> SHIFT, position & MASK
            if chunk >= len(self._chunks):
                offset = position - (len(self._chunks) << SHIFT)
                return found + self._tail[offset : offset + high - low]
            found += self._chunks[chunk][offset : offset + high - low]
            low = self._base + ((chunk + 1) << SHIFT)
        return found

    def __iter__(self) -> Iterator[Item]:
        return iter(self.slice(self.start, self.end))

    def truncate(self, end: int) -> None:
        """Drop the item at the absolute index `end` and all that follow it."""
        self.end = min(self.end, end)
        position = end - self._base
        chunk = position >> SHIFT
        if chunk < len(self._chunks):
            self._tail = self._chunks[chunk][: position & MASK]
            self._chunks = self._chunks[:chunk]
        else:
            del self._tail[position - (len(self._chunks) << SHIFT) :]

    def drop_before(self, index: int) -> None:
        """Drop everything before the absolute index `index`."""
        self.start = max(self.start, index)
        full_chunks = min((self.start - self._base) >> SHIFT, len(self._chunks))
        if full_chunks:
            self._chunks = self._chunks[full_chunks:]
            self._base += full_chunks << SHIFT

    def fork(self) -> Chunks[Item]:
        """Return a copy that shares the chunks."""
        copy: Chunks[Item] = Chunks.__new__(Chunks)
        copy.start, copy.end = self.start, self.end
        copy._base = self._base
        copy._chunks = self._chunks
        copy._tail = self._tail.copy()
        return copy
