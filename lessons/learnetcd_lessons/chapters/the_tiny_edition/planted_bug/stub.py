"""Three optimizations for the tiny edition. One of them is unsafe."""

from learnetcd.tiny.raft import AppendEntriesReply, Commit, Entry, HardState, Raft

# My suspect: (name a method here, then run the check)


class FastRaft(Raft):
    """Raft with a few optimizations."""

    def save(self, record: HardState | Entry | Commit) -> None:
        """Skip the fsync when a candidate's repeated request gets the same vote again."""
        if record != HardState(self.term, self.voted_for):
            super().save(record)

    def handle_append_reply(self, peer: str, reply: AppendEntriesReply) -> None:
        """Save a round trip: even a rejection tells us how many entries the peer has."""
        self.match_index[peer] = max(self.match_index[peer], reply.index)
        super().handle_append_reply(peer, reply)
        self.advance_commit()

    def advance_commit(self) -> None:
        """Commit an entry of an earlier term without waiting, once all members have it."""
        everywhere = min(self.match_index.values(), default=0)
        self.commit_index = max(self.commit_index, everywhere)
        super().advance_commit()
