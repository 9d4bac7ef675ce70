"""The judge's model of a disk: the data that a member is sure to find after a power failure.

    effects     WriteWal(8@3 9@3)  SyncWal(4)       WriteWal(10@3)  SyncWal(5)
    input                                                                         WalSynced(4)
    durable     ... 7@2 | waiting: 8@3 9@3, 10@3                      becomes     ... 9@3 | 10@3

The judge never reads a disk. Drivers execute effects in order and report `WalSynced` when a sync
completes, which is enough to determine what is durable on both simulated and real disks. Unsynced
records may also survive a power failure, but no guarantee can rely on that.

Only each entry's term is stored, because index and term identify an entry (Log Matching).
"""

from collections.abc import Sequence

from learnetcd.etcd.member.effects import SaveSnapshot, SyncWal, WriteWal
from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, Snapshot
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.tracing import member_name
from learnetcd.util.text import describe_entries

Write = WriteWal | SaveSnapshot | SyncWal


def vote_text(vote: int) -> str:
    """Name the candidate of a vote."""
    return f"a vote for {member_name(vote)}" if vote != NO_MEMBER else "no vote"


class ShadowDisk:
    """The durable part of one disk, and the records awaiting a sync."""

    __slots__ = ("commit_index", "start_index", "term", "terms", "unsynced", "vote")

    def __init__(self, raft: Raft) -> None:
        """Initialize from a member that has just started, whose memory mirrors its disk."""
        log = raft.log
        self.term = raft.term
        self.vote = raft.vote
        self.commit_index = log.commit_index
        self.terms: Chunks[int] = Chunks((log.snapshot_term,), start=log.snapshot_index)
        """The term of each durable entry, starting with the last entry in the snapshot."""
        self.terms.extend(entry.term for entry in log.entries(log.first_index, log.last_index))
        self.unsynced: list[Write] = []
        """Writes that are not yet confirmed, oldest first. A `SyncWal` ends each batch."""
        self.start_index = log.snapshot_index
        """No entry below this will ever be read from this member again."""

    @property
    def last_index(self) -> int:
        """The index of the last durable entry."""
        return self.terms.end - 1

    def term_at(self, index: int) -> int | None:
        """The term of a durable entry, or None if it is missing or has been compacted."""
        terms = self.terms
        return terms[index] if terms.start <= index < terms.end else None

    def holds(self, index: int, term: int | None) -> bool:
        """Whether the entry with this index and term is durable, in the log or in a snapshot."""
        terms = self.terms
        # A snapshot covers only committed entries, so the term needs no check there.
        return index < terms.start or (index < terms.end and terms[index] == term)

    def entry_text(self, index: int) -> str:
        """Describe the entry at an index."""
        term = self.term_at(index)
        return "nothing" if term is None else f"{index}@{term}"

    def vote_text(self) -> str:
        """Describe the durable term and vote."""
        return f"term {self.term}, {vote_text(self.vote)}"

    def write(self, effect: Write) -> None:
        """Record a write that is awaiting a sync."""
        self.unsynced.append(effect)

    def sync(self, batch: int) -> Sequence[str]:
        """Make all batches through `batch` durable, and describe any entries wrongly removed."""
        ready = 0  # the number of writes in those batches
        for position, effect in enumerate(self.unsynced, 1):
            if isinstance(effect, SyncWal):
                if effect.batch > batch:
                    break
                ready = position
        lost = []
        for effect in self.unsynced[:ready]:
            if loss := self._persist(effect):
                lost.append(loss)
        del self.unsynced[:ready]
        return lost

    def _persist(self, effect: Write) -> str:
        """Make one write durable. Describe any entries that it wrongly removed, or return ""."""
        if isinstance(effect, WriteWal):
            if effect.hard_state is not None:
                self.term = effect.hard_state.term
                self.vote = effect.hard_state.vote
                self.commit_index = max(self.commit_index, effect.hard_state.commit_index)
            if effect.entries:
                return self._persist_entries(effect.entries)
        elif isinstance(effect, SaveSnapshot):
            return self._persist_snapshot(effect.snapshot)
        return ""

    def _persist_entries(self, entries: Sequence[Entry]) -> str:
        terms = self.terms
        first = entries[0].index
        last = entries[-1]
        lost = ""
        if not terms.start < first <= terms.end:
            lost = f"entry {first} was written outside the log's range, {self._range_text()}"
            self.terms = terms = Chunks(start=first)
        elif first < terms.end:
            # Raft Figure 2, AppendEntries step 3: only a conflict may remove entries. If the logs
            # agree at the last entry written, they also agree before it (Log Matching).
            if last.index < self.last_index and terms[last.index] == last.term:
                lost = (
                    f"rewriting the existing entry {last} removed "
                    f"{describe_entries(last.index + 1, self.last_index)} from the disk"
                )
            terms.truncate(first)
        terms.extend(entry.term for entry in entries)
        return lost

    def _persist_snapshot(self, snapshot: Snapshot) -> str:
        lost = ""
        # Raft Figure 13, step 6: entries after the snapshot may already have been acknowledged.
        if snapshot.index < self.last_index and self.term_at(snapshot.index) == snapshot.term:
            lost = (
                f"a snapshot of the same log at {snapshot.index}@{snapshot.term} removed "
                f"{describe_entries(snapshot.index + 1, self.last_index)} from the disk"
            )
        self.terms = Chunks((snapshot.term,), start=snapshot.index)
        return lost

    def _range_text(self) -> str:
        return f"{self.terms.start} to {self.last_index}"

    def persist_local_snapshot(self, raft: Raft, index: int) -> None:
        """The member's own snapshot at `index` is durable: the log may drop entries up to it."""
        if self.terms.start < index < self.terms.end:
            self.terms.drop_before(index)
        self.start_index = raft.log.snapshot_index

    def may_have_lost(self, index: int) -> bool:
        """Whether an unconfirmed record could have removed the entry at `index`.

        A crash may preserve any prefix of the unsynced records.
        """
        for effect in self.unsynced:
            if isinstance(effect, SaveSnapshot):
                return True
            if isinstance(effect, WriteWal) and effect.entries and effect.entries[0].index <= index:
                return True
        return False

    def fork(self) -> ShadowDisk:
        """Return an independent copy."""
        copy = ShadowDisk.__new__(ShadowDisk)
        copy.term = self.term
        copy.vote = self.vote
        copy.commit_index = self.commit_index
        copy.start_index = self.start_index
        copy.terms = self.terms.fork()
        copy.unsynced = self.unsynced.copy()
        return copy
