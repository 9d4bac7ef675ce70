"""This version searches for the snapshot's last entry, so it needs no positions."""

from learnetcd.tiny.raft import Log, Snapshot


def compact(self: Log, snapshot: Snapshot) -> None:
    """Make the log start from a snapshot."""
    self.snapshot = snapshot
    while self.entries:
        discarded = self.entries.pop(0)
        if discarded.index == snapshot.index and discarded.term == snapshot.term:
            break
