"""Disk workloads: random sequences of the operations that a member performs on its data.

    seed 41    created, vote, 3 entries, sync, commit, 2 entries, sync, killed, opened, a leader
               overwrites entry 4, sync, snapshot at 5, purge, ...

Each step is applied to both the storage and the `disk_model`. Log files are kept small, so that a
few dozen steps create and delete several of them. A member may keep writing during a sync. Here
those writes happen between file system calls, the only points at which the disk could tell the
difference.

Raft itself does not run. Terms, votes and commit indexes are random, but always values that a real
member could have.

Every third entry writes to the v3 store. Entries that are committed and durable are applied, and
the database is saved periodically. After a crash the database therefore lags behind the log, and
applying the missing entries must give the same store as applying all of them.

Source: etcd 3.4 etcdserver/raft.go, the order in which `start` saves;
`learnetcd.etcd.member.persistence`.
"""

from collections.abc import Callable
from contextlib import suppress
from functools import lru_cache

from learnetcd.checks.crash_points.disk_model import DiskModel
from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.storage.storage import Storage, create, open_storage
from learnetcd.etcd.storage.v3_recovery import apply
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.etcdserverpb import Metadata
from learnetcd.etcd.wire.rpcpb.kv import PutRequest

ROOT = "data"
METADATA = Metadata(node_id=1, cluster_id=1)
MEMBERS = Configuration((1, 2, 3))
WORKLOAD_STREAM = 903
"""The random number stream for workloads."""

NO_ENTRIES = range(0)
"""The indexes of a write that holds only the hard state."""


class Workload:
    """One data directory and its member."""

    def __init__(self, seed: int) -> None:
        """Set up the workload without making any file system calls."""
        self.files = MemoryFiles()
        self.files.before_call = self._before_call
        self.model = DiskModel()
        self.storage: Storage | None = None
        """The storage, or None if it is not open yet."""
        self.is_created = False
        """Whether the data directory has ever been fully created."""
        self.on_call: Callable[[str], None] = lambda call: None
        """Called before each file system call."""
        self.rng = RandomStream(seed, WORKLOAD_STREAM)
        self.segment_bytes = self.rng.pick((512, 1024, 4096))
        self._length = self.rng.between(15, 50)
        self._is_syncing = False
        self._may_write = True
        # The member's hard state, and the terms of its entries starting at the snapshot.
        self._term = 1
        self._vote = 0
        self._commit_index = 0
        self._snapshot_index = 0
        self._terms: dict[int, int] = {}
        self.entries: dict[int, Entry] = {}
        """All entries that are committed, or may still be."""
        self._durable_index = 0
        """The last entry that would survive a power failure."""

    @property
    def _last_index(self) -> int:
        return max(self._terms, default=0)

    def run(self) -> None:
        """Execute all steps."""
        self.storage = create(self.files, ROOT, METADATA, self.segment_bytes)
        self.is_created = True
        for _ in range(self._length):
            self.rng.pick(STEPS)(self)
        self.sync()
        self.storage.close()

    def _before_call(self, call: str) -> None:
        self.on_call(call)
        if self._is_syncing and self._may_write and self.rng.one_in(8):
            self.append()  # as if by another thread

    # --- steps ---------------------------------------------------------------------------------

    def append(self) -> None:
        """Append some entries, along with the current hard state."""
        first = self._last_index + 1
        self._write(range(first, first + self.rng.between(1, 4)))

    def vote(self) -> None:
        """Write a new term and vote, without any entries."""
        self._term += self.rng.between(1, 2)
        self._vote = self.rng.between(0, 3)
        self._write(NO_ENTRIES)

    def commit(self) -> None:
        """Write a new commit index, which does not require a sync."""
        self._commit_index = self.rng.between(self._commit_index, self._last_index)
        self._write(NO_ENTRIES)
        self._save_v3()

    def overwrite(self) -> None:
        """A leader of a later term replaces entries."""
        if self._commit_index < self._last_index:
            self._term += 1
            self._vote = 0
            first = self.rng.between(self._commit_index + 1, self._last_index)
            self._terms = {index: term for index, term in self._terms.items() if index < first}
            self._durable_index = min(self._durable_index, first - 1)
            self._write(range(first, first + self.rng.between(1, 4)))

    def sync(self) -> None:
        """Make all writes durable."""
        assert self.storage is not None, "a member writes when it is open"
        # Update the model first, because a crash may now preserve the new records.
        self.model.begin_sync()
        self._is_syncing = True
        last = self._last_index
        try:
            self.storage.sync()
        finally:
            self._is_syncing = False
        self.model.finish_sync()
        self._durable_index = last

    def take_snapshot(self) -> None:
        """Take a snapshot of the member's own store at an applied index."""
        if self._snapshot_index < self._commit_index:
            index = self.rng.between(self._snapshot_index + 1, self._commit_index)
            self._save_snapshot(index, self._terms[index], own=True)

    def receive_snapshot(self) -> None:
        """A snapshot from the leader replaces the log."""
        self._term += 1
        self._vote = 0
        index = self.rng.between(self._commit_index + 1, self._last_index + 5)
        # The leader's log diverges at that point, and this member never sees those entries.
        for entry_index in range(self._commit_index + 1, index + 1):
            self.entries[entry_index] = self._random_entry(entry_index)
        self._save_snapshot(index, self._term, own=False)
        self._terms = {index: self._term}
        self._commit_index = index
        if self.rng.one_in(2):  # others sync and purge before its hard state is written
            self._may_write = False
            self.sync()
            self.purge()
            self._may_write = True
        self._write(NO_ENTRIES)
        if self.rng.one_in(2):
            self.append()
        self.sync()

    def purge(self) -> None:
        """Delete old files if possible."""
        assert self.storage is not None, "a member purges when it is open"
        with suppress(OSError):  # a real member retries after 30 s
            self.storage.purge(self.rng.between(1, 3), self.rng.between(1, 3))

    def restart(self) -> None:
        """Stop or kill the process, then reopen the directory."""
        assert self.storage is not None, "a member ends when it was open"
        if self.rng.one_in(2):
            self.storage.close()
        else:
            self.files.kill_process()
        self.storage = None  # in case opening fails
        self.storage, stored = open_storage(self.files, ROOT, self.segment_bytes)
        assert self.model.allows(stored), f"a new process finds {stored}"
        self.model.restart(stored)
        snapshot = stored.snapshot
        hard_state = stored.hard_state
        self._snapshot_index = snapshot.index
        self._commit_index = max(hard_state.commit_index, snapshot.index)
        self._terms = {entry.index: entry.term for entry in stored.entries}
        if snapshot.index:
            self._terms[snapshot.index] = snapshot.term
        self._durable_index = self._last_index
        self._term = hard_state.term + 1
        self._vote = 0
        # An entry's term may exceed the hard state's, if a crash lost the state that followed it.
        self._term = max(self._term, *self._terms.values(), 1)

    # --- parts of the steps --------------------------------------------------------------------

    def _write(self, indexes: range) -> None:
        assert self.storage is not None, "a member writes when it is open"
        entries = [self._random_entry(index) for index in indexes]
        self._terms |= {entry.index: entry.term for entry in entries}
        self.entries |= {entry.index: entry for entry in entries}
        state = HardState(self._term, self._vote, self._commit_index)
        self.storage.write(entries, state)
        self.model.write(entries, state)

    def _random_entry(self, index: int) -> Entry:
        size = self.rng.pick((0, 10, 10, 100, 600, 1400))
        filler = f"{index}@{self._term} ".encode()
        payload = (filler * size)[:size]
        if index % 3 == 0:
            key = str(index % 2).encode()
            payload = V3Command(0, V3Request(PutRequest(key, payload))).encode()
        return Entry(index, self._term, payload)

    def v3_store_at(self, index: int) -> Mvcc:
        """Return the v3 store that results from applying all entries up to an index."""
        store = Mvcc()
        apply(store, (self.entries[entry_index] for entry_index in range(1, index + 1)))
        store.consistent_index = index
        return store

    def _save_v3(self) -> None:
        """Save the v3 store, as a member does ten times per second."""
        assert self.storage is not None, "a member saves when it is open"
        index = min(self._commit_index, self._durable_index)
        self.storage.save_v3(Snapshot(index, self._term, MEMBERS, v3=self.v3_store_at(index)))

    def _save_snapshot(self, index: int, term: int, *, own: bool) -> None:
        assert self.storage is not None, "a member saves when it is open"
        snapshot = Snapshot(index, term, MEMBERS, store_at(index, term), self.v3_store_at(index))
        save = self.storage.save_snapshot if own else self.storage.install_snapshot
        save(snapshot)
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
"""The possible steps, repeated according to their weights."""


@lru_cache(maxsize=256)
def store_at(index: int, term: int) -> Store:
    """Return a snapshot's store, which is different for each index and term."""
    store = Store(("0", "1"))  # etcd's namespaces for the cluster and for clients
    store.set("/1/saved", f"{index}@{term}")
    return store
