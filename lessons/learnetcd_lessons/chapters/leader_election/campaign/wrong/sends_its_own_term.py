# gets: says that its log ends at
def start_election(self):
    self.save(HardState(self.term + 1, voted_for=self.name))
    self.role, self.leader, self.votes = "candidate", "", set()
    self.reset_election_timer()
    for peer in self.peers:
        self.send(peer, RequestVote(self.log.last.index, self.term))
    self.count_vote(self.name)
