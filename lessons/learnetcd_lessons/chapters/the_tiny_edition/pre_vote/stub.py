"""Pre-vote for the tiny edition."""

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
