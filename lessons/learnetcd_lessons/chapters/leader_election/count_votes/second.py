"""This version counts the missing votes, and takes office in a helper."""

from learnetcd.tiny.raft import Raft


def count_vote(self: Raft, voter: str) -> None:
    """Wait until no vote is missing."""
    self.votes = self.votes | {voter}
    missing = self.quorum - len(self.votes)
    if missing == 0:
        take_office(self)


def take_office(raft: Raft) -> None:
    """Begin to lead."""
    raft.role = "leader"
    raft.leader = raft.name
    raft.next_index = dict.fromkeys(raft.peers, raft.log.last.index + 1)
    raft.match_index = dict.fromkeys(raft.peers, 0)
    raft.propose("")
