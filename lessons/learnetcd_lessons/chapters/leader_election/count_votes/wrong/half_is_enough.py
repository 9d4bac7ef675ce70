# gets: only 2 of 4
def count_vote(self, voter):
    self.votes.add(voter)
    if 2 * len(self.votes) >= len(self.peers) + 1:
        self.role, self.leader = "leader", self.name
        self.next_index = dict.fromkeys(self.peers, self.log.last.index + 1)
        self.match_index = dict.fromkeys(self.peers, 0)
        self.propose("")
