"""The key space: the state of every key at every retained revision.

A write never modifies existing data. Instead it appends a *record* containing the key, its value
and the revision of the write. This lets a client read at a past revision, and a watcher start from
one:

    revision                      record
    (2, 0)  put a=1               a=1   created 2, modified 2, version 1
    (3, 0)  put a=2               a=2   created 2, modified 3, version 2
    (4, 0)  delete a              tombstone
    (6, 0)  put a=3               a=3   created 6, modified 6, version 1

    read a at    2    3    4    5    6    7
                 1    2    -    -    3    3

A *generation* of a key runs from the put that creates it to its tombstone: [2 3 4+] [6]. The
version counts the puts within a generation.

Records are sorted by revision, as in etcd's database. An index maps each key to its newest record,
and each record links to its predecessor. A historical read follows these links back to the first
record that is old enough, while a read of the current value needs no traversal.

*Compaction* at revision C discards everything that a read at C or later cannot see. For each key it
keeps the newest record at or before C, unless that is a tombstone from before C. A tombstone at C
itself stays, because a watcher may still start at C and must see the delete (etcd 3.4.34).
Compaction has two phases: `begin_compaction` immediately makes older revisions unreadable, and
`sweep` removes their records, in batches if there are many.

Differs: etcd's index (`treeIndex`) lists each key's revisions by generation and holds no values,
which it reads from the database file. We keep every record in memory, with its value.

Each retained record uses about 250 bytes of memory in addition to its key and value.

Source: etcd 3.4 mvcc/index.go, mvcc/key_index.go, mvcc/kvstore.go, mvcc/kvstore_txn.go.
"""

from collections.abc import Iterator
from hashlib import blake2b
from itertools import islice

from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.store_v3.revision import Revision
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.fast_dataclass import fast_dataclass

FIRST_REVISION = 1
"""The revision of an empty key space."""
NEVER_COMPACTED = -1
"""etcd's initial compact revision, which allows one compaction at revision 0."""


@fast_dataclass(frozen=True, slots=True, eq=False)
class Record:
    """One change to one key."""

    revision: Revision
    kv: KeyValue
    """The key's new state. A tombstone has only `key` and `mod_revision`."""
    previous: Revision | None
    """The revision of this key's previous change, which may have been compacted."""

    @property
    def is_tombstone(self) -> bool:
        """Whether the key was deleted."""
        return not self.kv.version


class KeySpace:
    """All retained records, and the current revision.

    Invariants: a record in the index has no successor; a record's `previous` is older than the
    record; no revision exceeds `revision`, except in an open transaction; records made obsolete by
    the compaction at `compact_revision` are gone, unless `is_compacting`.
    """

    __slots__ = (
        "_change_count",
        "_checksum",
        "_checksum_revision",
        "compact_revision",
        "keeps_tombstones",
        "key_count",
        "newest",
        "records",
        "revision",
        "unswept",
    )
    NOT_STATE = ("keeps_tombstones",)  # attributes that `simulator.digest` leaves out

    def __init__(self) -> None:
        self.revision = FIRST_REVISION
        """The revision of the last transaction that changed something."""
        self.compact_revision = NEVER_COMPACTED
        """The oldest revision that can be read."""
        self.unswept: Revision | None = None
        """Where the sweep of a compaction continues; None if no compaction is in progress."""
        self.keeps_tombstones = True
        """Whether a compaction keeps all changes at its own revision, including the deletes."""
        self.key_count = 0
        """How many keys exist now."""
        self.records: SortedMap[Revision, Record] = SortedMap()
        self.newest: SortedMap[bytes, Record] = SortedMap()
        """The index: the newest record of each key."""
        self._change_count = 0
        """How many changes the open transaction has made."""
        self._checksum = 0
        """The running checksum of all records up to revision `_checksum_revision`."""
        self._checksum_revision = 0

    # -- reading ------------------------------------------------------------------------------

    @property
    def current_revision(self) -> int:
        """The newest readable revision, including the open transaction's changes."""
        # etcd 3.4 mvcc/kvstore_txn.go, storeTxnWrite.Range
        return self.revision + 1 if self._change_count else self.revision

    def get(self, key: bytes, revision: int | None = None) -> KeyValue | None:
        """Find a key as it was at a revision, or as it is now."""
        record = self.newest.get(key)
        if record is not None and revision is not None:
            record = self.record_at(revision, record)
        return None if record is None or record.is_tombstone else record.kv

    def in_range(self, keys: KeyRange, revision: int | None = None) -> list[KeyValue]:
        """Return the keys in a range, in key order, as of `revision` or the present."""
        newest = self.newest.values(keys.low, keys.high)
        # Only a tombstone has version 0. Testing that directly saves a call for each key.
        if revision is None or revision == self.current_revision:
            return [record.kv for record in newest if record.kv.version]
        records_then = (self.record_at(revision, record) for record in newest)
        return [record.kv for record in records_then if record is not None and record.kv.version]

    def record_at(self, revision: int, record: Record | None) -> Record | None:
        """Follow a key's history back to the record that was current at `revision`."""
        while record is not None and record.revision.main > revision:
            record = None if record.previous is None else self.records.get(record.previous)
        return record

    def changes(self, first: int, last: int | None = None) -> Iterator[Record]:
        """Yield the records from revision `first` through `last`, in order."""
        end = None if last is None else Revision(last + 1)
        return (record for _, record in self.records.items(Revision(first), end))

    def history(self, key: bytes) -> Iterator[Record]:
        """Yield a key's retained records, newest first."""
        record = self.newest.get(key)
        while record is not None:
            yield record
            record = None if record.previous is None else self.records.get(record.previous)

    # -- writing ------------------------------------------------------------------------------

    def put(self, key: bytes, value: bytes, lease: int = 0) -> KeyValue | None:
        """Write a key and return its previous key-value pair, if any."""
        record = self.newest.get(key)
        main = self.revision + 1
        if record is None or record.is_tombstone:
            # A new generation: created and modified at this revision, with version 1.
            self._add(KeyValue(key, main, main, 1, value, lease), record)
            return None
        old = record.kv
        new = KeyValue(old.key, old.create_revision, main, old.version + 1, value, lease)
        self._add(new, record)
        return old

    def delete(self, key: bytes) -> KeyValue:
        """Delete an existing key and return its last key-value pair."""
        record = self.newest.get(key)
        assert record is not None, f"{key!r} was never there"
        assert not record.is_tombstone, f"{key!r} is deleted"
        tombstone = KeyValue(record.kv.key, mod_revision=self.revision + 1)
        self._add(tombstone, record)
        return record.kv

    def _add(self, kv: KeyValue, before: Record | None) -> None:
        """Add the open transaction's next change. `before` is the key's newest record so far."""
        revision = Revision(kv.mod_revision, self._change_count)
        self._change_count += 1
        self._store_record(revision, kv, before)

    def _store_record(self, revision: Revision, kv: KeyValue, before: Record | None) -> None:
        previous = None if before is None else before.revision
        record = Record(revision, kv, previous)
        self.records[revision] = record
        self.newest[kv.key] = record
        if before is not None and not before.is_tombstone:
            self.key_count -= 1
        if not record.is_tombstone:
            self.key_count += 1

    def finish(self) -> bool:
        """End the transaction. If it changed anything, advance the revision and return True."""
        changed = self._change_count > 0
        if changed:
            self.revision += 1
            self._change_count = 0
        return changed

    def restore(self, revision: Revision, kv: KeyValue) -> None:
        """Load a saved record. Records must be restored in revision order."""
        self._store_record(revision, kv, self.newest.get(kv.key))
        self.revision = revision.main

    # -- compaction ---------------------------------------------------------------------------

    def compact(self, revision: int) -> None:
        """Discard the records that are visible only to reads before `revision`."""
        self.begin_compaction(revision)
        self.sweep()

    def begin_compaction(self, revision: int) -> None:
        """Make the revisions before `revision` unreadable. Their records stay until `sweep`."""
        # Before its own revision, the last compaction left at most one record per key, which only a
        # newer record can supersede.
        if self.keeps_tombstones:
            start = Revision(self.compact_revision)
        else:
            start = Revision(self.compact_revision + 1)
        # An unfinished sweep continues where it was, unless it has passed records at its own
        # revision. It had to keep those, so the new one goes back for them.
        if self.unswept is None or (self.keeps_tombstones and start < self.unswept):
            self.unswept = start
        self.compact_revision = revision

    @property
    def is_compacting(self) -> bool:
        """Whether `sweep` has something to do."""
        return self.unswept is not None

    def sweep(self, limit: int | None = None, keep: int | None = None) -> tuple[int, list[bytes]]:
        """Continue a compaction with up to `limit` records, all older than revision `keep`.

        Return the number of records removed, and the keys that have no records left.
        """
        if self.unswept is None:
            return 0, []
        end = Revision(self.compact_revision + 1)
        stop = end if keep is None else min(end, Revision(keep))
        # `islice` takes a machine word, which has only 32 bits in a browser.
        size = len(self.records) if limit is None else min(limit, len(self.records))
        batch = [record for _, record in islice(self.records.items(self.unswept, stop), size)]
        if batch:
            last = batch[-1].revision
            self.unswept = Revision(last.main, last.sub + 1)
        is_last_batch = next(self.records.items(self.unswept, end), None) is None
        if is_last_batch:
            self.unswept = None
        count_before = len(self.records)
        first_kept = Revision(self.compact_revision) if self.keeps_tombstones else end
        removed_keys = self._remove_obsolete(batch, first_kept)
        return count_before - len(self.records), removed_keys

    def _remove_obsolete(self, batch: list[Record], first_kept: Revision) -> list[bytes]:
        """Remove a batch's tombstones and the records it replaced, if older than `first_kept`.

        Return the keys that have no records left.
        """
        removed_keys = []
        for record in batch:
            replaced = None if record.previous is None else self.records.get(record.previous)
            if replaced is not None and replaced.revision < first_kept:
                self._remove_record(replaced)
            if record.is_tombstone and record.revision < first_kept:
                if self.newest.get(record.kv.key) is record:
                    removed_keys.append(record.kv.key)
                self._remove_record(record)
        return removed_keys

    def has_changes_from(self, revision: int) -> bool:
        """Whether all records from this revision onward are still present."""
        is_unswept = self.unswept is not None and self.unswept <= Revision(revision)
        return is_unswept or revision > self.compact_revision

    def after_compaction(self) -> KeySpace:
        """The key space as it will be when the compaction in progress has finished."""
        if not self.is_compacting:
            return self
        copy = self.fork()
        copy.sweep()
        return copy

    def drop_tombstones(self) -> None:
        """Compact as etcd did before 3.4.34, starting with the last compaction."""
        if self.keeps_tombstones:
            self.keeps_tombstones = False
            start = Revision(self.compact_revision)
            self.unswept = start if self.unswept is None else min(start, self.unswept)
            self.sweep()

    def _remove_record(self, record: Record) -> None:
        del self.records[record.revision]
        if record.revision.main <= self._checksum_revision:
            self._checksum -= checksum_of(record)
        if self.newest.get(record.kv.key) is record:
            del self.newest[record.kv.key]

    # -- for comparing and rewinding ----------------------------------------------------------

    def __len__(self) -> int:
        """How many records there are."""
        return len(self.records)

    def digest(self) -> str:
        """Hash the contents. Equal contents produce the same digest on every machine.

        The digest is based on the sum of a 128-bit hash of each record, so each call only needs to
        add the records written since the previous call.
        """
        if self.is_compacting:
            return self.after_compaction().digest()  # members sweep at different times
        self._checksum += sum(map(checksum_of, self.changes(self._checksum_revision + 1)))
        self._checksum_revision = self.revision
        checksum = self._checksum % (1 << 128)
        content = f"{self.revision} {self.compact_revision} {checksum}"
        return blake2b(content.encode(), digest_size=16).hexdigest()

    def fork(self) -> KeySpace:
        """Return a copy that shares all records."""
        assert not self._change_count, "a transaction is open"
        copy = KeySpace.__new__(KeySpace)
        copy.revision = self.revision
        copy.compact_revision = self.compact_revision
        copy.unswept = self.unswept
        copy.keeps_tombstones = self.keeps_tombstones
        copy.key_count = self.key_count
        copy.records = self.records.fork()
        copy.newest = self.newest.fork()
        copy._change_count = 0
        copy._checksum = self._checksum
        copy._checksum_revision = self._checksum_revision
        return copy


def checksum_of(record: Record) -> int:
    """Hash one record to 128 bits."""
    kv = record.kv
    numbers = b"%d %d %d %d %d " % (*record.revision, kv.create_revision, kv.version, kv.lease)
    # The key's length marks where it ends, so that different records never give the same bytes.
    content = b"%b%d %b%b" % (numbers, len(kv.key), kv.key, kv.value)
    return int.from_bytes(blake2b(content, digest_size=16).digest())
