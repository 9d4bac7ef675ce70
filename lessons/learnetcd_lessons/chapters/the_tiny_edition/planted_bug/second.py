"""The method can stay if it counts only successes, but then it saves nothing."""

from learnetcd.tiny.raft import AppendEntriesReply, Commit, Entry, HardState, Raft


class FastRaft(Raft):
    """Raft with a few optimizations."""

    def save(self, record: HardState | Entry | Commit) -> None:
        """Skip the fsync when a candidate's repeated request gets the same vote again."""
        if record != HardState(self.term, self.voted_for):
            super().save(record)

    def handle_append_reply(self, peer: str, reply: AppendEntriesReply) -> None:
        """Only a success proves that the peer's log matches ours."""
        if reply.success:
            self.match_index[peer] = max(self.match_index[peer], reply.index)
        super().handle_append_reply(peer, reply)
        self.advance_commit()

    def advance_commit(self) -> None:
        """Commit an entry of an earlier term without waiting, once all members have it."""
        everywhere = min(self.match_index.values(), default=0)
        self.commit_index = max(self.commit_index, everywhere)
        super().advance_commit()
