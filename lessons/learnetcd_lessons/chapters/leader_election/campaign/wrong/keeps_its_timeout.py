# gets: the same timeout in every election
def start_election(self):
    self.save(HardState(self.term + 1, voted_for=self.name))
    self.role, self.leader, self.votes = "candidate", "", set()
    self.election_elapsed = 0
    for peer in self.peers:
        self.send(peer, RequestVote(self.log.last.index, self.log.last.term))
    self.count_vote(self.name)
