# gets: only S2 and S3 of the four members
def advance_commit(self) -> None:
    stored = sorted([self.log.last.index, *self.match_index.values()], reverse=True)
    index = stored[(len(self.peers) + 1) // 2]
    if index > self.commit_index and self.log.term_at(index) == self.term:
        self.commit_index = index
        self.broadcast_append()
