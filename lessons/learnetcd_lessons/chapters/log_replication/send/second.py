"""This version picks the entries by their indexes, instead of slicing the log."""

from learnetcd.tiny.raft import MAX_ENTRIES, AppendEntries, InstallSnapshot, Raft


def send_append(self: Raft, peer: str) -> None:
    """Send a peer its next entries."""
    snapshot = self.log.snapshot
    if self.next_index[peer] <= snapshot.index:  # chapter 12 explains this branch
        self.send(peer, InstallSnapshot(snapshot))
        self.send(peer, AppendEntries(snapshot.index, snapshot.term, [], self.commit_index))
        return
    first = self.next_index[peer]
    batch = [entry for entry in self.log.entries if first <= entry.index < first + MAX_ENTRIES]
    request = AppendEntries(first - 1, self.log.term_at(first - 1), batch, self.commit_index)
    self.send(peer, request)
