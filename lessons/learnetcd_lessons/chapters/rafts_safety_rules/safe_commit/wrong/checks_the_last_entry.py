# gets: Leader Completeness
def advance_commit(self) -> None:
    stored = sorted([self.log.last.index, *self.match_index.values()], reverse=True)
    index = stored[self.quorum - 1]
    if index > self.commit_index and self.log.last.term == self.term:
        self.commit_index = index
        self.broadcast_append()
