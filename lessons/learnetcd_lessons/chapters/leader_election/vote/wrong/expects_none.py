# gets: `voted_for` is ''
def handle_vote_request(self, candidate: str, request: RequestVote) -> None:
    last = self.log.last
    up_to_date = (request.last_term, request.last_index) >= (last.term, last.index)
    granted = self.voted_for in (None, candidate) and up_to_date
    if granted:
        self.save(HardState(self.term, candidate))
        self.reset_election_timer()
    self.send(candidate, RequestVoteReply(granted))
