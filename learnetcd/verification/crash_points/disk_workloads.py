"""Disk workloads: all that a member may do to its data directory, in random order.

    seed 41    created, vote, 3 entries, sync, commit, 2 entries, sync, killed, opened, a leader
               overwrites entry 4, sync, snapshot at 5, purge, ...

Each step goes to the storage and into the `disk_model`. Log files are small, so that a workload of
some dozen steps begins and deletes several of them. While a sync runs, the member may go on
writing; here that happens between two calls of the file system, because only then could a disk see
a difference.

Raft does not run here: terms, votes and commit indexes are random, but always possible for a real
member.

Every third entry is a write to the v3 store. What is committed and safe is applied, and saved in
the database now and then. So after a crash the database is behind the log, and the entries that it
lacks must lead to the store that all of them make.

Source: etcd 3.4 etcdserver/raft.go, the order in which `start` saves;
`learnetcd.core.member.saving`.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import lru_cache

from learnetcd.core.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.raft.configuration import Configuration
from learnetcd.core.raft.entry import Entry, HardState, Snapshot
from learnetcd.core.store.store import Store
from learnetcd.core.wire.etcdserverpb import Metadata
from learnetcd.core.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.disk.memory_files import MemoryFiles
from learnetcd.etcd.disk.storage import Storage, create, open_storage
from learnetcd.etcd.disk.v3_recovery import apply
from learnetcd.verification.crash_points.disk_model import DiskModel
from learnetcd.verification.random_runs.swarm_plans import Chance

ROOT = "data"
ME = Metadata(node_id=1, cluster_id=1)
MEMBERS = Configuration((1, 2, 3))
WORKLOADS = 903
"""The stream of random numbers for workloads."""


class Workload:
    """One data directory and its member."""

    def __init__(self, seed: int) -> None:
        """Begin before the first call."""
        self.files = MemoryFiles()
        self.files.before_call = self._call
        self.model = DiskModel()
        self.storage: Storage | None = None
        """None while there is none, or while it is being opened."""
        self.is_born = False
        """Whether the data directory was complete once."""
        self.on_call: Callable[[str], None] = lambda words: None
        """Called before each call of the file system."""
        self.chance = Chance(seed, WORKLOADS)
        self.segment_bytes = self.chance.pick((512, 1024, 4096))
        self._length = self.chance.between(15, 50)
        self._is_syncing = False
        self._may_write = True
        # The member's hard state, and the terms of its entries from the snapshot on.
        self._term, self._vote, self._commit_index, self._snapshot_index = 1, 0, 0, 0
        self._terms: dict[int, int] = {}
        self.entries: dict[int, Entry] = {}
        """All entries that are committed, or may still be."""
        self._safe = 0
        """The last entry that survives a power cut."""

    @property
    def _last(self) -> int:
        return max(self._terms, default=0)

    def go(self) -> None:
        """Carry out all steps."""
        self.storage = create(self.files, ROOT, ME, self.segment_bytes)
        self.is_born = True
        for _ in range(self._length):
            self.chance.pick(STEPS)(self)
        self.sync()
        self.storage.close()

    def _call(self, words: str) -> None:
        self.on_call(words)
        if self._is_syncing and self._may_write and self.chance.one_in(8):
            self.append()  # as if by another thread

    # --- steps ---------------------------------------------------------------------------------

    def append(self) -> None:
        """Some entries, and what is committed by now."""
        first = self._last + 1
        self._write(range(first, first + self.chance.between(1, 4)))

    def vote(self) -> None:
        """A new term and vote, without an entry."""
        self._term += self.chance.between(1, 2)
        self._vote = self.chance.between(0, 3)
        self._write(range(0))

    def commit(self) -> None:
        """A state that needs no sync."""
        self._commit_index = self.chance.between(self._commit_index, self._last)
        self._write(range(0))
        self._save_v3()

    def overwrite(self) -> None:
        """A leader of a later term replaces entries."""
        if self._commit_index < self._last:
            self._term, self._vote = self._term + 1, 0
            first = self.chance.between(self._commit_index + 1, self._last)
            self._terms = {at: term for at, term in self._terms.items() if at < first}
            self._safe = min(self._safe, first - 1)
            self._write(range(first, first + self.chance.between(1, 4)))

    def sync(self) -> None:
        """Make everything safe."""
        assert self.storage is not None, "a member writes when it is open"
        # The model goes first: from here on, a crash may leave the new records.
        self.model.sync_begins()
        self._is_syncing, last = True, self._last
        try:
            self.storage.sync()
        finally:
            self._is_syncing = False
        self.model.sync_returned()
        self._safe = last

    def take_snapshot(self) -> None:
        """One of its own store, at an index that it has applied."""
        if self._snapshot_index < self._commit_index:
            index = self.chance.between(self._snapshot_index + 1, self._commit_index)
            self._save(index, self._terms[index])

    def receive_snapshot(self) -> None:
        """A snapshot from the leader replaces the log."""
        self._term, self._vote = self._term + 1, 0
        index = self.chance.between(self._commit_index + 1, self._last + 5)
        # The leader has other entries from there on, which this member never sees.
        self.entries |= {at: self._entry(at) for at in range(self._commit_index + 1, index + 1)}
        self._save(index, self._term)
        self._terms, self._commit_index = {index: self._term}, index
        if self.chance.one_in(2):  # others sync and purge before its hard state is written
            self._may_write = False
            self.sync()
            self.purge()
            self._may_write = True
        self._write(range(0))
        if self.chance.one_in(2):
            self.append()
        self.sync()

    def purge(self) -> None:
        """Delete old files, if that is possible."""
        assert self.storage is not None, "a member purges when it is open"
        with suppress(OSError):  # it is asked again in half a minute
            self.storage.purge(self.chance.between(1, 3), self.chance.between(1, 3))

    def restart(self) -> None:
        """The process ends, by a stop or a kill, and the next one opens the directory."""
        assert self.storage is not None, "a member ends when it was open"
        if self.chance.one_in(2):
            self.storage.close()
        else:
            self.files.process_killed()
        self.storage = None
        self.storage, stored = open_storage(self.files, ROOT, self.segment_bytes)
        assert self.model.allows(stored), f"a new process finds {stored}"
        self.model.restarted(stored)
        snapshot, hard_state = stored.snapshot, stored.hard_state
        self._snapshot_index = snapshot.index
        self._commit_index = max(hard_state.commit_index, snapshot.index)
        self._terms = {entry.index: entry.term for entry in stored.entries}
        if snapshot.index:
            self._terms[snapshot.index] = snapshot.term
        self._safe = self._last
        self._term, self._vote = hard_state.term + 1, 0
        # An entry may be of a later term than the state behind it, which a crash took.
        self._term = max(self._term, *self._terms.values(), 1)

    # --- parts of the steps --------------------------------------------------------------------

    def _write(self, indexes: range) -> None:
        assert self.storage is not None, "a member writes when it is open"
        entries = [self._entry(index) for index in indexes]
        self._terms |= {entry.index: entry.term for entry in entries}
        self.entries |= {entry.index: entry for entry in entries}
        state = HardState(self._term, self._vote, self._commit_index)
        self.storage.write(entries, state)
        self.model.write(entries, state)

    def _entry(self, index: int) -> Entry:
        size = self.chance.pick((0, 10, 10, 100, 600, 1400))
        payload = (b"%d@%d " % (index, self._term) * size)[:size]
        if index % 3 == 0:
            payload = V3Command(0, V3Request(PutRequest(b"%d" % (index % 2), payload))).encode()
        return Entry(index, self._term, payload)

    def v3_at(self, index: int) -> Mvcc:
        """The v3 store that all entries up to an index make."""
        store = Mvcc()
        apply(store, (self.entries[at] for at in range(1, index + 1)))
        store.consistent_index = index
        return store

    def _save_v3(self) -> None:
        """What a member does ten times a second."""
        assert self.storage is not None, "a member saves when it is open"
        index = min(self._commit_index, self._safe)
        self.storage.save_v3(Snapshot(index, self._term, MEMBERS, v3=self.v3_at(index)))

    def _save(self, index: int, term: int) -> None:
        assert self.storage is not None, "a member saves when it is open"
        snapshot = Snapshot(index, term, MEMBERS, store_at(index, term), self.v3_at(index))
        self.storage.save_snapshot(snapshot)
        self.model.save(snapshot)
        self._snapshot_index = index


STEPS: tuple[Callable[[Workload], None], ...] = (
    *[Workload.append] * 6,
    *[Workload.sync] * 6,
    *[Workload.commit] * 4,
    *[Workload.vote] * 2,
    *[Workload.overwrite] * 2,
    *[Workload.take_snapshot] * 2,
    Workload.receive_snapshot,
    Workload.purge,
    Workload.restart,
)
"""The possible steps; one that is listed more often comes more often."""


@lru_cache(maxsize=256)
def store_at(index: int, term: int) -> Store:
    """The store of a snapshot: a different one for each index and term."""
    store = Store(("0", "1"))
    store.set("/1/saved", f"{index}@{term}")
    return store
