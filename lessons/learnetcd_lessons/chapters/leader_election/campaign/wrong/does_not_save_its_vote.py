# gets: Expected it to save
def start_election(self):
    self.save(HardState(self.term + 1, voted_for=""))
    self.voted_for = self.name
    self.role, self.leader, self.votes = "candidate", "", set()
    self.reset_election_timer()
    for peer in self.peers:
        self.send(peer, RequestVote(self.log.last.index, self.log.last.term))
    self.count_vote(self.name)
