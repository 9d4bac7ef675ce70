"""Replay: rebuild the Raft log from WAL records, starting at a snapshot.

    records     entry 1@1  entry 2@1  state(1, commit 1)  entry 2@2  entry 3@2  state(2, commit 1)
    log after       1@1    1@1 2@1                        1@1 2@2    1@1 2@2 3@2

The WAL is append-only. When Raft overwrites entries in its log, the replacements are appended to
the file like any other entries. During replay, each entry replaces the entry with the same index
and removes all later ones. The last state record wins.

A snapshot covers the log up to its index, so entries up to that index are not retained. They must
still be read, because each one invalidates the entries after it.

Even if every checksum is correct, replay raises `InvalidHistoryError` for a log that no member
could have written: one with a gap, a decreasing term, a second vote in one term, an overwritten
committed entry, or a commit index past the end. A crash cannot produce such a log. A bug in our
code could, and so could a bit flip in a record's type, which no checksum covers.

Differs: we reject a log that no crash can explain: one with a gap, a decreasing term, a second vote
in a term, or an overwritten committed entry. etcd checks only for gaps. It also keeps entries that
were invalidated by a snapshot from the leader, if they are still in the WAL.

Source: etcd 3.4 wal/wal.go ReadAll, etcdctl/ctlv2/command/backup_command.go; Raft Figure 3 for the
properties that must always hold.
"""

from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules


class InvalidHistoryError(Exception):
    """A correct member cannot have written these records."""


class Replay:
    """Rebuilds the log and hard state, one record at a time.

    Invariants: `entries` starts immediately after the snapshot and has no gaps.
    """

    def __init__(self, snapshot: Snapshot, rules: Rules = DEFAULT_RULES) -> None:
        """Start from the selected snapshot, whose marker has not been read yet."""
        self.snapshot = snapshot
        self.rules = rules
        self.hard_state = HardState()
        self.entries: Chunks[Entry] = Chunks(start=snapshot.index + 1)
        self.last_written = 0
        """The index of the last entry written, which determines the next segment's name."""
        self._knows_log_end = False
        """Whether an entry or our snapshot's marker has shown where the log ends."""
        self._newer_markers: list[tuple[int, int]] = []
        """The index and term of each newer snapshot that the commit index has not yet reached."""
        self._base_term: int | None = None
        """The term of the log's own entry at the snapshot's index, if there is one."""
        self._vote_change = ""
        """How the vote changed within one term, as it can while a lesson has disabled a rule."""

    @property
    def last_index(self) -> int:
        """The index of the last entry."""
        return self.entries.end - 1

    def read_entry(self, entry: Entry) -> None:
        """Add an entry, discarding any existing entries at or after its index."""
        self._validate_entry(entry)
        base = self.snapshot.index
        self.entries.truncate(max(entry.index, base + 1))
        if entry.index > base:
            self.entries.append(entry)
        else:
            self._base_term = entry.term if entry.index == base else None
        self.last_written = entry.index
        self._knows_log_end = True

    def _validate_entry(self, entry: Entry) -> None:
        # Reading may start in the middle of the log, but must not leave a gap after the snapshot.
        end = self.last_written if self._knows_log_end else self.snapshot.index
        if not 0 < entry.index <= end + 1:
            raise InvalidHistoryError(f"entry {entry} leaves a gap: the log ends at {end}")
        if entry.term < 1:
            raise InvalidHistoryError(f"entry {entry} has no term")
        before = self.term_at(entry.index - 1)
        if before is not None and entry.term < before:
            raise InvalidHistoryError(
                f"entry {entry} follows an entry with the higher term {before}"
            )
        commit_index = self.hard_state.commit_index
        if entry.index <= commit_index:
            raise InvalidHistoryError(
                f"entry {entry} overwrites a committed entry (the commit index is {commit_index})"
            )

    def term_at(self, index: int) -> int | None:
        """The term of the entry at `index`, or None if it is not in this log."""
        if self.entries.start <= index < self.entries.end:
            return self.entries[index].term
        return self._base_term if index == self.snapshot.index else None

    def read_state(self, hard_state: HardState) -> None:
        """Update the term, vote and commit index."""
        old = self.hard_state
        if hard_state.term < old.term:
            raise InvalidHistoryError(f"the term decreases from {old.term} to {hard_state.term}")
        if hard_state.commit_index < old.commit_index:
            raise InvalidHistoryError(
                f"the commit index decreases from {old.commit_index} to {hard_state.commit_index}"
            )
        is_second_vote = old.vote not in (NO_MEMBER, hard_state.vote)
        if hard_state.term == old.term and is_second_vote:
            self._vote_change = f"from {old.vote:x} to {hard_state.vote:x}"
            self.validate_vote()
        self.hard_state = hard_state
        self._retire_committed_markers()

    def validate_vote(self) -> None:
        """Reject a second vote in one term, unless the rules let a member forget the first."""
        if self._vote_change and "vote-memory" not in self.rules.broken:
            raise InvalidHistoryError(f"the vote changes {self._vote_change} within one term")

    def read_marker(self, index: int, term: int) -> None:
        """Process a snapshot marker. Only the selected snapshot's marker affects the entries."""
        if (index, term) == (self.snapshot.index, self.snapshot.term):
            self._reset_to_snapshot(index, term)
            self._knows_log_end = True
        elif index > self.snapshot.index:
            self._newer_markers.append((index, term))
            self._retire_committed_markers()
            return
        elif not self._knows_log_end:
            return  # the snapshot precedes the point where reading started
        # A snapshot from the leader may have been ahead of the log, which then continued after it.
        self.last_written = max(self.last_written, index)

    def _reset_to_snapshot(self, index: int, term: int) -> None:
        # A local snapshot always matches the log. One from the leader may replace it entirely.
        if self._base_term != term and not self._follows_snapshot(term):
            self.entries.truncate(self.entries.start)
            self._base_term = term
            self.last_written = index

    def _retire_committed_markers(self) -> None:
        """Retire the newer markers that are now committed, checking each against the log.

        Recovery would have selected such a snapshot if its file were readable. We can do without
        it, unless it came from the leader and replaced the log.
        """
        for index, term in self._newer_markers.copy():
            if index > self.hard_state.commit_index:
                continue
            self._newer_markers.remove((index, term))
            if self.term_at(index) != term:
                raise InvalidHistoryError(
                    f"the snapshot {index}@{term} replaced the log, but cannot be read"
                )

    def _follows_snapshot(self, term: int) -> bool:
        """Whether the first entry read is the one immediately after the snapshot.

        An `etcdctl` backup starts this way, with the entries before the marker. A member that never
        wrote any earlier entry must already have had the snapshot.
        """
        if self._base_term is not None or not len(self.entries):
            return False
        return self.entries[self.entries.start].term >= term

    def stored_state(self) -> StoredState:
        """Return the member's initial state."""
        if self.hard_state.commit_index > self.last_index:
            raise InvalidHistoryError(
                f"the commit index is {self.hard_state.commit_index}, but the log ends at "
                f"{self.last_index}"
            )
        return StoredState(self.snapshot, self.hard_state, tuple(self.entries))

    def rebase(self, snapshot: Snapshot) -> Replay:
        """Replay the same records from a newer snapshot, whose marker was the last record."""
        replay = Replay(snapshot, self.rules)
        replay._vote_change = self._vote_change
        for entry in self.entries:
            replay.read_entry(entry)
        replay.read_state(self.hard_state)
        replay.read_marker(snapshot.index, snapshot.term)
        return replay

    def fork(self) -> Replay:
        """Return a cheap, independent copy."""
        copy = Replay(self.snapshot, self.rules)
        copy._vote_change = self._vote_change
        copy.hard_state = self.hard_state
        copy.entries = self.entries.fork()
        copy.last_written = self.last_written
        copy._knows_log_end = self._knows_log_end
        copy._newer_markers = self._newer_markers.copy()
        copy._base_term = self._base_term
        return copy
