"""Denials stay unsent, since nobody counts them, and `follow` ends a poll explicitly."""

from dataclasses import dataclass

from learnetcd.tiny.raft import Body, Message, Raft


@dataclass(frozen=True)
class RequestPreVote(Body):
    """Would you vote for me in the next term?"""

    last_index: int
    last_term: int


@dataclass(frozen=True)
class RequestPreVoteReply(Body):
    """The response promises nothing, so it needs no record on disk."""

    granted: bool


class PreVoteRaft(Raft):
    """Raft with a poll before each election."""

    pre_votes: frozenset[str] = frozenset()  # our supporters; empty unless we are polling

    def start_election(self) -> None:
        """Give up on the leader and poll the peers. `Raft.start_election(self)` is the real one."""
        self.role, self.leader, self.pre_votes = "follower", "", frozenset([self.name])
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, RequestPreVote(self.log.last.index, self.log.last.term))

    def step(self, message: Message) -> None:
        """Handle a message from a peer."""
        super().step(message)  # it updates our term, and ignores the two new messages
        body, end = message.body, self.log.last
        if message.term != self.term or self.leader:
            return
        if isinstance(body, RequestPreVote):
            if (end.term, end.index) > (body.last_term, body.last_index):
                return
            self.send(message.sender, RequestPreVoteReply(granted=True))
        elif isinstance(body, RequestPreVoteReply) and self.pre_votes:
            self.pre_votes |= {message.sender}
            if len(self.pre_votes) >= self.quorum:
                self.pre_votes = frozenset()
                Raft.start_election(self)

    def follow(self, leader: str) -> None:
        """Accept a leader, which makes our poll pointless."""
        super().follow(leader)
        self.pre_votes = frozenset()
