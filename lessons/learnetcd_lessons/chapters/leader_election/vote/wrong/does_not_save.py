# gets: One term has two leaders
def handle_vote_request(self, candidate: str, request: RequestVote) -> None:
    can_vote = self.voted_for in ("", candidate)
    last = self.log.last
    up_to_date = (request.last_term, request.last_index) >= (last.term, last.index)
    granted = can_vote and up_to_date
    if granted:
        self.voted_for = candidate
        self.reset_election_timer()
    self.send(candidate, RequestVoteReply(granted))
