from learnetcd.tiny.raft import Snapshot


def compact(self, snapshot: Snapshot) -> None:
    """Make the log start from a snapshot."""
    self.entries = []
    self.snapshot = snapshot
