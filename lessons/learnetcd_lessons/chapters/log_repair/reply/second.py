"""This version never backs up past the match index, as in etcd."""

from learnetcd.tiny.raft import AppendEntriesReply, Raft


def handle_append_reply(self: Raft, peer: str, reply: AppendEntriesReply) -> None:
    """Note how far a peer's log matches ours, and send it what it still lacks."""
    before = self.next_index[peer]
    if reply.success and reply.index > self.match_index[peer]:
        self.match_index[peer] = reply.index
    guess = max(before, reply.index + 1) if reply.success else min(before, reply.index + 1)
    self.next_index[peer] = max(guess, self.match_index[peer] + 1)
    if self.next_index[peer] != before and self.next_index[peer] <= self.log.last.index:
        self.send_append(peer)
    self.advance_commit()
