# gets: It leaves out entry 1, the next one that S2 needs.
def send_append(self: Raft, peer: str) -> None:
    snapshot = self.log.snapshot
    if self.next_index[peer] <= snapshot.index:  # chapter 12 explains this branch
        self.send(peer, InstallSnapshot(snapshot))
        self.send(peer, AppendEntries(snapshot.index, snapshot.term, [], self.commit_index))
        return
    index = self.next_index[peer]
    entries = self.log.after(index)[:MAX_ENTRIES]
    self.send(peer, AppendEntries(index, self.log.term_at(index), entries, self.commit_index))
