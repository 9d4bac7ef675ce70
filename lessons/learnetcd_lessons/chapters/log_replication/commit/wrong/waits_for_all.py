# gets: The cluster is stuck
def advance_commit(self: Raft) -> None:
    stored = sorted([self.log.last.index, *self.match_index.values()], reverse=True)
    index = stored[-1]
    if index > self.commit_index:
        self.commit_index = index
        self.broadcast_append()
