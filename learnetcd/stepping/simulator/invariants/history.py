"""The cluster's history: every entry that its members have written or committed.

    index        1     2     3     4     5
    ever seen   1@1   2@1   3@1   4@3         every entry that any log has held,
                            3@2               each with the term of its predecessor
    committed   1@1   2@1   3@2               the single, append-only committed log
                                              ^ end = 3

A member knows only its own log and commit index. "Two members never commit different entries" is a
statement about several members, including ones that have since crashed, so this ghost state records
which entry was committed *first* at each index. It lets a checker catch immediately what users
might only notice a week later.

The history is stored in append-only `Chunks`, which keeps frames cheap even in a long run. Entries
that no member can reintroduce are dropped from the front.
"""

from contextlib import suppress

from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.configuration import (
    ConfigChange,
    ConfigChangeError,
    Configuration,
    apply_config_change,
)
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.log import RaftLog

KEPT_COMMITS = 200
"""How many of the latest commits are always kept, so views can tell what became of a request."""

ObservedEntry = tuple[Entry, int]
"""An entry, and the term of the entry before it in the log in which it was seen."""


class History:
    """The cluster's log, as seen by an outside observer."""

    __slots__ = ("_configurations", "_terms", "committed", "end", "observed")

    def __init__(self, base: int, configuration: Configuration) -> None:
        """Start after index `base`. Entries up to that index are already committed."""
        self.committed: Chunks[Entry] = Chunks(start=base + 1)
        """The first entry committed at each index."""
        self.end = base
        """The last committed index."""
        self.observed: Chunks[tuple[ObservedEntry, ...]] = Chunks(start=base + 1)
        """Every entry that any log has held at each index, one per term."""
        self._terms: Chunks[tuple[int, int]] = Chunks(((0, base + 1),))
        """(term, first index) pairs: entries starting at that index were committed in that term."""
        self._configurations: Chunks[tuple[int, Configuration]] = Chunks(((base, configuration),))
        """(index, configuration) pairs: the result of each committed membership change."""

    def observe(self, entry: Entry, previous_term: int) -> ObservedEntry | None:
        """Record an entry. Return any different entry seen with the same index and term."""
        observed = self.observed
        index = entry.index
        if index < observed.start:
            return None
        if index < observed.end:
            entries = observed[index]
            for other in entries:
                other_entry, other_previous_term = other
                if other_entry.term == entry.term:
                    is_same = other_previous_term == previous_term and other_entry == entry
                    return None if is_same else other
            observed[index] = (*entries, (entry, previous_term))
            return None
        while observed.end < index:
            observed.append(())
        observed.append(((entry, previous_term),))
        return None

    def commit(self, log: RaftLog) -> None:
        """Record any entries that this log has committed beyond the known ones."""
        commit_index = log.commit_index
        if commit_index <= self.end:
            return
        if log.snapshot_index > self.end:
            self._skip_to(log.snapshot_index)
        for entry in log.entries(self.end + 1, min(commit_index, log.last_index)):
            self.committed.append(entry)
            if isinstance(entry.payload, ConfigChange):
                self._apply_config_change(entry.index, entry.payload)
        # The last entry that a leader commits in one step is from its own term (L1).
        last_term = self.committed[self.committed.end - 1].term if len(self.committed) else 0
        known_term, _ = self._terms[self._terms.end - 1]
        if last_term > known_term:
            self._terms.append((last_term, self.end + 1))
        self.end = commit_index

    def _skip_to(self, index: int) -> None:
        # We never saw the skipped entries, so they remain unknown.
        self.committed = Chunks(start=index + 1)
        self.end = index

    def _apply_config_change(self, index: int, change: ConfigChange) -> None:
        _, before = self._configurations[self._configurations.end - 1]
        # Members also treat an invalid change as a no-op.
        with suppress(ConfigChangeError):
            self._configurations.append((index, apply_config_change(before, change)))

    def term_at(self, index: int) -> int | None:
        """The term of a committed entry; None if it is not known."""
        committed = self.committed
        return committed[index].term if committed.start <= index < committed.end else None

    def committed_before(self, term: int) -> int:
        """The last index that was committed in a term before `term`."""
        end = self.end
        terms = self._terms
        # The first iteration almost always returns, as a new leader's term is usually the highest.
        for position in range(terms.end - 1, terms.start - 1, -1):
            committed_in, first = terms[position]
            if committed_in < term:
                return end
            end = first - 1
        return end

    def commit_term(self, index: int) -> int:
        """The term in which the entry at `index` was committed, or 0 if that is not known."""
        return max((term for term, first in self._terms if first <= index), default=0)

    def last_change_index(self, index: int) -> int:
        """The index of the last committed membership change up to `index`, or 0."""
        changes = self._configurations
        for position in range(changes.end - 1, changes.start, -1):  # the first is no change
            since, _ = changes[position]
            if since <= index:
                return since
        return 0

    def configuration_at(self, index: int) -> Configuration | None:
        """The configuration once everything up to `index` is applied; None if not known."""
        changes = self._configurations
        for position in range(changes.end - 1, changes.start - 1, -1):
            since, configuration = changes[position]
            if since <= index:
                return configuration
        return None

    def discard_before(self, index: int) -> None:
        """Discard entries before `index`, which no member can reintroduce."""
        self.committed.drop_before(min(index, self.end + 1 - KEPT_COMMITS))
        self.observed.drop_before(min(index, self.observed.end))

    def fork(self) -> History:
        """Return an independent copy."""
        copy = History.__new__(History)
        copy.end = self.end
        copy.committed = self.committed.fork()
        copy.observed = self.observed.fork()
        copy._terms = self._terms.fork()
        copy._configurations = self._configurations.fork()
        return copy
