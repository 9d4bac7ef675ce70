"""Snapshot markers: which of those in the WAL take effect.

    entry 20   marker 40   commit 40                         valid
    entry 20   marker 40                                     pending: a crash came in between
    entry 20   marker 40   entry 21 ... 41   commit 41       abandoned: the old log went on

A marker takes effect when the commit index reaches it. It is abandoned if an entry at or below its
index comes first, because a member that had that snapshot would never write such an entry. A second
marker for the same index abandons it too: the leader has sent the snapshot again.

In the third line, the commit index also passes the marker, but the log is the truth. After
`--force-new-cluster`, its entry 40 is not the snapshot's, even if their terms are equal.

Servers and both simulated disks decide with this class. `installation` has the order of the writes.
"""


class PendingMarkers[Marker]:
    """The markers that are neither valid nor abandoned yet, as the WAL is read in order."""

    __slots__ = ("_pending",)

    def __init__(self) -> None:
        self._pending: tuple[tuple[int, Marker], ...] = ()

    def __bool__(self) -> bool:
        """Whether any marker is pending."""
        return bool(self._pending)

    def all(self) -> list[Marker]:
        """The pending markers, oldest first."""
        return [marker for _, marker in self._pending]

    def read_marker(self, index: int, marker: Marker) -> None:
        """Add the marker of the snapshot at `index`. Call `take_valid` next."""
        self._pending = tuple((at, old) for at, old in self._pending if at != index)
        self._pending += ((index, marker),)

    def read_entry(self, index: int) -> None:
        """Abandon the markers whose snapshots would cover the entry at `index`."""
        if self._pending:
            self._pending = tuple((at, marker) for at, marker in self._pending if at < index)

    def take_valid(self, commit_index: int) -> list[Marker]:
        """Remove and return the markers that the commit index has reached."""
        valid = [marker for at, marker in self._pending if at <= commit_index]
        self._pending = tuple((at, marker) for at, marker in self._pending if at > commit_index)
        return valid

    def fork(self) -> PendingMarkers[Marker]:
        """Return an independent copy."""
        copy: PendingMarkers[Marker] = PendingMarkers()
        copy._pending = self._pending
        return copy
