"""The network under the student's servers, on which our Raft advances in whole rounds.

A round delivers some kinds of message within a group of members, until no more are sent. Every
other message is lost.
"""

from collections.abc import Callable
from random import Random

from learnetcd.checks.raft_lab.retries.model import MEMBERS, Member
from learnetcd.tiny import raft

ANY_KIND = raft.Body


def new_raft(name: str, saved: list[raft.Record]) -> raft.Raft:
    """Create our Raft for one member. Its election timer is never used."""
    return raft.Raft(name, [peer for peer in MEMBERS if peer != name], saved, Random(0))


class Network:
    """Runs elections and replication."""

    def __init__(self, members: dict[str, Member]) -> None:
        self._members = members
        self.before_delivery: Callable[[list[raft.Message]], None] = lambda _: None
        """Receives each set of messages that are in flight together."""
        self.on_lost: Callable[[list[raft.Message]], None] = lambda _: None
        self.after_delivery: Callable[[raft.Message], None] = lambda _: None

    def can_win(self, name: str) -> bool:
        """Whether some peer's log is no newer. Among three members, that one vote is enough."""
        return any(self._log_end(peer) <= self._log_end(name) for peer in MEMBERS if peer != name)

    def elect(self, name: str, *kinds: type[raft.Body]) -> None:
        """Let a member start an election, and run a round among all members."""
        self._members[name].raft.start_election()
        self._run_round(MEMBERS, *kinds)

    def replicate(self, leader: str, group: tuple[str, ...], kind: type[raft.Body]) -> None:
        """Let the leader send a heartbeat, and run a round within a group."""
        self._drain_outboxes()  # whatever was queued earlier is lost
        self._members[leader].raft.tick()
        self._run_round(group, kind)

    def _run_round(self, group: tuple[str, ...], *kinds: type[raft.Body]) -> None:
        while queued := self._drain_outboxes():
            within_group = [sent for sent in queued if {sent.sender, sent.receiver} <= set(group)]
            arriving = [message for message in within_group if isinstance(message.body, kinds)]
            self.before_delivery(arriving)
            self.on_lost([message for message in queued if message not in arriving])
            for message in arriving:
                self._members[message.receiver].raft.step(message)
                self.after_delivery(message)

    def _drain_outboxes(self) -> list[raft.Message]:
        messages = []
        for member in self._members.values():
            messages += member.raft.outbox
            member.raft.outbox = []
        return messages

    def _log_end(self, name: str) -> tuple[int, int]:
        last = self._members[name].raft.log.last
        return last.term, last.index
