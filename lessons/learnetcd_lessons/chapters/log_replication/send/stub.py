from learnetcd.tiny.raft import MAX_ENTRIES, AppendEntries, InstallSnapshot, Raft


def send_append(self: Raft, peer: str) -> None:
    """Send a peer its next entries."""
    snapshot = self.log.snapshot
    if self.next_index[peer] <= snapshot.index:  # chapter 12 explains this branch
        self.send(peer, InstallSnapshot(snapshot))
        self.send(peer, AppendEntries(snapshot.index, snapshot.term, [], self.commit_index))
        return
    entries = self.log.entries[-1:]  # the newest entry, if there is one
    previous = self.log.last.index - len(entries)
    self.send(peer, AppendEntries(previous, self.log.term_at(previous), entries, self.commit_index))
