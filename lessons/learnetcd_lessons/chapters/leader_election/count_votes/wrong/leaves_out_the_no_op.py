# gets: does not take office
def count_vote(self, voter):
    self.votes.add(voter)
    if len(self.votes) >= self.quorum:
        self.role, self.leader = "leader", self.name
        self.next_index = dict.fromkeys(self.peers, self.log.last.index + 1)
        self.match_index = dict.fromkeys(self.peers, 0)
        self.broadcast_append()
