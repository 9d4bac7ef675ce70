"""Asking the other members a question, on a network that may lose it.

Raft never sees these messages. An answer promises nothing that a crash could break, so nobody waits
for a disk before sending it.
"""

from dataclasses import dataclass
from math import inf

import trio

from .. import codec
from ..member import Member
from ..raft import Body, Message

RETRY_SECONDS = 0.5


@dataclass(frozen=True)
class Question(Body):
    """Its ID is random, so that a late answer to an earlier question can't pass for its own."""

    id: int


@dataclass(frozen=True)
class Answer(Body):
    """It repeats the ID of its question."""

    id: int


class Ping(Question):
    """A member asks whether a peer is running."""


class Pong(Answer):
    """The peer is running."""


codec.TYPES |= {"Ping": Ping, "Pong": Pong}


class Peers:
    """One member's open questions."""

    def __init__(self, member: Member) -> None:
        self.member = member
        self.answers: dict[int, dict[str, Answer]] = {}  # by the question's ID, and then by peer

    def new_id(self) -> int:
        """Draw the ID for a question."""
        return self.member.random.getrandbits(64)

    async def ask(
        self, peers: list[str], question: Question, count: int, seconds: float = inf
    ) -> dict[str, Answer]:
        """Ask until `count` peers have answered. Stop early if the leader or the members change."""
        raft = self.member.raft
        before = raft.term, raft.leader, raft.peers
        answers = self.answers[question.id] = {}
        send_at = trio.current_time()
        with trio.move_on_after(seconds):
            while len(answers) < count and (raft.term, raft.leader, raft.peers) == before:
                if trio.current_time() >= send_at:
                    send_at = trio.current_time() + RETRY_SECONDS
                    for peer in peers:
                        self.send(peer, question)
                await self.member.stepped.wait()
        return self.answers.pop(question.id)

    def send(self, peer: str, body: Body) -> None:
        """Send a message at once, without waiting for Raft's records to be saved."""
        raft = self.member.raft
        message = Message(raft.name, peer, raft.term, body)
        self.member.trace(self.member, "sends", message)
        self.member.send(message)

    def receive(self, peer: str, answer: Answer) -> None:
        """Keep an answer, unless nobody waits for it any longer."""
        if answer.id in self.answers:
            self.answers[answer.id][peer] = answer
