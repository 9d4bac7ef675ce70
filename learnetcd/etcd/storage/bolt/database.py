"""A database: a locked bolt file at a fixed path, which can be replaced atomically.

    database = Database(files, "infra0.etcd/member/snap/db")
    database.commit([(b"lease", b"...", b"...")], buckets=[b"key", b"lease"])
    with database.read() as reading: ...
    database.close()

The file is replaced when it is first written, when the leader sends a new one, and when it is
defragmented. The replacement is created alongside it as `tmp.db`, locked, written, synced and
renamed. Existing readers continue to use the old file, which is now unlinked and disappears when
the last of them closes it.

Deleting keys frees pages but never shrinks the file. `defragment` reclaims the space by copying the
live data to a new file.

Left out: modifying nested buckets, which etcd does not use. A commit preserves them, and
`defragment` fails if it finds one.

Source: etcd 3.4 mvcc/backend/backend.go (`defrag`).
"""

import posixpath
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from itertools import islice

from learnetcd.etcd.storage.bolt.bolt_file import BoltFile, Change
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import File, Files

COPY_BATCH_KEYS = 10_000
"""The number of keys copied per commit, so that a large file need not fit in memory."""


class Database:
    """A bolt file at a fixed path."""

    def __init__(self, files: Files, path: str) -> None:
        """Open or create the file. Raises `FileLockedError` if another process is using it."""
        self._files = files
        self._path = path
        self._is_name_durable = False
        """Initially False: an earlier process may have crashed before syncing a rename."""
        file = files.open(path, create=True)
        try:
            file.flock()
            self._bolt = BoltFile(file)
        except BaseException:
            file.close()
            raise

    @property
    def size(self) -> int:
        """The size of a copy in bytes, or 0 before the first commit."""
        return self._bolt.size

    @property
    def size_in_use(self) -> int:
        """The size in bytes, excluding free pages."""
        return self._bolt.size_in_use

    @property
    def has_failed(self) -> bool:
        """Whether an error has left the state of the file unknown."""
        return self._bolt.has_failed

    def read(self) -> ReadTransaction:
        """Open a consistent view of the latest commit. The caller must close it."""
        while True:
            bolt = self._bolt
            tx = bolt.read()
            if bolt is self._bolt:
                return tx
            tx.close()  # another thread just replaced the file and may have closed it

    def commit(self, changes: Iterable[Change], buckets: Iterable[bytes] = ()) -> None:
        """Apply all changes atomically, and return once they are durable."""
        if not self.size:
            # An empty file has no meta page to fall back on, so a crash must not leave half of one.
            self.replace(pieces=(), changes=changes, buckets=buckets)
            return
        if not self._is_name_durable:
            self._files.sync_folder(posixpath.dirname(self._path))
            self._is_name_durable = True
        self._bolt.commit(changes, buckets)

    def replace(
        self,
        pieces: Iterable[bytes],
        changes: Iterable[Change] = (),
        buckets: Iterable[bytes] = (),
    ) -> None:
        """Replace the database with the one in `pieces`, after applying `changes` to it."""

        def fill(file: File) -> BoltFile:
            for piece in pieces:
                file.write(file.size(), piece)
            bolt = BoltFile(file, self._path)
            bolt.commit(changes, buckets)
            return bolt

        self._replace(fill)

    def defragment(self) -> None:
        """Copy all keys to a new file, leaving out the free pages."""
        with self.read() as tx:
            self._replace(lambda file: _copy_buckets(tx, BoltFile(file, self._path)))

    def _replace(self, fill: Callable[[File], BoltFile]) -> None:
        """Atomically replace the file with one written by `fill`."""
        folder, name = posixpath.split(self._path)
        new = f"{folder}/tmp.{name}"
        file = self._files.open(new, create=True)
        try:
            file.flock()  # lock it before renaming it
            file.truncate(0)  # a crash may have left a file with this name
            bolt = fill(file)
        except BaseException:
            file.close()
            with suppress(OSError):
                self._files.remove(new)
            raise
        bolt.has_failed = True  # until the rename is durable
        old, self._bolt = self._bolt, bolt
        try:
            self._files.rename(new, self._path)
            self._files.sync_folder(folder)
        finally:
            old.close()  # only after the rename, or another process could lock it
        self._is_name_durable = True
        bolt.has_failed = False

    def rename(self, path: str) -> None:
        """Move the file within its directory, and return once the new name is durable."""
        self._files.rename(self._path, path)
        self._path = path
        self._files.sync_folder(posixpath.dirname(path))

    def close(self) -> None:
        """Close the file and release its lock."""
        self._bolt.close()


def _copy_buckets(tx: ReadTransaction, new: BoltFile) -> BoltFile:
    """Copy all buckets, even the empty ones, into `new`, and return it."""
    new.commit(changes=(), buckets=[name for name, _ in tx.root.buckets()])
    changes = _all_pairs(tx)
    while batch := list(islice(changes, COPY_BATCH_KEYS)):
        new.commit(batch)
    return new


def _all_pairs(tx: ReadTransaction) -> Iterator[Change]:
    for name, bucket in tx.root.buckets():
        for key, value, is_bucket in bucket.pairs():
            if is_bucket:
                reason = f"the bucket {name!r} contains a nested bucket, which cannot be copied"
                raise CorruptDataError(tx.path, None, reason)
            yield name, key, value
