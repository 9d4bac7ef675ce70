# gets: A committed write is lost
def handle_vote_request(self, candidate: str, request: RequestVote) -> None:
    can_vote = self.voted_for in ("", candidate)
    last = self.log.last
    up_to_date = request.last_index >= last.index
    granted = can_vote and up_to_date
    if granted:
        self.save(HardState(self.term, voted_for=candidate))
        self.reset_election_timer()
    self.send(candidate, RequestVoteReply(granted))
