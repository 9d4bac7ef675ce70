"""How far a whole member has come with its v3 reads and renewals.

The member has no attribute for a round, but each stage of one shows in those that it has:

    a round of reads begins      `reads.next_round` is replaced
    it asks a question           `peers.answers` has its ID, and a message says what it is
    it ends                      the event that was replaced is set
    renewals are being served    nobody waits to receive from `leases.queue`
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

import trio

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_read, question_name

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.client import Request
    from learnetcd.tiny_stepper.simulator.machine import Machine


@dataclass(frozen=True)
class ReadRound:
    """What `Reads.run` or `Leases.run` is busy with."""

    requests: frozenset[int]
    """The IDs of the clients' requests that it serves."""
    question: int = 0
    """The ID of the question that it has asked, until it has enough answers."""
    answered: frozenset[str] = frozenset()
    index: int | None = None
    """Its read index, which a leader notes before it asks."""
    has_reads: bool = False
    has_renewals: bool = False
    """Whether those wait for it, even a follower's."""

    def has_ended(self, later: ReadRound | None) -> bool:
        """Whether it has served its requests by a later time, if the leader is still the same."""
        return later is None or later.question not in (0, self.question)


@dataclass
class _Begun:
    """What must be remembered of a round of reads."""

    end: trio.Event
    reads: frozenset[int]
    renewals: frozenset[int]
    forwarded: int
    """How many followers' questions about reads it serves."""
    question: int = 0
    answers: Mapping[str, Any] | None = None
    """Those to its `ForwardRead`, which the member goes on collecting."""
    index: int | None = None


class Rounds:
    """Follows the rounds of one process. It must look at the member after every step."""

    def __init__(self, machine: Machine, member: Any) -> None:  # noqa: ANN401 (a copy's class)
        self._machine = machine
        self._member = member
        self._next_round: trio.Event = member.reads.next_round
        self._current: _Begun | None = None
        self._questions: dict[int, str] = {}
        """The name of each open question, by its ID."""
        self._forwarded = 0
        """How many followers' questions about reads wait for the next round."""

    def note_message(self, message: Any) -> None:  # noqa: ANN401 (a copy's class)
        """Note a message that the member's loop is about to handle."""
        if question_name(message.body) == "ForwardRead" and message.term == self._member.raft.term:
            self._forwarded += 1

    def observe(self) -> tuple[ReadRound | None, ReadRound | None]:
        """The round of reads, and the round of renewals. An idle task has none."""
        self._note_questions()
        renewals = self._lease_round()
        return self._read_round(renewals), renewals

    def _note_questions(self) -> None:
        machine, member = self._machine, self._member
        if self._questions.keys() != member.peers.answers.keys():
            bodies = (packet.message.body for packet in machine.world.sent)
            sent = {body.id: name for body in bodies if (name := question_name(body))}
            known = sent | self._questions
            self._questions = {id_: known.get(id_, "") for id_ in member.peers.answers}

    def _lease_round(self) -> ReadRound | None:
        queue = self._member.leases.queue.statistics()
        if queue.tasks_waiting_receive:
            return None
        calls = [
            request.id
            for request in self._unanswered()
            if isinstance(request.message, api.Renew | api.TimeLeft)
        ]
        batch = calls[: len(calls) - queue.tasks_waiting_send]  # the latest are still in the queue
        return self._round(frozenset(batch), self._question("ForwardLeases"))

    def _read_round(self, renewals: ReadRound | None) -> ReadRound | None:
        next_round = self._member.reads.next_round
        is_next_wanted = next_round.statistics().tasks_waiting > 0
        if next_round is not self._next_round:
            unanswered = self._unanswered()
            reads = [one for one in unanswered if is_read(one.message) and not one.is_local]
            if not renewals:  # after the clocks, `time_to_live` reads the lease's keys
                reads += (one for one in unanswered if isinstance(one.message, api.TimeLeft))
            # A batch of renewals that has begun in the same step may have just missed the round.
            has_joined = renewals and not (renewals.question or is_next_wanted)
            self._current = _Begun(
                self._next_round,
                frozenset(read.id for read in reads),
                renewals.requests if renewals and has_joined else frozenset(),
                self._forwarded,
                index=self._unconfirmed_index(),
            )
            self._forwarded = 0
            self._next_round = next_round
        if not is_next_wanted:  # the member has refused them, or answered at once
            self._forwarded = 0
        current = self._current
        if current is None or current.end.is_set():
            return None
        self._follow_question(current)
        waiting = {request.id for request in self._unanswered()}  # others have timed out
        readers = len(current.reads & waiting) + current.forwarded
        has_renewals = current.end.statistics().tasks_waiting > readers
        served = current.reads | current.renewals if has_renewals else current.reads
        return replace(
            self._round(served & waiting, current.question),
            index=current.index,
            has_reads=readers > 0,
            has_renewals=has_renewals,
        )

    def _follow_question(self, current: _Begun) -> None:
        """Note the round's question, and the read index that it has by now."""
        question = self._question("ConfirmLeader", "ForwardRead")
        if question != current.question:
            replies = (current.answers or {}).values()
            current.index = None if question else next((one.index for one in replies), None)
            current.question = question
            is_forwarded = self._questions.get(question) == "ForwardRead"
            current.answers = self._member.peers.answers[question] if is_forwarded else None
            if question and not is_forwarded:
                current.index = self._member.raft.commit_index

    def _unconfirmed_index(self) -> int | None:
        """The read index of a sole member, which asks nobody."""
        raft = self._member.raft
        has_committed = raft.role == "leader" and raft.log.term_at(raft.commit_index) == raft.term
        return raft.commit_index if has_committed and not raft.peers else None

    def _question(self, *names: str) -> int:
        return next((id_ for id_, name in self._questions.items() if name in names), 0)

    def _round(self, requests: frozenset[int], question: int) -> ReadRound:
        machine = self._machine
        answers = self._member.peers.answers.get(question, ())
        answered = (machine.world.rosters.translate(machine.name, peer) for peer in answers)
        return ReadRound(requests, question, frozenset(answered))

    def _unanswered(self) -> list[Request]:
        """The v3 requests for which the member has no response yet, oldest first."""
        world, name = self._machine.world, self._machine.name
        answered = [gate.request for gate in world.gates(name, "response")]
        return [
            request
            for request in world.requests
            if request.v3 and request.name == name and request.response.state == "waiting"
            if request not in answered
        ]
