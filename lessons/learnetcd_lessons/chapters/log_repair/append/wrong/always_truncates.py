# gets: S2 removed entry 2 (x=2, term 1), which S1 had committed
def handle_append(self, request: AppendEntries) -> None:
    index = request.previous_index
    if index < self.commit_index:
        self.send(self.leader, AppendEntriesReply(True, self.commit_index))
    elif self.log.term_at(index) != request.previous_term:
        self.send(self.leader, AppendEntriesReply(False, min(index - 1, self.log.last.index)))
    else:
        for entry in request.entries:
            self.save(entry)
        index += len(request.entries)
        self.commit_index = max(self.commit_index, min(request.commit_index, index))
        self.send(self.leader, AppendEntriesReply(True, index))
