"""A bolt file that is open: commits, one after the other, while others read.

    1  write the changed pages          into pages that no tree needs
    2  sync
    3  write the meta page              over the older of the two
    4  sync                             now the commit counts

If the power fails before the end of step 3, the other meta page leads to the tree before. Without
the sync of step 2, the disk might keep the new meta page and lose a page that it leads to.

**When is a page free?** A commit leaves pages behind. The tree before it still needs them until
step 4 is done, so they can be filled by the next commit at the earliest. And while a reader is at
work that began before the commit, they are kept for it.

**Threads.** One thread at a time commits. Any thread may read.

Source: bbolt's db.go (`beginRWTx`, `freePages`), tx.go (`Commit`).
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from contextlib import suppress
from itertools import count

from learnetcd.etcd.disk.bolt.free_pages import free_pages
from learnetcd.etcd.disk.bolt.meta import NOT_STORED, Meta, newest_meta
from learnetcd.etcd.disk.bolt.reading import Reading
from learnetcd.etcd.disk.bolt.writing import Writing
from learnetcd.etcd.disk.errors import DiskFailed
from learnetcd.etcd.disk.files import File

Change = tuple[bytes, bytes, bytes | None]
"""A bucket, a key, and its new value, or None to delete it."""


class BoltFile:
    """An open file with a tree in it. An empty file is an empty tree."""

    def __init__(self, file: File, path: str = "") -> None:
        """Find the tree and the free pages. The file may have got another `path` meanwhile."""
        self._path = path or file.path
        self.has_failed = False
        """Then nothing more is written: after an error, nothing is known about the disk."""
        self._file = file
        self._meta = newest_meta(file)
        self._is_meta_safe = False
        self._left: deque[tuple[int, list[tuple[int, int]]]] = deque()
        """By commit: the runs of pages that it left behind, and that a reader may need."""
        self._readers: dict[int, int] = {}
        """For each, a commit that is not newer than what it reads."""
        self._numbers = count()
        self._to_close: list[File] = []
        with self.read() as reading:
            self._free = free_pages(reading)
        self.size_in_use = self._measure_use()
        """The size without the free pages: about what defragmentation would leave."""

    @property
    def size(self) -> int:
        """The bytes up to the last allocated page, including free pages; 0 for an empty file."""
        return self._meta.high_water * self._meta.page_bytes if self._meta.root else 0

    def read(self) -> Reading:
        """Read everything as it is now."""
        reader = next(self._numbers)
        # In this order: a commit between the two lines keeps a few pages too many, never too few.
        self._readers[reader] = self._meta.txid
        return Reading(self._file, self._path, self._meta, lambda: self._leave(reader))

    def _leave(self, reader: int) -> None:
        self._readers.pop(reader, None)
        self._close_if_unused()

    def commit(self, changes: Iterable[Change], buckets: Iterable[bytes] = ()) -> None:
        """Make all changes, or none if the power fails; return when they are safe.

        The `buckets` are made if they are not there, as are those with changes.
        """
        if self.has_failed:
            raise DiskFailed(f"{self._path}: a commit failed, so no other can follow")
        by_bucket: dict[bytes, dict[bytes, bytes | None]] = {name: {} for name in buckets}
        for name, key, value in changes:
            by_bucket.setdefault(name, {})[key] = value
        self.has_failed = True  # until it is done
        if not self._is_meta_safe:
            # If a process ended because a sync failed, this one may read a meta page that is not on
            # the disk. Then the disk still needs the tree before, and we would fill its pages.
            _save(self._file, self._meta)
            self._is_meta_safe = True
        self._reclaim()
        with self.read() as reading:
            writing = Writing(reading, self._free)
            root = writing.root(by_bucket)
        writing.write(self._file)
        self._file.sync()
        meta = Meta(
            self._meta.page_bytes, root, NOT_STORED, writing.high_water, self._meta.txid + 1
        )
        _save(self._file, meta)
        self._meta = meta
        self._left.append((meta.txid, writing.left))
        self.size_in_use = self._measure_use()
        self.has_failed = False

    def _measure_use(self) -> int:
        """Count the bytes of the newest tree. Pages that only older trees need count as free."""
        pending = sum(length for _, runs in self._left for _, length in runs)
        return self.size - (self._free.count + pending) * self._meta.page_bytes

    def _reclaim(self) -> None:
        """Free the pages that earlier commits have left behind, and that no reader needs."""
        readers = list(self._readers.values())  # a copy: other threads begin and end to read
        oldest = min(readers, default=self._meta.txid)
        while self._left and self._left[0][0] <= oldest:
            for first, length in self._left.popleft()[1]:
                self._free.give(first, length)

    def close(self) -> None:
        """Let go of the file, and of its lock, when the last reader has ended."""
        self._to_close.append(self._file)
        self._close_if_unused()

    def _close_if_unused(self) -> None:
        if not self._readers:
            with suppress(IndexError):  # it is open, or another thread closes it just now
                self._to_close.pop().close()


def _save(file: File, meta: Meta) -> None:
    """Write a meta page, and wait until it is safe."""
    file.write(meta.offset, meta.packed())
    file.sync()
