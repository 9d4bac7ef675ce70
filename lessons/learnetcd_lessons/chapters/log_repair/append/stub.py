from learnetcd.tiny.raft import AppendEntries, AppendEntriesReply, Raft


def handle_append(self: Raft, request: AppendEntries) -> None:
    """Store the leader's entries, and reply."""
    index = request.previous_index
    if index < self.commit_index:  # committed entries always match, so ask for what follows them
        self.send(self.leader, AppendEntriesReply(True, self.commit_index))
        return
    for entry in request.entries:
        self.save(entry)
    index += len(request.entries)
    self.commit_index = request.commit_index
    self.send(self.leader, AppendEntriesReply(True, index))
