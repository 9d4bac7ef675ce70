# gets: disrupted a healthy leader
class PreVoteRaft(PreVoteRaft):
    def handle_poll(self, peer, last_index, last_term):
        self.send(peer, RequestPreVoteReply(True))
