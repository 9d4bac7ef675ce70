"""This version spells out the comparison of the logs, and rejects early."""

from learnetcd.tiny.raft import HardState, Raft, RequestVote, RequestVoteReply


def handle_vote_request(self: Raft, candidate: str, request: RequestVote) -> None:
    """Look for a reason to deny the vote."""
    if request.last_term == self.log.last.term:
        is_behind = request.last_index < self.log.last.index
    else:
        is_behind = request.last_term < self.log.last.term
    if is_behind or (self.voted_for and self.voted_for != candidate):
        self.send(candidate, RequestVoteReply(False))
        return
    self.save(HardState(self.term, candidate))
    self.reset_election_timer()
    self.send(candidate, RequestVoteReply(True))
