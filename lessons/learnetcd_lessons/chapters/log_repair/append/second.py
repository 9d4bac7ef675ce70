"""This version backs up to its commit index: one rejection, but more entries to resend."""

from learnetcd.tiny.raft import AppendEntries, AppendEntriesReply, Raft


def handle_append(self: Raft, request: AppendEntries) -> None:
    """Store the leader's entries, and reply."""
    index = request.previous_index
    if index < self.commit_index:  # committed entries always match, so ask for what follows them
        self.send(self.leader, AppendEntriesReply(True, self.commit_index))
        return
    if request.previous_term != self.log.term_at(index):
        self.send(self.leader, AppendEntriesReply(False, self.commit_index))
        return
    for entry in request.entries:
        if entry not in self.log.entries:
            self.save(entry)
        index = entry.index
    if request.commit_index > self.commit_index:
        self.commit_index = min(request.commit_index, index)
    self.send(self.leader, AppendEntriesReply(True, index))
