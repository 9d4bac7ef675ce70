# gets: Log Matching
def handle_append(self, request: AppendEntries) -> None:
    index = request.previous_index
    if index < self.commit_index:
        self.send(self.leader, AppendEntriesReply(True, self.commit_index))
    else:
        for entry in request.entries:
            if self.log.term_at(entry.index) != entry.term:
                self.save(entry)
        index += len(request.entries)
        self.commit_index = max(self.commit_index, min(request.commit_index, index))
        self.send(self.leader, AppendEntriesReply(True, index))
