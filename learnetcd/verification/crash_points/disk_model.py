"""The disk model: what a member may find on its disk after a crash.

    write 5         write 6, 7       sync        write 8           <- the power fails
    |               |                |           |
    5               5 6              5 6 7       (8 never reached the disk)
                                     ^ acknowledged

After a power failure, a disk retains all synced records and an arbitrary part of the rest. A
restart must recover one of the *moments* (states) that the log has passed through since the last
completed sync, and this model enumerates them. An earlier moment would be missing acknowledged
records, and any other content never existed.

The model is independent of the storage code. It assumes only the order in which a sync writes
pending records (a hard state from before the first entry, then all entries, then the latest hard
state), and that a snapshot marker ends such a group.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from learnetcd.core.raft.configuration import Configuration
from learnetcd.core.raft.entry import Entry, HardState, Snapshot, Stored
from learnetcd.core.store.store import Store

NOTHING = Snapshot(0, 0, Configuration(()))
NO_PROMISE = HardState()


@dataclass(frozen=True, slots=True)
class Moment:
    """The content of the disk after one more record."""

    base: Snapshot = NOTHING
    """The snapshot that precedes the log, if one was received from the leader."""
    log: tuple[Entry, ...] = ()
    """All entries after `base`, including those that the member's own snapshot covers."""
    hard_state: HardState = NO_PROMISE
    saved: tuple[Snapshot, ...] = ()
    """All snapshots with a marker."""

    def stored(self) -> Stored:
        """The state that a restart finds."""
        commit_index = self.hard_state.commit_index
        good = [saved for saved in self.saved if saved.index <= commit_index]
        snapshot = max(good, key=lambda saved: saved.index, default=self.base)
        entries = tuple(entry for entry in self.log if entry.index > snapshot.index)
        return Stored(snapshot, self.hard_state, entries)

    def after_entry(self, entry: Entry) -> Moment:
        """Add an entry, replacing any existing entries at or after its index."""
        kept = tuple(old for old in self.log if old.index < entry.index)
        return replace(self, log=(*kept, entry))

    def after_marker(self, snapshot: Snapshot) -> Moment:
        """Record that a snapshot is complete."""
        return replace(self, saved=(*self.saved, snapshot))

    def after_state(self, hard_state: HardState) -> Moment:
        """Record a hard state, which may make a snapshot from the leader take effect."""
        base, log = self.base, self.log
        for saved in self.saved:
            terms = {old.index: old.term for old in log} | {base.index: base.term}
            is_reached = base.index < saved.index <= hard_state.commit_index
            if is_reached and terms.get(saved.index) != saved.term:
                base, log = saved, ()
        return Moment(base, log, hard_state, self.saved)


@dataclass(slots=True)
class DiskModel:
    """All moments of one log."""

    moments: list[Moment] = field(default_factory=lambda: [Moment()])
    """All moments since the last start of the member."""
    acknowledged: int = 0
    """The position of the last durable moment."""
    waiting: list[tuple[Sequence[Entry], HardState | None] | Snapshot] = field(default_factory=list)
    """The records that no sync has covered yet."""

    @property
    def last(self) -> Moment:
        """The content of the disk without a crash."""
        return self.moments[-1]

    def write(self, entries: Sequence[Entry], hard_state: HardState | None) -> None:
        """The member wrote a batch."""
        self.waiting.append((entries, hard_state))

    def save(self, snapshot: Snapshot) -> None:
        """The member saved a snapshot."""
        self.waiting.append(snapshot)

    def sync_begins(self) -> None:
        """A sync has started, so a crash may now preserve any part of the pending records."""
        waiting, self.waiting = self.waiting, []
        state: HardState | None = None
        has_entries = False
        for batch in waiting:
            if isinstance(batch, Snapshot):
                self._state(state)
                self.moments.append(self.last.after_marker(batch))
                state, has_entries = None, False
                continue
            entries, newer = batch
            if entries and not has_entries:
                self._state(state)
                state, has_entries = None, True
            for entry in entries:
                self.moments.append(self.last.after_entry(entry))
            state = newer or state
        self._state(state)

    def _state(self, hard_state: HardState | None) -> None:
        if hard_state is not None:
            self.moments.append(self.last.after_state(hard_state))

    def sync_returned(self) -> None:
        """The sync has completed, and all of its records are acknowledged."""
        self.acknowledged = len(self.moments) - 1

    def restarted(self, stored: Stored) -> None:
        """The member has restarted from this content."""
        base = stored.snapshot
        saved = (base,) if base.index else ()
        self.moments = [Moment(base, stored.entries, stored.hard_state, saved)]
        self.acknowledged = 0
        self.waiting.clear()

    def allows(self, stored: Stored) -> bool:
        """Whether a crash now may leave this content."""
        return any(is_same(stored, moment.stored()) for moment in self.moments[self.acknowledged :])


def is_same(one: Stored, other: Stored) -> bool:
    """Whether a member would behave the same after starting from either state."""
    return _content(one) == _content(other)


def _content(stored: Stored) -> Stored:
    """Replace a snapshot's store with a digest. The v3 store may be ahead of the snapshot."""
    state = stored.snapshot.state
    digest = state.digest() if isinstance(state, Store) else state
    return replace(stored, snapshot=replace(stored.snapshot, state=digest, v3=None))
