"""A database: the bolt file of a name, locked, and replaced by another one at once or not at all.

    database = Database(files, "infra0.etcd/member/snap/db")
    database.commit([(b"lease", b"...", b"...")], buckets=[b"key", b"lease"])
    with database.read() as reading: ...
    database.close()

A file is replaced in three cases: it is new, a leader sent another one, or it is to get shorter.
Then the new file is written beside it as `tmp.db`, synced, locked and renamed. Readers of the old
file go on with it: it has no name any more, and is gone when the last of them closes it.

Deleted keys leave free pages, and the file never gets shorter by itself. `defragment` copies what
is there into a new file.

Left out: changes in a bucket that lies in another bucket. etcd has none. A commit keeps them, and
`defragment` refuses to copy them.

Source: etcd 3.4 mvcc/backend/backend.go (`defrag`).
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from itertools import islice

from learnetcd.etcd.disk.bolt.bolt_file import BoltFile, Change
from learnetcd.etcd.disk.bolt.reading import Reading
from learnetcd.etcd.disk.errors import DataRefused
from learnetcd.etcd.disk.files import File, Files

AT_ONCE = 10_000
"""So many keys are copied by one commit, so that a large file does not have to fit into memory."""


class Database:
    """A bolt file and its name."""

    def __init__(self, files: Files, path: str) -> None:
        """Open it, or make an empty file; raise `Locked` if another process has it."""
        self._files = files
        self._path = path
        self._is_name_safe = False
        """An earlier process may have failed after it renamed the file."""
        file = files.open(path, create=True)
        try:
            file.flock()
            self._bolt = BoltFile(file)
        except BaseException:
            file.close()
            raise

    @property
    def size(self) -> int:
        """How many bytes a copy has; 0 before the first commit."""
        return self._bolt.size

    @property
    def size_in_use(self) -> int:
        """The size without the free pages."""
        return self._bolt.size_in_use

    def read(self) -> Reading:
        """Read everything as it is now. Close the reading in the end."""
        while True:
            bolt = self._bolt
            reading = bolt.read()
            if bolt is self._bolt:
                return reading
            reading.close()  # another thread has just replaced the file, and may have closed it

    def commit(self, changes: Iterable[Change], buckets: Iterable[bytes] = ()) -> None:
        """Make all changes, or none if the power fails; return when they are safe."""
        if not self.size:
            self.replace((), changes, buckets)
            return
        if not self._is_name_safe:
            self._files.sync_folder(posixpath.dirname(self._path))
            self._is_name_safe = True
        self._bolt.commit(changes, buckets)

    def replace(
        self,
        pieces: Iterable[bytes],
        changes: Iterable[Change] = (),
        buckets: Iterable[bytes] = (),
    ) -> None:
        """Take another database, given in pieces, with some changes in it."""

        def fill(file: File) -> BoltFile:
            for piece in pieces:
                file.write(file.size(), piece)
            bolt = BoltFile(file, self._path)
            bolt.commit(changes, buckets)
            return bolt

        self._replace(fill)

    def defragment(self) -> None:
        """Copy all keys into a new file, without the free pages."""
        with self.read() as reading:
            self._replace(lambda file: _copied(reading, BoltFile(file, self._path)))

    def _replace(self, fill: Callable[[File], BoltFile]) -> None:
        """Put another file in its place."""
        folder, name = posixpath.split(self._path)
        new = f"{folder}/tmp.{name}"
        file = self._files.open(new, create=True)
        try:
            file.flock()  # before it gets its name
            file.truncate(0)  # what a crash left under this name
            bolt = fill(file)
        except BaseException:
            file.close()
            with suppress(OSError):
                self._files.remove(new)
            raise
        bolt.has_failed = True  # until its name is safe
        old, self._bolt = self._bolt, bolt
        try:
            self._files.rename(new, self._path)
            self._files.sync_folder(folder)
        finally:
            old.close()  # not earlier: another process could lock it, as long as it has the name
        self._is_name_safe = True
        bolt.has_failed = False

    def close(self) -> None:
        """Let go of the file, and of its lock."""
        self._bolt.close()


def _copied(reading: Reading, new: BoltFile) -> BoltFile:
    """Copy all buckets."""
    new.commit((), [name for name, _ in reading.root.buckets()])
    changes = _everything(reading)
    while some := list(islice(changes, AT_ONCE)):
        new.commit(some)
    return new


def _everything(reading: Reading) -> Iterator[Change]:
    for name, bucket in reading.root.buckets():
        for key, value, is_bucket in bucket.pairs():
            if is_bucket:
                reason = f"there is a bucket in the bucket {name!r}, and only keys can be copied"
                raise DataRefused(reading.path, None, reason)
            yield name, key, value
