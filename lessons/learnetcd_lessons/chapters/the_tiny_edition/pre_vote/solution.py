"""A member that hears from a leader denies the poll, and one that finds a leader ends its own."""

from dataclasses import dataclass

from learnetcd.tiny.raft import ELECTION_TICKS, Body, Message, Raft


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
        if message.term != self.term:
            return
        match message.body:
            case RequestPreVote(last_index, last_term):
                self.handle_poll(message.sender, last_index, last_term)
            case RequestPreVoteReply(granted=True) if self.pre_votes and not self.leader:
                self.pre_votes |= {message.sender}
                if len(self.pre_votes) >= self.quorum:
                    self.pre_votes = frozenset()
                    Raft.start_election(self)

    def handle_poll(self, peer: str, last_index: int, last_term: int) -> None:
        """Support a peer that could win, unless we still hear from a leader."""
        could_win = (last_term, last_index) >= (self.log.last.term, self.log.last.index)
        heard_recently = self.leader != "" and self.election_elapsed < ELECTION_TICKS
        has_leader = self.role == "leader" or heard_recently
        self.send(peer, RequestPreVoteReply(could_win and not has_leader))
