"""What the stage remembers from earlier beats, although the members have forgotten it.

A member that crashes forgets its commit index, and a leader forgets who voted for it. A picture of
their state alone would suggest that a commit was undone, and could not explain two leaders.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import NamedTuple

from learnetcd.core.tracing import member_name
from learnetcd.core.tracing.elections import BecameLeader
from learnetcd.core.tracing.membership import ReadIndexGiven
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Drop
from learnetcd.stage.frames import MAX_ENTRIES, message_from_packet
from learnetcd.stage.meters import read_meter, vote_meters, voters_in
from learnetcd.stage.model import Frame, Member, Message, Meter
from learnetcd.stage.spans import Span

LOST_POSITION = 0.3


class ElectionWin(NamedTuple):
    """An election that was won."""

    leader: int
    term: int
    step: int
    meters: tuple[Meter, ...]


@fast_dataclass(frozen=True, slots=True)
class Memory:
    """What earlier beats have shown."""

    victories: tuple[ElectionWin, ...] = ()
    """The latest one of each member."""
    committed: frozenset[tuple[int, int, int]] = frozenset()
    """The (member, index, term) of entries that a member knew to be committed before it crashed."""
    lost: tuple[Message, ...] = ()
    """The latest message that each link has lost, for as long as it stays cut. No heartbeats."""
    read: Meter | None = None
    """The majority that has just confirmed a leader for a read."""

    def after(self, span: Span) -> Memory:
        """The memory at the end of a span."""
        victories = {victory.leader: victory for victory in self.victories}
        read = None
        still_cut = (m for m in self.lost if (m.sender, m.receiver) in span.after.cuts)
        lost = {frozenset((m.sender, m.receiver)): m for m in still_cut}
        for step in span.steps:
            packet = step.packet if isinstance(step.decision, Drop) else None
            message = packet and message_from_packet(packet, 0)
            if packet and message and message.label and span.after.alive(packet.receiver):
                lost[frozenset(packet.link)] = replace(message, position=LOST_POSITION)
            for member, event in step.events:
                if isinstance(event, BecameLeader):
                    voters = voters_in(span.after, member)
                    meters = vote_meters(member, member_name(member), voters, event.voters)
                    victories[member] = ElectionWin(member, event.term, step.number, tuple(meters))
                elif isinstance(event, ReadIndexGiven) and not event.verdict.facts.lease:
                    read = read_meter(member, member_name(member), event.verdict.facts)
        committed = self.committed
        for member in span.before.member_ids:
            commit_index = world_queries.commit_index(span.before, member)
            if commit_index > world_queries.commit_index(span.after, member):
                log = span.before.member(member).raft.log
                indexes = range(
                    max(log.first_index, commit_index - MAX_ENTRIES + 1), commit_index + 1
                )
                committed |= {(member, index, log.term_at(index) or 0) for index in indexes}
        return Memory(tuple(victories.values()), committed, tuple(lost.values()), read)

    def annotate_frame(self, frame: Frame, since: int) -> Frame:
        """The frame with what is remembered. An election is news after the step `since`."""
        leaders = {member.id: member.term for member in frame.members if member.role == "leader"}
        counting = {meter.owner for meter in frame.meters}

        def is_visible(victory: ElectionWin) -> bool:
            has_rival = [*leaders.values()].count(victory.term) > 1
            is_leader = leaders.get(victory.leader) == victory.term
            is_new = victory.step > since
            if is_leader:
                return is_new or has_rival or victory.leader not in counting
            return is_new and all(other.term <= victory.term for other in self.victories)

        won = [
            meter for victory in self.victories if is_visible(victory) for meter in victory.meters
        ]
        members = tuple(_mark_committed_entries(member, self.committed) for member in frame.members)
        read = [self.read] if self.read and self.read.owner in leaders else []
        return replace(frame, members=members, meters=(*read, *won, *frame.meters), lost=self.lost)


def _mark_committed_entries(member: Member, committed: Collection[tuple[int, int, int]]) -> Member:
    if not committed:
        return member
    log = tuple(
        replace(tile, state="committed")
        if tile.state == "disk" and (member.id, tile.index, tile.term) in committed
        else tile
        for tile in member.log
    )
    return replace(member, log=log)
