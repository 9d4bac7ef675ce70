"""A small database file for the chapter's cells, written by the same code as a real member's.

db = SampleDatabase()
db.put("x")                     one backend commit
old = db.read()                 the file's bytes
db.describe(old)                "intact at revision 2"
"""

from importlib.resources import files

from learnetcd.etcd.storage.backend import MemoryDatabase
from learnetcd.etcd.storage.bolt.database import Database
from learnetcd.etcd.storage.bolt.meta import PAGE_BYTES, newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.store_v3 import Mvcc, buckets
from learnetcd.etcd.store_v3.hash_kv import encode_record
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, DeleteRangeRequest, PutRequest
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.database_pages import used_pages
from learnetcd.views.figures.key_index import Record, draw_key_index

VALUE_BYTES = 700
"""Five such values fill a page, and two are too large to be stored inside the root page."""
PATH = "/db"


class SampleDatabase:
    """A store with a file in memory. Each change is a backend commit of its own."""

    def __init__(self) -> None:
        """Start with no keys."""
        self._files = MemoryFiles()
        self._database = Database(self._files, PATH)
        self._store = Mvcc()
        self._saved = buckets.empty_database()
        self._commits: list[Mvcc] = []
        """The store after each commit. These forks share their records."""

    def put(self, key: str, size: int = VALUE_BYTES) -> None:
        """Give a key a new value of `size` bytes."""
        value = (b"%d " % (self._store.revision + 1) * size)[:size]
        self._commit(InternalRaftRequest(put=PutRequest(key.encode(), value)))

    def delete(self, key: str) -> None:
        """Delete a key."""
        self._commit(InternalRaftRequest(delete_range=DeleteRangeRequest(key.encode())))

    def compact(self) -> None:
        """Discard the history before the current revision."""
        self._commit(InternalRaftRequest(compaction=CompactionRequest(self._store.revision)))

    def defragment(self) -> None:
        """Copy the records to a new file."""
        self._database.defragment()

    def read(self) -> bytes:
        """Return the file's bytes."""
        return self._files.read(PATH)

    def records(self) -> list[Record]:
        """Return the records, in the order of the leaves."""
        return [
            Record(record.revision.main, record.kv.key.decode(), record.is_tombstone)
            for record in self._store.keys.changes(0)
        ]

    def draw_read(self, key: str, revision: int = 0) -> Figure:
        """Draw etcd's key index for these records, and how a read uses it."""
        return draw_key_index(self.records(), key, revision, self._store.keys.compact_revision)

    def describe(self, data: bytes) -> str:
        """Say whether a file has exactly the records of one of this database's commits."""
        try:
            found = _key_bucket(data)
        except CorruptDataError:
            return "corrupt"
        for store in self._commits:
            if len(store.keys.records) == len(found) and _encode_records(store) == found:
                return f"intact at revision {store.revision}"
        return "corrupt"

    def _commit(self, request: InternalRaftRequest) -> None:
        self._store.apply(request, self._store.consistent_index + 1)
        self._database.commit(buckets.changes(self._store, since=self._saved))
        self._saved = self._store.fork()
        self._commits.append(self._saved)


def overwrite_in_place(old: bytes, new: bytes) -> bytes:
    """Return `old`, with its last leaf overwritten by that of `new`. bbolt never does this."""
    target, source = _last_leaf(old), _last_leaf(new)
    number = target.to_bytes(8, "little")  # a page begins with its own number
    page = number + new[source * PAGE_BYTES + len(number) : (source + 1) * PAGE_BYTES]
    return old[: target * PAGE_BYTES] + page + old[(target + 1) * PAGE_BYTES :]


def written_by_etcd() -> bytes:
    """Return the pages of etcd 3.5.16's `db` after one put of `a` and eight of `x`."""
    return files(__package__).joinpath("written_by_etcd.db").read_bytes()


def _last_leaf(data: bytes) -> int:
    return max(used_pages(data).values(), key=lambda page: page.revisions).number


def _encode_records(store: Mvcc) -> list[tuple[bytes, bytes]]:
    return [encode_record(record) for record in store.keys.changes(0)]


def _key_bucket(data: bytes) -> list[tuple[bytes, bytes]]:
    file = MemoryDatabase(data)
    return list(ReadTransaction(file, file.path, newest_meta(file)).bucket(b"key").items())
