from learnetcd.tiny.raft import Raft


def count_vote(self: Raft, voter: str) -> None:
    """Count a vote for us, and decide whether we have won."""
    # These four lines make us the leader. Chapters 5 and 8 explain the last three.
    self.role, self.leader = "leader", self.name
    self.next_index = dict.fromkeys(self.peers, self.log.last.index + 1)
    self.match_index = dict.fromkeys(self.peers, 0)
    self.propose("")
