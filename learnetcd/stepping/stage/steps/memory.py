"""What the stage remembers from earlier beats, although the members have forgotten it.

A member that crashes forgets its commit index, and a leader forgets who voted for it. A picture of
their state alone would suggest that a commit was undone, and could not explain two leaders.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import NamedTuple

from learnetcd.etcd.member.member import Member as RunningMember
from learnetcd.etcd.raft.messages import ForwardProposal
from learnetcd.etcd.raft.roles import Candidate
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.elections import (
    BecameLeader,
    ElectionLost,
    ElectionStarted,
    VoteCounted,
)
from learnetcd.etcd.tracing.membership import ReadIndexGiven
from learnetcd.etcd.tracing.replication import EntriesRemoved, EntryCommitted, SnapshotAccepted
from learnetcd.stepping.session.build_views.request_outcomes import payload_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Crash, Drop, Sync
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames import MAX_ENTRIES, message_from_packet
from learnetcd.stepping.stage.frames.meters import voters_in
from learnetcd.stepping.stage.steps.journeys import responses_in
from learnetcd.stepping.stage.steps.spans import Span, lost_indexes
from learnetcd.stepping.stage.steps.step import ACTIONS, Step, is_uneventful
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.facts.members import _EntryCopy, _with_commits
from learnetcd.view_model.facts.messages import LOST_POSITION
from learnetcd.view_model.facts.meters import read_meter, vote_meters
from learnetcd.view_model.model import Frame, Member, Message, Meter
from learnetcd.view_model.model.needs import LOST_IN_TRANSIT, SENT_TO_CRASHED, Need


class _Discard(NamedTuple):
    """The end of one member's log, which it no longer has."""

    member: int
    indexes: range


class ElectionWin(NamedTuple):
    """An election that was won."""

    leader: int
    term: int
    step: int
    meters: tuple[Meter, ...]
    has_committed: bool = False
    """Whether the winner has since committed an entry."""


@fast_dataclass(frozen=True, slots=True)
class Memory:
    """What earlier beats have shown."""

    victories: tuple[ElectionWin, ...] = ()
    """The latest one of each member."""
    defeats: tuple[Meter, ...] = ()
    """The votes of the candidates that have just given up."""
    committed: frozenset[_EntryCopy] = frozenset()
    """The entries that each member that is down knew to be committed before it crashed."""
    forgotten: frozenset[_EntryCopy] = frozenset()
    """The same for all crashes so far, also of the members that have restarted."""
    discarded: frozenset[_Discard] = frozenset()
    """The entries that members have overwritten, or lost with their disks."""
    lost: tuple[Message, ...] = ()
    """The latest message that each link has lost, for as long as it stays cut. No heartbeats."""
    lost_writes: tuple[Need, ...] = ()
    """The forwarded writes that the network has lost, for as long as their clients wait."""
    read: Meter | None = None
    """The majority that has just confirmed a leader for a read."""
    furthest: RunningMember | None = None
    """The member that has applied the most, as it was then. Its store is the true one, even after
    it has crashed. None once commits may have been undone."""
    idle_rounds: int = 0
    """How many rounds of heartbeats or elections have passed since anything else happened."""
    unstarted: frozenset[int] = frozenset()
    """The members that a scene has kept down from its first moment."""
    has_just_responded: bool = False
    """Whether only messages and fsyncs have followed the latest response to a client."""

    def after(self, span: Span) -> Memory:
        """The memory at the end of a span."""
        committed = self.committed | _forgotten_commits(span.before, span.after)
        return Memory(
            victories=self._victories_after(span),
            defeats=tuple(_defeats(span)),
            committed=frozenset(
                commit for commit in committed if not span.after.alive(commit.member)
            ),
            forgotten=self.forgotten | committed,
            discarded=self.discarded.union(_discards(span)),
            lost=self._lost_after(span),
            lost_writes=tuple(self._lost_writes_after(span)),
            read=_confirmed_read(span),
            furthest=self._furthest_after(span),
            idle_rounds=self._idle_rounds_after(span),
            unstarted=self.unstarted.difference(span.after.alive_ids),
            has_just_responded=self._has_just_responded_after(span),
        )

    def annotate_frame(self, frame: Frame, since: int, subjects: Collection[str] = ()) -> Frame:
        """Add the remembered votes, commits and lost messages to a frame.

        An election's votes are shown if it was won after the step `since`. They stay while the
        winner leads and has either no other meter or a rival in the same term, and return when
        they are among a beat's `subjects`.
        """
        leaders = {member.id: member.term for member in frame.members if member.role == "leader"}
        counting = {meter.owner for meter in frame.meters}
        # A leader that has committed an entry or compacted its log is past its election.
        counting |= {victory.leader for victory in self.victories if victory.has_committed}
        counting |= {member.id for member in frame.members if member.snapshot_index}

        def is_visible(victory: ElectionWin) -> bool:
            has_rival = list(leaders.values()).count(victory.term) > 1
            is_leader = leaders.get(victory.leader) == victory.term
            is_new = victory.step > since
            if is_leader:
                is_subject = any(meter.id in subjects for meter in victory.meters)
                return is_new or is_subject or has_rival or victory.leader not in counting
            return is_new and all(other.term <= victory.term for other in self.victories)

        meters = list(self.defeats)
        if self.read and self.read.owner in leaders:
            meters.append(self.read)
        for victory in filter(is_visible, self.victories):
            meters += victory.meters
        members = tuple(map(self._annotate_member, frame.members))
        return replace(frame, members=members, meters=(*meters, *frame.meters), lost=self.lost)

    def annotate_members(self, frame: Frame) -> Frame:
        """Add only what is remembered about the members to a frame."""
        return replace(frame, members=tuple(map(self._annotate_member, frame.members)))

    def _annotate_member(self, member: Member) -> Member:
        if member.id in self.unstarted:
            return replace(member, is_new=True)
        winners = ((victory.leader, victory.term) for victory in self.victories)
        if member.role != "leader" and (member.id, member.term) in winners:
            member = replace(member, has_led=True)
        member = _with_commits(member, self.committed, self.forgotten)
        return _with_own_losses(member, self.discarded)

    def _victories_after(self, span: Span) -> tuple[ElectionWin, ...]:
        victories = {victory.leader: victory for victory in self.victories}
        for step in span.steps:
            for member, event in step.events:
                if isinstance(event, BecameLeader):
                    voters = voters_in(span.after, member)
                    meters = vote_meters(
                        member, member_name(member), event.term, voters, event.voters, has_won=True
                    )
                    victories[member] = ElectionWin(member, event.term, step.number, tuple(meters))
                elif isinstance(event, EntryCommitted) and member in victories:
                    victories[member] = victories[member]._replace(has_committed=True)
        return tuple(victories.values())

    def _lost_after(self, span: Span) -> tuple[Message, ...]:
        by_link = {}  # one message for both directions, so the keys are sets
        for message in self.lost:
            link = (message.sender, message.receiver)
            if link in span.after.cuts:
                by_link[frozenset(link)] = message
        for step in span.steps:
            if step.packet and isinstance(step.decision, Drop):
                message = message_from_packet(step.packet, now=0, world=span.after)
                if message.label and span.after.alive(message.receiver):
                    by_link[frozenset(step.packet.link)] = replace(message, position=LOST_POSITION)
        return tuple(by_link.values())

    def _lost_writes_after(self, span: Span) -> Iterator[Need]:
        yield from (loss for loss in self.lost_writes if loss.client in span.after.clients.pending)
        for step in span.steps:
            if step.is_lost and step.packet and isinstance(step.packet.message, ForwardProposal):
                sender, receiver = step.packet.link
                loss = LOST_IN_TRANSIT if span.after.alive(receiver) else SENT_TO_CRASHED
                for request_id in map(payload_request_id, step.packet.message.payloads):
                    yield loss.of(request_id, member_name(sender), member_name(receiver))

    def _furthest_after(self, span: Span) -> RunningMember | None:
        if not GroundTruth(span.after).is_intact:
            return None
        members = world_queries.running_members(span.after)
        members += world_queries.running_members(span.before)
        if self.furthest:
            members.append(self.furthest)
        return max(members, key=lambda member: member.applied_index, default=None)

    def _has_just_responded_after(self, span: Span) -> bool:
        is_aftermath = all(step.packet or isinstance(step.decision, Sync) for step in span.steps)
        return (self.has_just_responded and is_aftermath) or bool(responses_in(span))

    def _idle_rounds_after(self, span: Span) -> int:
        if not all(map(is_uneventful, span.steps)):
            return 0
        if not span.causes or span.causes[0].has(ElectionStarted):
            return self.idle_rounds + 1
        return self.idle_rounds


def opening_memory(timeline: Timeline, world: World) -> Memory:
    """About the members that are down when a scene opens: whether they ran, and what they knew."""
    crashed_after = {
        decision.member: step
        for step, decision in enumerate(timeline.decisions_between(0, world.step))
        if isinstance(decision, Crash) and not world.alive(decision.member)
    }
    committed: set[_EntryCopy] = set()
    unstarted = set()
    for member, step in crashed_after.items():
        before = timeline.world_at(step)
        committed |= _forgotten_commits(before, timeline.world_at(step + 1))
        if before.now == 0 and before.member(member).raft.term == 0:
            unstarted.add(member)
    return Memory(committed=frozenset(committed), unstarted=frozenset(unstarted))


class BeatPart:
    """One cause and its effect in Raft: a span, with the memory of the parts before it."""

    def __init__(self, span: Span, memory: Memory) -> None:
        """`memory` is as it was before the span."""
        self.span = span
        self.last = span.after.step
        self.memory = memory
        self.memory_after = memory.after(span)


def _defeats(span: Span) -> Iterator[Meter]:
    """The final count of each candidate that loses its election in a span."""
    events = [pair for step in span.steps for pair in step.events]
    for loser in (member for member, event in events if isinstance(event, ElectionLost)):
        raft = span.before.member(loser).raft
        role = raft.role
        term = 0 if role.name == "pre-candidate" else raft.term
        votes = dict(role.votes) if isinstance(role, Candidate) else {}
        for member, event in events:
            if member == loser and isinstance(event, VoteCounted):
                votes.setdefault(event.voter, event.granted)
        yes = [voter for voter, granted in votes.items() if granted]
        voters = voters_in(span.after, loser)
        yield from vote_meters(loser, member_name(loser), term, voters, yes, votes.keys() - yes)


def _confirmed_read(span: Span) -> Meter | None:
    meter = None
    for step in span.steps:
        for member, event in step.events:
            if not isinstance(event, ReadIndexGiven):
                continue
            facts = event.verdict.facts
            if facts.confirmed and not facts.lease:
                meter = read_meter(
                    member,
                    member_name(member),
                    facts.voters,
                    facts.answered,
                    is_confirmed=facts.confirmed,
                )
    return meter


def _forgotten_commits(before: World, after: World) -> set[_EntryCopy]:
    """The last committed entries of each member whose commit index has fallen."""
    forgotten = set()
    for member in before.member_ids:
        commit_index = world_queries.commit_index(before, member)
        if commit_index > world_queries.commit_index(after, member):
            log = before.member(member).raft.log
            first = max(log.first_index, commit_index - MAX_ENTRIES + 1)
            for index in range(first, commit_index + 1):
                forgotten.add(_EntryCopy(member, index, log.entry(index).term))
    return forgotten


def _discards(span: Span) -> Iterator[_Discard]:
    """The entries that a span removes from each log, by a truncation or by a disk fault."""
    if not any(map(_may_discard, span.steps)):
        return
    for member in span.before.member_ids:
        if indexes := lost_indexes(span.before, span.after, member):
            yield _Discard(member, indexes)


def _may_discard(step: Step) -> bool:
    """Whether the logs are worth comparing, which takes reading the disks of crashed members."""
    is_overwrite = step.has(EntriesRemoved) or step.has(SnapshotAccepted)
    is_fault = ACTIONS.get(type(step.decision)) in ("restart", "action")
    return is_overwrite or is_fault or step.stops_member


def _with_own_losses(member: Member, discarded: Collection[_Discard]) -> Member:
    """Show a lost entry only in the logs that once had an entry in its place."""
    if not any(tile.was for tile in member.log):
        return member
    own = [discard.indexes for discard in discarded if discard.member == member.id]
    log = []
    for tile in member.log:
        is_own = any(tile.index in indexes for indexes in own)
        log.append(tile if is_own else replace(tile, was=""))
    return replace(member, log=tuple(log))
