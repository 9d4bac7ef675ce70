from learnetcd.tiny.raft import Raft


def advance_commit(self: Raft) -> None:
    """Commit what is safe to commit, and tell the followers."""
    index = self.log.last.index
    if index > self.commit_index:
        self.commit_index = index
        self.broadcast_append()
