"""Predictions: questions about what will happen next, which the run itself grades.

    There is no leader. Which member leads next?        S2 · S3 · none of them within 10 s
    S1 has entry 2, x=A. Will it be committed?          yes · no, another entry replaces it · ...
    c3 asked S1: put x=A. What does it get?             done · refused · a time-out ... · ...
    What comes next?                                    a new term · a commit · neither ...

`next_question` examines only the current state, looking for the lack of a leader with a quorum, an
uncommitted entry, or a client awaiting a response. Because it never looks ahead, the question gives
no hint of the answer, and the same run always produces the same questions.

To grade an answer, the session runs until one of the options comes true, or for ten seconds of
cluster time. The correct answer is not stored anywhere; the members' behavior determines it.

Left out: the score and the set of skipped questions, which the views keep.
"""

from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass

from learnetcd.etcd.member.request import Outcome
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.explain import why
from learnetcd.stepping.session.explain.subjects import Explanation, Subject
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import payload_text, request_text
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World

LIMIT_S = 10
"""The limit in seconds of cluster time. Clients time out, and most elections end, before it."""


@dataclass(frozen=True, slots=True)
class Prediction:
    """One question."""

    key: str
    """Identifies the question within this run, so that it is not asked twice."""
    question: str
    options: tuple[str, ...]
    """The last option is always that none of the others happens in time."""
    outcome: Callable[[World], int | None]
    """The option that has come true; None while the question is open."""
    subject: Callable[[World], Subject]
    """The subject that `why` explains when the question is decided."""


@dataclass(frozen=True, slots=True)
class PredictionResult:
    """An answer, compared with the run."""

    is_right: bool
    came_true: int
    """The option that came true."""
    sentence: str
    explanation: Explanation
    """Why it came true."""


def next_question(world: World, asked: Collection[str] = ()) -> Prediction | None:
    """The first question about this state whose key is not in `asked`, or None."""
    return next((question for question in _questions(world) if question.key not in asked), None)


def _questions(world: World) -> Iterator[Prediction]:
    leader = world_queries.leader_of_latest_term(world)
    if not leader or not world_queries.reaches_a_quorum(world, leader):
        yield from _next_leader_questions(world, leader)
    for member in world_queries.running_members(world):
        if isinstance(member.raft.role, Leader):
            yield from _commit_questions(member.raft)
    for request_id in world.clients.pending:
        yield _client_outcome_question(world.clients[request_id])


def grade_prediction(
    question: Prediction, answer: int, timeline: Timeline, narrator: TimelineNarrator
) -> PredictionResult:
    """Compare an answer with the actual outcome of the run."""
    world = timeline.world
    timed_out = len(question.options) - 1
    outcome = question.outcome(world)
    came_true = timed_out if outcome is None else outcome
    explain = why.why_not if came_true == timed_out else why.why
    explanation = explain(timeline, narrator, question.subject(world))
    verdict = "Correct" if answer == came_true else "Incorrect"
    sentence = f"{verdict}: {question.options[came_true]}. {explanation.title}"
    return PredictionResult(answer == came_true, came_true, sentence, explanation)


# --- who leads next? ------------------------------------------------------------------------------


def _next_leader_questions(world: World, old_leader: int) -> Iterator[Prediction]:
    eligible = [
        member.id
        for member in world_queries.running_members(world)
        if member.id != old_leader and not member.raft.configuration.is_learner(member.id)
    ]
    if not eligible:
        return
    # If no member can win, terms rise forever. Ask once rather than once per term.
    can_win = any(world_queries.reaches_a_quorum(world, member) for member in eligible)
    term = max(world_queries.term(world, member) for member in eligible) if can_win else "no end"
    situation = "There is no leader"
    if old_leader:
        situation = f"{member_name(old_leader)} is the leader, but cannot reach a quorum"

    def next_leader(world: World) -> int | None:
        leader = world_queries.leader_of_latest_term(world)
        return leader if leader in eligible else None

    def outcome(world: World) -> int | None:
        leader = next_leader(world)
        return None if leader is None else eligible.index(leader)

    yield Prediction(
        key=f"leader after {old_leader} and term {term}: {eligible}",
        question=f"{situation}. Which member will be the next leader?",
        options=(*map(member_name, eligible), f"none of them within {LIMIT_S} s"),
        outcome=outcome,
        subject=lambda world: Subject.role(next_leader(world) or eligible[0]),
    )


# --- will this entry be committed? ----------------------------------------------------------------


COMMITTED = 0
REPLACED = 1
"""The positions of this question's options."""


def _commit_questions(leader: Raft) -> Iterator[Prediction]:
    """Ask about the leader's first uncommitted entry that has a payload."""
    waiting = leader.log.entries(leader.log.commit_index + 1, leader.log.last_index)
    entry = next((pending for pending in waiting if pending.payload), None)
    if entry is None:
        return
    what = f"{member_name(leader.id)} has entry {entry.index}, {payload_text(entry.payload)}"
    yield Prediction(
        key=f"entry {entry}",
        question=f"{what}. Will it be committed?",
        options=("yes", "no, another entry replaces it", f"neither within {LIMIT_S} s"),
        outcome=lambda world: _commit_outcome(entry, world),
        subject=lambda world: Subject.entry(leader.id, entry.index),
    )


def _commit_outcome(entry: Entry, world: World) -> int | None:
    """The option that has come true, or None until a member commits the entry's index."""
    for member in world_queries.running_members(world):
        log = member.raft.log
        if log.commit_index >= entry.index and (term := log.term_at(entry.index)) is not None:
            return COMMITTED if term == entry.term else REPLACED
    return None


# --- what does the client get? --------------------------------------------------------------------

OUTCOME_OPTIONS = {
    Outcome.DONE: "done",
    Outcome.REFUSED: "an error: nothing changed",
    Outcome.UNKNOWN: "a timeout or a broken connection: the outcome is unknown",
}


def _client_outcome_question(record: ClientRecord) -> Prediction:
    number = record.request_id
    member = member_name(record.member)

    def outcome(world: World) -> int | None:
        response = world.clients[number].answer
        return None if response is None else list(OUTCOME_OPTIONS).index(response.outcome)

    return Prediction(
        key=f"client {number}",
        question=f"c{number} sent {request_text(record.request)} to {member}. What will it get?",
        options=(*OUTCOME_OPTIONS.values(), f"no response within {LIMIT_S} s"),
        outcome=outcome,
        subject=lambda world: Subject.client(number),
    )


# --- what comes next? -----------------------------------------------------------------------------


NEW_TERM = 0
NEW_COMMIT = 1
"""The positions of this question's options."""


def next_event_question(world: World) -> Prediction:
    """Ask about the next major event, for use when no other question applies."""
    old_term, old_commit = _max_term_and_commit(world)

    def outcome(now: World) -> int | None:
        term, commit = _max_term_and_commit(now)
        if term > old_term:
            return NEW_TERM
        return NEW_COMMIT if commit > old_commit else None

    def subject_to_explain(now: World) -> Subject:
        latest = max(world_queries.running_members(now), key=lambda member: member.raft.term)
        if outcome(now) == NEW_COMMIT:
            return Subject.entry(latest.id, latest.raft.log.commit_index)
        leader = world_queries.leader_of_latest_term(now)
        others = [member.id for member in world_queries.running_members(now) if member.id != leader]
        if outcome(now) is None and others:
            return Subject.role(others[0])  # nothing happened: ask why this member does not lead
        return Subject.role(latest.id)

    return Prediction(
        key=f"next after ({old_term}, {old_commit})",
        question="What happens next?",
        options=(
            "a member starts an election in a new term",
            "a member commits an entry",
            f"neither within {LIMIT_S} s",
        ),
        outcome=outcome,
        subject=subject_to_explain,
    )


def _max_term_and_commit(world: World) -> tuple[int, int]:
    """The highest term and the highest commit index among the running members."""
    members = world_queries.running_members(world)
    terms = (member.raft.term for member in members)
    commit_indexes = (member.raft.log.commit_index for member in members)
    return max(terms, default=0), max(commit_indexes, default=0)
