from learnetcd.tiny.raft import Log, Snapshot


def compact(self: Log, snapshot: Snapshot) -> None:
    """Make the log start from a snapshot."""
    self.entries = []
    self.snapshot = snapshot
