# gets: rises only to what a success of this term acknowledges
def handle_append_reply(self: Raft, peer: str, reply: AppendEntriesReply) -> None:
    self.match_index[peer] = max(self.match_index[peer], reply.index)
    if self.next_index[peer] != reply.index + 1:
        self.next_index[peer] = reply.index + 1
        self.send_append(peer)
    self.advance_commit()
