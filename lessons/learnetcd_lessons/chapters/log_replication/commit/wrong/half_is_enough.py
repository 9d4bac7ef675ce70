# gets: only half of the members
def advance_commit(self: Raft) -> None:
    stored = sorted([self.log.last.index, *self.match_index.values()], reverse=True)
    index = stored[(len(stored) - 1) // 2]
    if index > self.commit_index:
        self.commit_index = index
        self.broadcast_append()
