"""The disk model: what a member may find on its disk after a crash.

    write 5         write 6, 7       sync        write 8           <- the power fails
    |               |                |           |
    5               5 6              5 6 7       (8 never reached the disk)
                                     ^ acknowledged

After a power failure, a disk retains all synced records and an arbitrary part of the rest. A
restart must recover one of the states that the log has passed through since the last completed
sync, and this model enumerates them. An earlier state would be missing acknowledged records, and
any other content never existed.

The model is independent of the storage code. It assumes only the order in which a sync writes
pending records (a hard state from before the first entry, then all entries, then the latest hard
state), and that a snapshot marker ends such a group.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.store_v2.store import Store

EMPTY_SNAPSHOT = Snapshot(0, 0, Configuration(()))
EMPTY_HARD_STATE = HardState()

Batch = tuple[Sequence[Entry], HardState | None]
"""What a member writes at once: entries, and possibly a new hard state."""


@dataclass(frozen=True, slots=True)
class DiskState:
    """The content of the disk after one more record."""

    base: Snapshot = EMPTY_SNAPSHOT
    """The snapshot that precedes the log, if one was received from the leader."""
    log: tuple[Entry, ...] = ()
    """All entries after `base`, including those that the member's own snapshot covers."""
    hard_state: HardState = EMPTY_HARD_STATE
    saved: tuple[Snapshot, ...] = ()
    """All snapshots with a marker."""

    def stored(self) -> StoredState:
        """The state that a restart finds."""
        commit_index = self.hard_state.commit_index
        committed = [saved for saved in self.saved if saved.index <= commit_index]
        snapshot = max(committed, key=lambda saved: saved.index, default=self.base)
        entries = tuple(entry for entry in self.log if entry.index > snapshot.index)
        return StoredState(snapshot, self.hard_state, entries)

    def with_entry(self, entry: Entry) -> DiskState:
        """Add an entry, replacing any existing entries at or after its index."""
        kept = tuple(old for old in self.log if old.index < entry.index)
        return replace(self, log=(*kept, entry))

    def with_snapshot_marker(self, snapshot: Snapshot) -> DiskState:
        """Record that a snapshot is complete."""
        return replace(self, saved=(*self.saved, snapshot))

    def with_hard_state(self, hard_state: HardState) -> DiskState:
        """Record a hard state, which may make a snapshot from the leader take effect."""
        base = self.base
        log = self.log
        for saved in self.saved:
            terms = {old.index: old.term for old in log} | {base.index: base.term}
            is_reached = base.index < saved.index <= hard_state.commit_index
            if is_reached and terms.get(saved.index) != saved.term:
                base = saved
                log = ()
        return DiskState(base, log, hard_state, self.saved)


@dataclass(slots=True)
class DiskModel:
    """All states that one log has passed through."""

    states: list[DiskState] = field(default_factory=lambda: [DiskState()])
    """The states since the member last started."""
    acknowledged: int = 0
    """The position of the last durable state."""
    unsynced: list[Batch | Snapshot] = field(default_factory=list)
    """The records that no sync has covered yet."""

    @property
    def last(self) -> DiskState:
        """The content of the disk without a crash."""
        return self.states[-1]

    def write(self, entries: Sequence[Entry], hard_state: HardState | None) -> None:
        """The member wrote a batch."""
        self.unsynced.append((entries, hard_state))

    def save(self, snapshot: Snapshot) -> None:
        """The member saved a snapshot."""
        self.unsynced.append(snapshot)

    def begin_sync(self) -> None:
        """A sync has started, so a crash may now preserve any part of the pending records."""
        unsynced, self.unsynced = self.unsynced, []
        state: HardState | None = None  # the latest one that has yet to be written
        has_entries = False  # since the last snapshot marker
        for batch in unsynced:
            if isinstance(batch, Snapshot):
                self._add_hard_state(state)
                self.states.append(self.last.with_snapshot_marker(batch))
                state = None
                has_entries = False
                continue
            entries, newer = batch
            if entries and not has_entries:
                self._add_hard_state(state)
                state = None
                has_entries = True
            for entry in entries:
                self.states.append(self.last.with_entry(entry))
            state = newer or state
        self._add_hard_state(state)

    def _add_hard_state(self, hard_state: HardState | None) -> None:
        if hard_state is not None:
            self.states.append(self.last.with_hard_state(hard_state))

    def finish_sync(self) -> None:
        """The sync has completed, and all of its records are acknowledged."""
        self.acknowledged = len(self.states) - 1

    def restart(self, stored: StoredState) -> None:
        """The member has restarted from this content."""
        base = stored.snapshot
        saved = (base,) if base.index else ()
        self.states = [DiskState(base, stored.entries, stored.hard_state, saved)]
        self.acknowledged = 0
        self.unsynced.clear()

    def allows(self, stored: StoredState) -> bool:
        """Whether a crash now may leave this content."""
        return any(
            are_equivalent(stored, state.stored()) for state in self.states[self.acknowledged :]
        )


def are_equivalent(first: StoredState, other: StoredState) -> bool:
    """Whether a member would behave the same after starting from either state."""
    return _to_comparable(first) == _to_comparable(other)


def _to_comparable(stored: StoredState) -> StoredState:
    """Replace a snapshot's store with a digest. The v3 store may be ahead of the snapshot."""
    state = stored.snapshot.state
    digest = state.digest() if isinstance(state, Store) else state
    return replace(stored, snapshot=replace(stored.snapshot, state=digest, v3=None))
