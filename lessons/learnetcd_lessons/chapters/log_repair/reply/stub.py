from learnetcd.tiny.raft import AppendEntriesReply, Raft


def handle_append_reply(self: Raft, peer: str, reply: AppendEntriesReply) -> None:
    """Note how far a peer's log matches ours, and send it what it still lacks."""
    if reply.success:
        self.match_index[peer] = reply.index
        self.next_index[peer] = reply.index + 1
        self.advance_commit()
