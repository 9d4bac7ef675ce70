# gets: Call `advance_commit`
def handle_append_reply(self: Raft, peer: str, reply: AppendEntriesReply) -> None:
    pick = max if reply.success else min
    next_index = pick(self.next_index[peer], reply.index + 1)
    if reply.success:
        self.match_index[peer] = max(self.match_index[peer], reply.index)
    if next_index != self.next_index[peer]:
        self.next_index[peer] = next_index
        self.send_append(peer)
