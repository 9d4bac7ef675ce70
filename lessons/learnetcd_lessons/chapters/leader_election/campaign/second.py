"""This version counts its own vote first, and builds one request for all peers."""

from learnetcd.tiny.raft import HardState, Raft, RequestVote


def start_election(self: Raft) -> None:
    """Run for the next term."""
    self.reset_election_timer()
    self.votes.clear()
    self.leader = ""
    self.role = "candidate"
    self.save(HardState(term=self.term + 1, voted_for=self.name))
    end = self.log.last
    request = RequestVote(last_term=end.term, last_index=end.index)
    self.count_vote(self.name)
    for member in self.peers:
        self.send(member, request)
