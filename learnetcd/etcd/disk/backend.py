"""The backend: the file `db`, which holds the v3 store.

The v2 store is saved once in many thousand entries, as a whole (`snapshots`). The v3 store may be
much larger. So it lies in a database (`bolt`), and only what has changed is written, ten times a
second:

    log    ... 41   42 put a=1   43 put a=2   44   45 put b=1        synced before a client is told
    db     ------------------------------- consistent_index = 43     a little behind

Nothing is lost by that: a member that starts again applies the entries behind `consistent_index`.
The index is written in the same commit as the changes, so no entry is ever applied twice.

**The database is never behind a snapshot.** A snapshot stands for the log up to its index, and the
log behind it is deleted. So `db` is committed first, and the snapshot is written after that.

The file has ten buckets:

    key, lease, alarm, meta,
    auth, authUsers, authRoles           the v3 store (`learnetcd.core.mvcc.buckets`)
    members, members_removed, cluster    copies of what the v2 store says, for etcd 3.5

While a member runs it holds the lock of this file too, with `flock`, as etcd does.

Source: etcd 3.4 etcdserver/backend.go, mvcc/kvstore.go, mvcc/backend/backend.go.
"""

from __future__ import annotations

import json
from collections.abc import Iterator

from learnetcd.core.member import cluster
from learnetcd.core.mvcc import buckets
from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.raft.entry import Snapshot
from learnetcd.core.store.store import Store
from learnetcd.core.wire.protobuf import Malformed
from learnetcd.etcd.disk.bolt.bolt_file import BoltFile, Change
from learnetcd.etcd.disk.bolt.database import Database
from learnetcd.etcd.disk.bolt.meta import PAGE_BYTES, Readable, newest_meta
from learnetcd.etcd.disk.bolt.reading import Reading
from learnetcd.etcd.disk.directory import Directory
from learnetcd.etcd.disk.errors import DataRefused
from learnetcd.etcd.disk.files import Files
from learnetcd.etcd.disk.memory_files import MemoryFiles
from learnetcd.fast_dataclass import fast_dataclass

CLUSTER, MEMBERS, REMOVED = b"cluster", b"members", b"members_removed"
BUCKETS = (*buckets.OF_THE_STORE, CLUSTER, MEMBERS, REMOVED)

Copies = dict[tuple[bytes, bytes], bytes]
"""By bucket and key: what the v2 store says about the cluster."""


# --- reading ------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Bytes:
    """A database in memory."""

    data: bytes
    path: str = "the database"

    def size(self) -> int:
        """How many bytes it has."""
        return len(self.data)

    def read(self, offset: int, size: int) -> bytes:
        """Read so many bytes, or fewer where it ends."""
        return self.data[offset : offset + size]


def read(file: Readable) -> Mvcc | None:
    """The v3 store in a database; None if the file is empty. `DataRefused` if it can't be read."""
    if not file.size():
        return None
    reading = Reading(file, file.path, newest_meta(file))
    try:
        return buckets.load({name: reading.bucket(name).items() for name in buckets.OF_THE_STORE})
    except Malformed as trouble:
        raise DataRefused(file.path, None, str(trouble)) from None


def is_mere_index(file: Readable) -> bool:
    """Whether learnetcd 0.1 wrote it: an index for etcd to find, and no v3 store.

    It had three pages and was never changed. Ours of today is larger, or from a later commit.
    """
    return file.size() == 3 * PAGE_BYTES and newest_meta(file).txid == 1


def packed(store: Mvcc) -> bytes:
    """A new database with this store in it, for a recording."""
    file = MemoryFiles().open("db", create=True)
    BoltFile(file).commit(buckets.changes(store), BUCKETS)
    return b"".join(copy(file))


def database(index: int) -> bytes:
    """A database without keys that has reached an index of the log."""
    return packed(empty_at(index))


def copy(file: Readable) -> Iterator[bytes]:
    """A database that holds the same, in pieces."""
    return Reading(file, file.path, newest_meta(file)).copy() if file.size() else iter(())


def index_of(data: bytes) -> int | None:
    """How far in the log a database is; None if it does not say."""
    try:
        file = Bytes(data)
        found = Reading(file, file.path, newest_meta(file)).bucket(buckets.META)
        index = found.get(buckets.CONSISTENT_INDEX)
    except DataRefused:
        return None
    return None if index is None else int.from_bytes(index, "big")


def is_written(files: Files, directory: Directory) -> bool:
    """Whether there is such a file, and something in it."""
    if not files.exists(directory.db):
        return False
    file = files.open(directory.db)
    try:
        return file.size() > 0
    finally:
        file.close()


# --- writing ------------------------------------------------------------------------------------


class Backend:
    """The file `db`, locked as long as this is open."""

    def __init__(self, files: Files, directory: Directory, saved: Mvcc | None = None) -> None:
        """Open it, or make an empty one; `saved` is what was read in it."""
        self._database = Database(files, directory.db)
        self._saved = saved or buckets.new_file()
        """The v3 store as the file has it."""
        self._copies = self._read_copies()
        self._came: tuple[int, bytes, Mvcc] | None = None
        """The index of a snapshot, the database that came with it, and the store in that."""

    def _read_copies(self) -> Copies:
        with self._database.read() as reading:
            return {
                (name, key): value
                for name in (CLUSTER, MEMBERS, REMOVED)
                for key, value in reading.bucket(name).items()
            }

    @property
    def index(self) -> int:
        """The last entry of the log that is surely in it."""
        return self._saved.consistent_index

    @property
    def size(self) -> int:
        """How many bytes it has."""
        return self._database.size

    @property
    def size_in_use(self) -> int:
        """The size without the free pages."""
        return self._database.size_in_use

    def save(self, picture: Snapshot) -> None:
        """Commit what has changed, up to the index of a picture; return when it is safe."""
        store = picture.v3 if isinstance(picture.v3, Mvcc) else empty_at(picture.index)
        if self._came is not None and self._came[0] == picture.index:
            _, data, self._saved = self._came
            self._came = None
            self._database.replace([data])
            self._copies = self._read_copies()
        elif self.size and store.consistent_index < self.index:
            return  # the file is further already
        changes: list[Change] = [*buckets.changes(store, since=self._saved)]
        copies = copies_of(picture.state) if isinstance(picture.state, Store) else self._copies
        for place in {**self._copies, **copies}:
            if self._copies.get(place) != copies.get(place):
                changes.append((*place, copies.get(place)))
        self._database.commit(changes, BUCKETS)
        self._saved, self._copies = store, copies

        if self._came is not None and self._came[0] < picture.index:
            self._came = None  # nobody wants it any more

    def may_serve(self, index: int) -> bool:
        """Whether etcd can start with this database from a snapshot at an index."""
        with self.read() as reading:
            found = reading.bucket(buckets.META).get(buckets.CONSISTENT_INDEX)
        return found is not None and int.from_bytes(found, "big") >= index

    def reach(self, index: int) -> None:
        """Commit that the log is applied up to an index, and that no v3 key has changed."""
        if not self.may_serve(index):
            store = self._saved.fork()
            store.consistent_index = index
            self._database.commit(buckets.changes(store, since=self._saved), BUCKETS)
            self._saved = store

    def take(self, index: int, data: bytes) -> Mvcc:
        """Keep the database that came with the snapshot at an index, until that is saved."""
        store = read(Bytes(data, "the database that came with a snapshot"))
        if store is None:
            raise DataRefused("a snapshot", None, "it came without a database")
        self._came = index, data, store
        return store

    def read(self) -> Reading:
        """The whole file as it is now: for a follower, or for an operator."""
        return self._database.read()

    def defragment(self) -> None:
        """Write the file anew, without the pages that deleted keys have left."""
        self._database.defragment()

    def close(self) -> None:
        """Let go of it, and of the lock."""
        self._database.close()


def empty_at(index: int) -> Mvcc:
    """The v3 store of a cluster that has not used it up to an index."""
    store = Mvcc()
    store.consistent_index = index
    return store


def copies_of(store: Store) -> Copies:
    """What a v2 store says about the cluster, as etcd copies it."""
    copies = {
        (MEMBERS, cluster.name_of(member.id).encode()): json.dumps(
            cluster.described(member), separators=(",", ":"), ensure_ascii=False
        ).encode("utf-8", "surrogateescape")
        for member in cluster.members(store)
    }
    copies |= {
        (REMOVED, cluster.name_of(member_id).encode()): b"removed"
        for member_id in sorted(cluster.removed(store))
    }
    if version := cluster.version(store):
        copies[CLUSTER, b"clusterVersion"] = version.encode()
    return copies
