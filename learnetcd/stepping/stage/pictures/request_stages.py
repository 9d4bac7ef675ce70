"""The stages that a request has passed, each with the form that the request had there.

    append    S2 appends entry 2 of term 1: x=1
    fsync     entry 2 is record 4 of S2's WAL: 48 bytes, synced
    commit    S2 commits it, counting S1 and S2 (2 needed)
    apply     S2 applies x=1, and is at revision 2
    respond   S2 responds: OK

They are the tiles of the picture in `member`. Finding the step of each takes a replay, so that is
done only when a page asks for it.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import ForwardReadReply
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing import (
    TraceEvent,
    clients,
    join_member_names,
    member_name,
    membership,
    replication,
    storage,
)
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views.marks import ALL_RECORDS, position_of, record_views
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.views.member import RecordView
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import synced_index
from learnetcd.stepping.stage.captions.requests import describe_response
from learnetcd.stepping.stage.pictures.request_path import HTTP, RAFT, STORE, WAL, uses_read_index

SNAPSHOT = "snapshot"

MAX_STEPS = 2000
"""How far a request is followed. It times out well before that."""

V2_READ = "learnetcd.etcd.member.clients:read"
V3_READ = "learnetcd.etcd.member.api_v3.v3_reads:read_from"


@dataclass(frozen=True, slots=True)
class TracedStage:
    """What one part of one member did with a request."""

    name: str
    """The word on its tile."""
    part: str
    text: str
    member: int
    step: int
    source: TraceEvent | str
    """The event that reported it, or else the symbol of the function that did it."""


def stages_of(timeline: Timeline, record: ClientRecord) -> list[TracedStage]:
    """The stages after `receive`, in order, up to the timeline's current step."""
    tracker = _Tracker(record)
    last = min(timeline.step, record.asked_in + MAX_STEPS)
    for world, member, event in timeline.trace(record.asked_in, last):
        if world.alive(member):
            tracker.observe(world, member, event)
    tracker.check_record(timeline.world)
    return list(tracker.stages.values())


class _Tracker:
    """Picks the events that concern one request."""

    def __init__(self, record: ClientRecord) -> None:
        self.stages: dict[str, TracedStage] = {}
        self._record = record
        self._name = member_name(record.member)
        self._entry: Entry | None = None
        self._has_record = False
        """Whether the entry has been seen in the WAL of the request's member."""
        self._step = 0
        self._member = 0

    def observe(self, world: World, member: int, event: TraceEvent) -> None:
        """Note an event of a running member. `world` is the state after its step."""
        self._step = world.step
        self._member = member
        record = self._record
        if isinstance(event, clients.RequestAnswered):
            if event.request_id == record.request_id:
                self._add_response(world, event)
        elif self._entry is not None:
            self._follow_entry(world, event, self._entry)
        elif "respond" in self.stages:
            return
        elif uses_read_index(record):
            self._follow_read(world, event)
        else:
            self._follow_proposal(world, event)

    def check_record(self, world: World) -> None:
        """Correct the WAL's stage if the entry's record has since been lost, as in a crash."""
        entry = self._entry
        member = self._record.member
        if entry is None or not self._has_record or _find_record(world, member, entry):
            return
        text = f"{self._name} wrote entry {entry.index} to its WAL, but that record is gone"
        self.stages["fsync"] = replace(self.stages["fsync"], text=text)

    def _add(self, name: str, part: str, text: str, source: TraceEvent | str) -> None:
        """The first time counts: a restarted member applies its entries again."""
        stage = TracedStage(name, part, text, self._member, self._step, source)
        self.stages.setdefault(name, stage)

    def _follow_proposal(self, world: World, event: TraceEvent) -> None:
        match event:
            case replication.ProposalForwarded() if self._member == self._record.member:
                text = f"{self._name} forwards it to {member_name(event.leader)}, its leader"
                self._add("forward", RAFT, text, event)
            case clients.ProposalHeld() if event.request_id == self._record.request_id:
                text = f"{self._name} waits to propose it, because {event.reason}"
                self._add("wait", RAFT, text, event)
            case replication.LeaderAppended():
                log = world.member(self._member).raft.log
                for entry in log.entries(event.first, event.last):
                    if entry_request_id(entry) == self._record.request_id:
                        self._entry = entry
                        place = f"entry {entry.index} of term {entry.term}"
                        text = f"{member_name(self._member)} appends {place}: {entry_label(entry)}"
                        self._add("append", RAFT, text, event)

    def _follow_entry(self, world: World, event: TraceEvent, entry: Entry) -> None:
        index = entry.index
        if not world.member(self._member).raft.log.matches(index, entry.term):
            return
        if isinstance(event, replication.EntryCommitted) and event.first <= index <= event.last:
            self._add("commit", RAFT, _describe_commit(self._member, index, event), event)
        if isinstance(event, storage.SnapshotTaken) and event.index >= index:
            text = f"{member_name(self._member)}'s snapshot up to entry {event.index} covers it"
            self._add("snapshot", SNAPSHOT, text, event)
        if self._member != self._record.member:
            return
        match event:
            case storage.LogWritten() if event.first <= index <= event.last:
                text = _describe_record(world, self._member, entry)
                self._add("fsync", WAL, f"{text}, not synced", event)
                self._has_record = _find_record(world, self._member, entry) is not None
            case storage.LogSynced() if index <= synced_index(world, self._member):
                if written := self.stages.get("fsync"):
                    text = _describe_record(world, self._member, entry)
                    self.stages["fsync"] = replace(written, text=f"{text}, synced")
            case storage.EntryApplied() if event.index == index:
                text = f"{self._name} applies {entry_label(entry)}{_describe_result(event.result)}"
                self._add("apply", STORE, text, event)

    def _follow_read(self, world: World, event: TraceEvent) -> None:
        record = self._record
        if world.clients[record.request_id].outcome == "unknown":
            return
        is_own = self._member == record.member
        match event:
            case membership.ReadForwarded() if is_own:
                text = f"{self._name} asks {member_name(event.leader)} for the commit index"
                self._add("ask", RAFT, text, event)
            case membership.ReadWaits() if is_own:
                text = f"{self._name} must first confirm that it is still the leader"
                self._add("ask", RAFT, text, event)
            case membership.ReadIndexGiven() if _has_read_index(world, record):
                name = "catch up" if is_own else "confirm"
                self._add(name, RAFT, _describe_read_index(self._member, event), event)

    def _add_response(self, world: World, event: clients.RequestAnswered) -> None:
        record = self._record
        is_read = isinstance(event, clients.LocalReadAnswered) or uses_read_index(record)
        if is_read and self._entry is None:
            applied = world.member(record.member).applied_index
            text = f"{self._name} reads its store, as of entry {applied}; the WAL is not involved"
            is_v3 = isinstance(record.request, V3Request)
            self._add("read", STORE, text, V3_READ if is_v3 else V2_READ)
        self._add("respond", HTTP, f"{self._name} responds: {describe_response(record)}", event)


def _has_read_index(world: World, record: ClientRecord) -> bool:
    """Whether a read, and not only an earlier one, has been given its index by the leader."""
    for packet in world.packets():
        message = packet.message
        if isinstance(message, ForwardReadReply) and message.context == record.request_id:
            return True
    member = world.machine(record.member).member
    return member is not None and record.request_id not in member.asked_reads


def _describe_read_index(leader: int, event: membership.ReadIndexGiven) -> str:
    facts = event.verdict.facts
    proof = "its lease" if facts.lease else join_member_names(facts.answered)
    name = member_name(leader)
    return f"{name} still leads, according to {proof}; the read waits for entry {event.read_index}"


def _describe_commit(leader: int, index: int, event: replication.EntryCommitted) -> str:
    facts = event.verdict.facts
    what = "it" if event.last == index else f"it along with entry {event.last}"
    copies = join_member_names(facts.copies)
    return f"{member_name(leader)} commits {what}, counting {copies} ({facts.needed} needed)"


def _describe_record(world: World, member: int, entry: Entry) -> str:
    wal = f"{member_name(member)}'s WAL"
    if view := _find_record(world, member, entry):
        return f"entry {entry.index} is record {view.number} of {wal}: {len(view.data)} bytes"
    return f"entry {entry.index} is a record of {wal}"


def _find_record(world: World, member: int, entry: Entry) -> RecordView | None:
    views = reversed(record_views(world.disk(member), ALL_RECORDS))
    return next((view for view in views if view.position == position_of(entry)), None)


def _describe_result(result: object) -> str:
    """The end of a sentence about applying an entry."""
    if isinstance(result, Exception):
        return ", which fails and changes nothing"
    if isinstance(result, Response) and result.header is not None:
        return f", and is at revision {result.header.revision}"
    if isinstance(result, Event):
        return f"; the key's modified index is {result.node.modified_index}"
    return ""
