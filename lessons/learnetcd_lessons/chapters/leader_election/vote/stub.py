from learnetcd.tiny.raft import HardState, Raft, RequestVote, RequestVoteReply


def handle_vote_request(self: Raft, candidate: str, request: RequestVote) -> None:
    """Decide whether to vote for a candidate, and reply."""
    self.send(candidate, RequestVoteReply(granted=True))
