"""This version backs up by one entry, as Figure 2 does."""

from learnetcd.tiny.raft import AppendEntriesReply, Raft


def handle_append_reply(self: Raft, peer: str, reply: AppendEntriesReply) -> None:
    """Note how far a peer's log matches ours, and send it what it still lacks."""
    if reply.success and reply.index > self.match_index[peer]:
        self.match_index[peer] = reply.index
        self.next_index[peer] = reply.index + 1
        self.advance_commit()
        self.send_append(peer)
    elif not reply.success and self.next_index[peer] > max(reply.index, self.match_index[peer]) + 1:
        self.next_index[peer] -= 1
        self.send_append(peer)
