# gets: only 2 of 5
def count_vote(self, voter):
    self.votes.add(voter)
    self.replies = 1 if voter == self.name else self.replies + 1
    if self.replies >= self.quorum:
        self.role, self.leader = "leader", self.name
        self.next_index = dict.fromkeys(self.peers, self.log.last.index + 1)
        self.match_index = dict.fromkeys(self.peers, 0)
        self.propose("")
