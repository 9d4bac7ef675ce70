"""The backend: the `db` file, which holds the v3 store.

The v2 store is saved in full only once in thousands of entries (see `snapshots`). The v3 store
can be much larger, so it is kept in a database (see `bolt`), and only its changes are written, ten
times a second:

    log    ... 41   42 put a=1   43 put a=2   44   45 put b=1        synced before responding
    db     ------------------------------- consistent_index = 43     lags slightly

The lag loses no data, because a restarted member applies the entries after `consistent_index`. That
index is committed atomically with the changes, so no entry is ever applied twice.

**The database never lags behind a snapshot.** A snapshot replaces the log up to its index, and that
part of the log is then deleted. `db` is therefore committed before the snapshot is written. A
snapshot from the leader brings its own database (see `installation`).

The file has ten buckets:

    key, lease, alarm, meta,
    auth, authUsers, authRoles           the v3 store (`learnetcd.etcd.store_v3.buckets`)
    members, members_removed, cluster    copied from the v2 store, for etcd 3.5

Like etcd, a running member also holds an `flock` on this file.

Source: etcd 3.4 etcdserver/backend.go, mvcc/kvstore.go, mvcc/backend/backend.go.
"""

import json
from collections.abc import Iterator

from learnetcd.etcd.member import cluster
from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.etcd.storage.bolt.bolt_file import BoltFile, Change
from learnetcd.etcd.storage.bolt.database import Database
from learnetcd.etcd.storage.bolt.meta import PAGE_BYTES, Readable, newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.util.fast_dataclass import fast_dataclass

CLUSTER = b"cluster"
MEMBERS = b"members"
REMOVED = b"members_removed"
BUCKETS = (*buckets.STORE_BUCKETS, CLUSTER, MEMBERS, REMOVED)

Copies = dict[tuple[bytes, bytes], bytes]
"""Cluster information copied from the v2 store, indexed by bucket and key."""


# --- reading ------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class MemoryDatabase:
    """A database in memory."""

    data: bytes
    path: str = "the database"

    def size(self) -> int:
        """The size in bytes."""
        return len(self.data)

    def read(self, offset: int, size: int) -> bytes:
        """Read `size` bytes, or fewer if the data ends first."""
        return self.data[offset : offset + size]


def read(file: Readable) -> Mvcc | None:
    """Load the v3 store, or None if the file is empty.

    Raises `CorruptDataError` if it is invalid.
    """
    if not file.size():
        return None
    tx = ReadTransaction(file, file.path, newest_meta(file))
    try:
        return buckets.load({name: tx.bucket(name).items() for name in buckets.STORE_BUCKETS})
    except MalformedMessageError as error:
        raise CorruptDataError(file.path, None, str(error)) from None


def is_placeholder(file: Readable) -> bool:
    """Whether this is learnetcd 0.1's placeholder, with an index for etcd but no v3 store.

    The placeholder had three pages and was never modified. A database written by the current
    version is either larger or has a later transaction ID.
    """
    return file.size() == 3 * PAGE_BYTES and newest_meta(file).txid == 1


def serialize_store(store: Mvcc) -> bytes:
    """Serialize a store as a new database, for use in a recording."""
    file = MemoryFiles().open("db", create=True)
    BoltFile(file).commit(buckets.changes(store), BUCKETS)
    return b"".join(copy(file))


def empty_database(index: int) -> bytes:
    """Build a database that has no keys and whose consistent index is `index`."""
    return serialize_store(empty_store_at(index))


def copy(file: Readable) -> Iterator[bytes]:
    """Yield an equivalent copy of a database, in chunks."""
    if not file.size():
        return iter(())
    return ReadTransaction(file, file.path, newest_meta(file)).copy()


def consistent_index_of(data: bytes) -> int | None:
    """The database's consistent index, or None if it is missing or unreadable."""
    try:
        file = MemoryDatabase(data)
        meta = ReadTransaction(file, file.path, newest_meta(file)).bucket(buckets.META)
        index = meta.get(buckets.CONSISTENT_INDEX)
    except CorruptDataError:
        return None
    return None if index is None else int.from_bytes(index, "big")


def has_database_file(files: Files, directory: Directory) -> bool:
    """Whether the `db` file exists and is not empty."""
    if not files.exists(directory.db):
        return False
    file = files.open(directory.db)
    try:
        return file.size() > 0
    finally:
        file.close()


# --- writing ------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class DatabaseCopy:
    """The bytes of another member's database, and the store that they contain."""

    data: bytes
    store: Mvcc

    @staticmethod
    def load(data: bytes) -> DatabaseCopy:
        """Read the store. Raises `CorruptDataError` if there is none."""
        store = read(MemoryDatabase(data, "the database received with a snapshot"))
        if store is None:
            raise CorruptDataError("a snapshot", None, "it has no database")
        return DatabaseCopy(data, store)

    def belongs_to(self, snapshot: Snapshot) -> bool:
        """Whether the snapshot came with this database. An equal index would not prove that."""
        return self.store.is_new if snapshot.v3 is None else self.store is snapshot.v3


class Backend:
    """A database file, which stays locked while this object is open."""

    def __init__(
        self, files: Files, directory: Directory, saved: Mvcc | None = None, path: str = ""
    ) -> None:
        """Open or create `db`, or the file at `path`. `saved` is the store already read from it."""
        self._database = Database(files, path or directory.db)
        self._saved = saved or buckets.empty_database()
        """The v3 store as currently saved in the file."""
        self._copies = self._read_cluster_records()
        self._compaction_writes = self._read_unfinished_compaction() if saved else []
        """Writes that are due because the file was saved in the middle of a compaction."""

    def _read_cluster_records(self) -> Copies:
        with self._database.read() as tx:
            return {
                (name, key): value
                for name in (CLUSTER, MEMBERS, REMOVED)
                for key, value in tx.bucket(name).items()
            }

    def _read_unfinished_compaction(self) -> list[buckets.BucketWrite]:
        with self._database.read() as tx:
            meta = dict(tx.bucket(buckets.META).items())
            return buckets.remaining_compaction_writes(
                meta, tx.bucket(buckets.KEY).items(), self._saved
            )

    @property
    def index(self) -> int:
        """The last log index whose changes are known to be in the file."""
        return self._saved.consistent_index

    @property
    def size(self) -> int:
        """The size in bytes."""
        return self._database.size

    @property
    def size_in_use(self) -> int:
        """The size in bytes, excluding free pages."""
        return self._database.size_in_use

    def save(self, snapshot: Snapshot) -> None:
        """Commit all changes up to the index of `snapshot`, and return once they are durable."""
        store = _store_of(snapshot)
        if not self.size or store.consistent_index >= self.index:  # or the file is more recent
            self._commit(store, snapshot)

    def replace(self, copy: DatabaseCopy | None, snapshot: Snapshot) -> None:
        """Replace the contents with the stores of `snapshot`, which were built from `copy`.

        A crash can leave just the copy, so use this only on a file that nothing refers to yet.
        """
        self._database.replace([copy.data] if copy else [])
        self._saved = copy.store if copy else buckets.empty_database()
        self._copies = self._read_cluster_records()
        self._compaction_writes = self._read_unfinished_compaction() if copy else []
        store = _store_of(snapshot)
        if store.consistent_index < snapshot.index:  # etcd does not count v2 entries at once
            store = store.fork()
            store.consistent_index = snapshot.index
        self._commit(store, snapshot)

    def _commit(self, store: Mvcc, snapshot: Snapshot) -> None:
        changes: list[Change] = [
            *self._compaction_writes,
            *buckets.changes(store, since=self._saved),
        ]
        copies = self._copies
        if isinstance(snapshot.state, Store):
            copies = cluster_records(snapshot.state)
        changes += _changed_copies(self._copies, copies)
        self._database.commit(changes, BUCKETS)
        self._saved = store
        self._copies = copies
        self._compaction_writes = []

    def rename(self, path: str) -> None:
        """Move the file over another one in its directory, atomically and durably."""
        self._database.rename(path)

    def read(self) -> ReadTransaction:
        """Open a point-in-time view of the whole file, for a follower or an operator."""
        return self._database.read()

    def defragment(self) -> OSError | None:
        """Rewrite the file to reclaim free pages.

        An error that leaves the old file intact is returned, because the member can keep running.
        Any other error is raised.
        """
        try:
            self._database.defragment()
        except OSError as error:
            if self._database.has_failed:
                raise
            return error
        return None

    def close(self) -> None:
        """Close the file and release the lock."""
        self._database.close()


def _store_of(snapshot: Snapshot) -> Mvcc:
    return snapshot.v3 if isinstance(snapshot.v3, Mvcc) else empty_store_at(snapshot.index)


def empty_store_at(index: int) -> Mvcc:
    """The v3 store of a cluster that has received no v3 requests up to `index`."""
    store = Mvcc()
    store.consistent_index = index
    return store


def cluster_records(store: Store) -> Copies:
    """Extract the cluster information from a v2 store, in the form in which etcd copies it."""
    copies: Copies = {}
    for member in cluster.members(store):
        key = cluster.format_id(member.id).encode()
        text = json.dumps(cluster.member_to_dict(member), separators=(",", ":"), ensure_ascii=False)
        copies[MEMBERS, key] = text.encode("utf-8", "surrogateescape")
    for member_id in sorted(cluster.removed_member_ids(store)):
        key = cluster.format_id(member_id).encode()
        copies[REMOVED, key] = b"removed"
    if version := cluster.version(store):
        copies[CLUSTER, b"clusterVersion"] = version.encode()
    return copies


def _changed_copies(old: Copies, new: Copies) -> list[Change]:
    """Return the writes and deletions that turn `old` into `new`."""
    changes: list[Change] = []
    for bucket, key in {**old, **new}:
        value = new.get((bucket, key))
        if value != old.get((bucket, key)):
            changes.append((bucket, key, value))
    return changes
