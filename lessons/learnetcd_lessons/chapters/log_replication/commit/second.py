"""This version counts the replicas of each entry, as Figure 2 does, instead of sorting."""

from learnetcd.tiny.raft import Raft


def advance_commit(self: Raft) -> None:
    """Commit what is safe to commit, and tell the followers."""
    for entry in reversed(self.log.after(self.commit_index)):
        replicas = 1 + sum(match >= entry.index for match in self.match_index.values())
        if replicas >= self.quorum:
            self.commit_index = entry.index
            self.broadcast_append()
            return
