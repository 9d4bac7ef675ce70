"""Progress: what a leader knows about one follower, and how fast it may send to it.

                  an accepted append                         entries needed are gone
        PROBE ------------------------> REPLICATE     PROBE -------------------------> SNAPSHOT
          ^                                 |           ^                                 |
          +---------------------------------+           +---------------------------------+
              a refusal, or unreachable                        reported as done or failed

In PROBE, the leader does not yet know where the logs match, so it sends one append and waits.
REPLICATE is optimistic: `next_index` advances as entries are sent rather than acknowledged, with a
window of appends in flight. In SNAPSHOT, nothing is sent until the snapshot has arrived. An
acknowledgment that reaches the leader's log also proves that, and leads directly to REPLICATE.

`match_index` is the highest index that the follower has durably acknowledged. It only increases
(Raft Figure 2), and only it counts toward commitment. `next_index` is a guess; a wrong one costs
messages but never safety.

Invariant: match_index < next_index.

Source: Raft §5.3 and Figure 2; etcd/raft design.md, "Progress".
"""

from collections.abc import Sequence
from enum import Enum

from learnetcd.etcd.raft.entry import Entry


class Mode(Enum):
    """How a leader replicates to a member."""

    PROBE = "probe"
    REPLICATE = "replicate"
    SNAPSHOT = "snapshot"


class Inflight:
    """The window of unacknowledged appends, each stored as (last index, bytes)."""

    __slots__ = ("_appends", "_bytes", "_max_appends", "_max_bytes")

    def __init__(self, max_appends: int, max_bytes: int) -> None:
        """Limit both the number of appends in flight and their total size."""
        self._appends: list[tuple[int, int]] = []
        self._bytes = 0
        self._max_appends = max_appends
        self._max_bytes = max_bytes

    def __len__(self) -> int:
        """Count the appends in flight."""
        return len(self._appends)

    @property
    def full(self) -> bool:
        """Whether the leader has to wait."""
        return len(self._appends) >= self._max_appends or self._bytes >= self._max_bytes

    def add(self, last_index: int, size: int) -> None:
        """Record that an append was sent."""
        self._appends.append((last_index, size))
        self._bytes += size

    def free_to(self, index: int) -> None:
        """Release the appends that are acknowledged up to `index`."""
        while self._appends and self._appends[0][0] <= index:
            self._bytes -= self._appends.pop(0)[1]

    def clear(self) -> None:
        """Empty the window."""
        self._appends.clear()
        self._bytes = 0

    def fork(self) -> Inflight:
        """Return an independent copy."""
        copy = Inflight(self._max_appends, self._max_bytes)
        copy._appends = self._appends.copy()
        copy._bytes = self._bytes
        return copy


class Progress:
    """A leader's view of one member."""

    __slots__ = (
        "inflight",
        "match_index",
        "mode",
        "next_index",
        "pending_snapshot",
        "recent_active",
        "sent_commit",
        "waiting",
    )

    def __init__(self, next_index: int, inflight: Inflight, recent_active: bool = False) -> None:
        """Start by probing at `next_index`."""
        self.match_index = 0
        self.next_index = next_index
        self.mode = Mode.PROBE
        self.waiting = False
        """A probe is in flight or the window is full, so nothing is sent until a response."""
        self.pending_snapshot = 0
        """In SNAPSHOT mode, the index of the snapshot that was sent."""
        self.recent_active = recent_active
        """Whether the member has responded since the leader's last quorum check."""
        self.sent_commit = 0
        """The commit index that was last sent to the member."""
        self.inflight = inflight

    @property
    def paused(self) -> bool:
        """Whether replication to this member is paused."""
        return self.waiting or self.mode is Mode.SNAPSHOT

    def _enter(self, mode: Mode) -> None:
        self.mode = mode
        self.waiting = False
        self.pending_snapshot = 0
        self.inflight.clear()

    def become_probe(self) -> None:
        """Fall back to one append at a time, starting at the first unacknowledged entry."""
        after_snapshot = self.pending_snapshot + 1 if self.mode is Mode.SNAPSHOT else 0
        self._enter(Mode.PROBE)
        self.next_index = max(self.match_index + 1, after_snapshot)
        self.sent_commit = min(self.sent_commit, self.next_index - 1)

    def become_replicate(self) -> None:
        """Start pipelining appends, now that the leader knows where the logs match."""
        self._enter(Mode.REPLICATE)
        self.next_index = self.match_index + 1

    def become_snapshot(self, snapshot_index: int) -> None:
        """Wait until the snapshot has arrived."""
        self._enter(Mode.SNAPSHOT)
        self.pending_snapshot = snapshot_index
        self.next_index = snapshot_index + 1
        self.sent_commit = snapshot_index

    def record_sent(self, entries: Sequence[Entry], commit_index: int) -> None:
        """Record an append that was just sent."""
        if self.mode is Mode.REPLICATE:
            if entries:
                self.next_index += len(entries)
                self.inflight.add(self.next_index - 1, sum(entry.size for entry in entries))
            # While the window is full, appends act as probes: one at a time until a response.
            self.waiting = self.inflight.full
        elif entries:
            self.waiting = True
        self.sent_commit = commit_index

    def acknowledge(self, index: int) -> bool:
        """Advance match_index to `index`. Return False if the acknowledgment is stale."""
        if index <= self.match_index:
            return False
        self.match_index = index
        self.next_index = max(self.next_index, index + 1)
        self.waiting = False
        return True

    def handle_rejection(self, previous_index: int, hint_index: int) -> bool:
        """Move next_index back after a rejection. Return False if the rejection is stale.

        In PROBE, only a rejection of the current guess counts. In any mode, the logs are known to
        match up to match_index, so a rejection at or below it must be an old message.

        Differs: etcd ignores a rejection of already acknowledged entries only in REPLICATE mode,
        whereas we ignore it in every mode. In PROBE, such a rejection means that the follower has
        lost acknowledged entries, and etcd would repeat the same append forever.
        """
        if previous_index <= self.match_index:
            return False
        if self.mode is Mode.REPLICATE:
            self.next_index = self.match_index + 1
        else:
            if previous_index != self.next_index - 1:
                return False
            self.next_index = max(min(previous_index, hint_index + 1), self.match_index + 1)
            self.waiting = False
        self.sent_commit = min(self.sent_commit, self.next_index - 1)
        return True

    def fork(self) -> Progress:
        """Return an independent copy."""
        copy = Progress.__new__(Progress)
        copy.match_index = self.match_index
        copy.next_index = self.next_index
        copy.mode = self.mode
        copy.waiting = self.waiting
        copy.pending_snapshot = self.pending_snapshot
        copy.recent_active = self.recent_active
        copy.sent_commit = self.sent_commit
        copy.inflight = self.inflight.fork()
        return copy
