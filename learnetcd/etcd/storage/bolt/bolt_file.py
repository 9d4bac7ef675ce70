"""An open bolt file, with one commit at a time and any number of concurrent readers.

    1  write the changed pages          to pages that no tree is using
    2  sync
    3  write the meta page              over the older of the two
    4  sync                             the commit is now durable

If the power fails before step 3 completes, the other meta page still points to the previous tree.
Without the sync in step 2, the disk could persist the new meta page but lose a page that it refers
to.

**Freeing pages.** The pages that a commit replaces belong to the previous tree until step 4
completes, so the next commit is the earliest that can reuse them. They are also retained for as
long as any reader that started before the commit is still open.

Differs: bbolt also reuses pages that were both allocated and freed after an open reader started
(`ReleasePendingPages`), so a long read makes its file grow less than ours.

**Threads.** Only one thread may commit at a time. Any thread may read.

Source: bbolt's db.go (`beginRWTx`, `freePages`), tx.go (`Commit`).
"""

from collections import deque
from collections.abc import Iterable
from contextlib import suppress
from itertools import count

from learnetcd.etcd.storage.bolt.free_pages import find_free_pages
from learnetcd.etcd.storage.bolt.meta import NOT_STORED, Meta, newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.bolt.write_transaction import WriteTransaction
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.files import File

Change = tuple[bytes, bytes, bytes | None]
"""A bucket, a key, and its new value, or None to delete it."""


class BoltFile:
    """An open file containing a tree. An empty file represents an empty tree."""

    def __init__(self, file: File, path: str = "") -> None:
        """Locate the tree and the free pages. `path` overrides the name of a renamed file."""
        self._path = path or file.path
        self.has_failed = False
        """If set, no further commits are allowed, because the state on disk is unknown."""
        self._file = file
        self._meta = newest_meta(file)
        self._is_meta_durable = False
        self._pending_free: deque[tuple[int, list[tuple[int, int]]]] = deque()
        """Replaced pages that a reader may still need: (transaction ID, [(first page, length)])."""
        self._readers: dict[int, int] = {}
        """For each reader, a transaction ID no newer than the one it is reading."""
        self._reader_ids = count()
        self._to_close: list[File] = []
        """Holds the file once `close` is called. `pop` is atomic, so only one thread closes it."""
        with self.read() as tx:
            self._free = find_free_pages(tx)
        self.size_in_use = self._measure_size_in_use()
        """The size excluding free pages, which is roughly the size after defragmentation."""

    @property
    def size(self) -> int:
        """The bytes up to the last allocated page, including free pages; 0 for an empty file."""
        return self._meta.high_water * self._meta.page_bytes if self._meta.root else 0

    def read(self) -> ReadTransaction:
        """Open a consistent view of the latest commit."""
        reader = next(self._reader_ids)
        # Register first, so that a concurrent commit retains too many pages, never too few.
        self._readers[reader] = self._meta.txid
        return ReadTransaction(
            self._file, self._path, self._meta, lambda: self._release_reader(reader)
        )

    def _release_reader(self, reader: int) -> None:
        self._readers.pop(reader, None)
        self._close_if_unused()

    def commit(self, changes: Iterable[Change], buckets: Iterable[bytes] = ()) -> None:
        """Apply all changes atomically, and return once they are durable.

        Missing buckets are created, whether they are listed in `buckets` or named by a change.
        """
        if self.has_failed:
            raise DiskFailedError(f"{self._path}: cannot commit, because an earlier commit failed")
        by_bucket: dict[bytes, dict[bytes, bytes | None]] = {name: {} for name in buckets}
        for name, key, value in changes:
            by_bucket.setdefault(name, {})[key] = value
        self.has_failed = True  # cleared when the commit succeeds
        if not self._is_meta_durable:
            # If an earlier process exited after a failed sync, the meta page we read may not be on
            # disk. The disk would then still need the previous tree, which we might overwrite.
            _save_meta(self._file, self._meta)
            self._is_meta_durable = True
        self._reclaim_pages()
        self._write_tree(by_bucket)
        self.has_failed = False

    def _write_tree(self, by_bucket: dict[bytes, dict[bytes, bytes | None]]) -> None:
        """Make the changed pages durable, and then the meta page that points to them."""
        with self.read() as tx:
            write_tx = WriteTransaction(tx, self._free)
            root = write_tx.update_root(by_bucket)
        write_tx.write(self._file)
        self._file.sync()
        meta = Meta(
            self._meta.page_bytes, root, NOT_STORED, write_tx.high_water, self._meta.txid + 1
        )
        _save_meta(self._file, meta)
        self._meta = meta
        self._pending_free.append((meta.txid, write_tx.freed))
        self.size_in_use = self._measure_size_in_use()

    def _measure_size_in_use(self) -> int:
        """The size of the latest tree. Pages needed only by older trees count as free."""
        pending = sum(length for _, runs in self._pending_free for _, length in runs)
        return self.size - (self._free.count + pending) * self._meta.page_bytes

    def _reclaim_pages(self) -> None:
        """Free the pages that earlier commits replaced and that no reader needs."""
        readers = list(self._readers.values())  # copy, because other threads add and remove readers
        oldest = min(readers, default=self._meta.txid)
        while self._pending_free:
            txid, runs = self._pending_free[0]
            if txid > oldest:
                break
            self._pending_free.popleft()
            for first, length in runs:
                self._free.free(first, length)

    def close(self) -> None:
        """Close the file and release its lock once the last reader has finished."""
        self._to_close.append(self._file)
        self._close_if_unused()

    def _close_if_unused(self) -> None:
        if not self._readers:
            with suppress(IndexError):  # not closing, or another thread is already closing it
                self._to_close.pop().close()


def _save_meta(file: File, meta: Meta) -> None:
    """Write a meta page and wait until it is durable."""
    file.write(meta.offset, meta.pack())
    file.sync()
