from learnetcd.tiny.raft import HardState, Raft, RequestVote


def start_election(self: Raft) -> None:
    """Become a candidate in the next term, and ask the peers for their votes."""
    self.save(HardState(self.term + 1, voted_for=""))
    self.role, self.leader = "candidate", ""
    for peer in self.peers:
        self.send(peer, RequestVote(last_index=0, last_term=0))
    self.count_vote(self.name)
