from learnetcd.tiny.raft import Raft


def advance_commit(self: Raft) -> None:
    """Commit what is safe to commit, and tell the followers."""
    stored = sorted([self.log.last.index, *self.match_index.values()], reverse=True)
    index = stored[self.quorum - 1]
    if index > self.commit_index:
        self.commit_index = index
        self.broadcast_append()
