# gets: Leader completeness
class FastRaft(FastRaft):
    def advance_commit(self):
        self.commit_index = max(self.commit_index, *self.match_index.values())
