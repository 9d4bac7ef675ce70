"""The unsafe method was `handle_append_reply`, which is removed here.

A rejection shows how long a log is, but not that its entries are the leader's.
`advance_commit` is safe, although it counts replicas of an earlier term: if every member has an
entry, then so does any future leader, so nothing can overwrite it (Raft §5.4.2).
"""

from learnetcd.tiny.raft import Commit, Entry, HardState, Raft


class FastRaft(Raft):
    """Raft with a few optimizations."""

    def save(self, record: HardState | Entry | Commit) -> None:
        """Skip the fsync when a candidate's repeated request gets the same vote again."""
        if record != HardState(self.term, self.voted_for):
            super().save(record)

    def advance_commit(self) -> None:
        """Commit an entry of an earlier term without waiting, once all members have it."""
        everywhere = min(self.match_index.values(), default=0)
        self.commit_index = max(self.commit_index, everywhere)
        super().advance_commit()
