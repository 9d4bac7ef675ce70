# gets: send what fits
def send_append(self: Raft, peer: str) -> None:
    snapshot = self.log.snapshot
    if self.next_index[peer] <= snapshot.index:  # chapter 12 explains this branch
        self.send(peer, InstallSnapshot(snapshot))
        self.send(peer, AppendEntries(snapshot.index, snapshot.term, [], self.commit_index))
        return
    index = self.next_index[peer] - 1
    entries = self.log.after(index)
    self.send(peer, AppendEntries(index, self.log.term_at(index), entries, self.commit_index))
