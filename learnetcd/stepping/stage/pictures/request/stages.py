"""The stages that a request has passed, each with the form that the request had there.

    append    S2 appends entry 2 of term 1: x=1
    fsync     S2 writes entry 2 to its WAL as record 4: 48 bytes, synced
    commit    S2 commits entry 2, counting S1 and S2 (2 needed)
    apply     S2 applies x=1, and is at revision 2
    respond   S2 responds: OK

They are the tiles of Inside. Finding the step of each takes a replay, so that is
done only when a page or the walk through the boxes asks for it.
"""

from dataclasses import dataclass, replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest
from learnetcd.etcd.raft.entry import Entry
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
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views.member import RecordView
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import synced_index
from learnetcd.stepping.stage.captions.requests import describe_request, describe_response
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.pictures.request.path import gives_read_index, uses_read_index
from learnetcd.view_model.inside import HTTP, RAFT, SNAPSHOT, STORE, WAL, stage_id
from learnetcd.view_model.model.board import Board

MAX_STEPS = 2000
"""How far a request is followed. It times out well before that."""

V2_HANDLER = "learnetcd.etcd.api_v2.api:Api.handle"
V2_KEYS_HANDLER = "learnetcd.etcd.api_v2.keys:parse_request"
V3_HANDLER = "learnetcd.etcd.server.v3.handlers:V3Api._execute"
V3_READ_HANDLER = "learnetcd.etcd.server.v3.handlers:V3Api._execute_read"
SERVE_READS = "learnetcd.etcd.member.clients:serve_linearizable_reads"
V2_READ = "learnetcd.etcd.member.clients:read"
V3_READ = "learnetcd.etcd.member.api_v3.v3_reads:read_from"


@dataclass(frozen=True, slots=True)
class TracedStage:
    """What one part of one member did with a request, or in a recovery."""

    name: str
    part: str
    text: str
    member: int
    step: int
    source: TraceEvent | str
    """The event that reported it, or else the symbol of the function that did it."""
    tile: str
    done_in: int
    """The step that completed it; 0 for a record or a snapshot that is not yet on disk."""
    read_index: membership.ReadIndexGiven | None = None
    """For a linearizable read, once the leader has confirmed it."""
    indexes: range = range(0)
    """In a recovery, the entries that it has moved."""


def stages_of(session: Session, board: Board) -> list[TracedStage]:
    """The pictured request's stages in the order of their completion, up to the current step."""
    with session.lock:
        timeline = session.history.timeline
        record = timeline.world.clients.get(board.request)
        if record is None or record.is_connection_refused:
            return []
        tracker = _Tracker(record)
        last = min(timeline.step, record.asked_in + MAX_STEPS)
        for world, member, event in timeline.trace(record.asked_in, last):
            if world.alive(member):
                tracker.observe(world, member, event)
        tracker.check_records(timeline.world)
        stages = [_receipt(session, record), *tracker.stages.values()]
    return sorted(stages, key=lambda stage: stage.done_in or last + 1)


def _receipt(session: Session, record: ClientRecord) -> TracedStage:
    """The first stage, with the method and the path of the HTTP request."""
    request = describe_request(record, session.history.timeline.world)
    text = f"{member_name(record.member)} receives {request}"
    for client in session.view().clients:
        if client.id == record.request_id and (pieces := client.exchange().asked):
            # HTTP/2 has a header in place of the request line, and a gRPC call is always a POST.
            piece = next(
                (piece for piece in pieces if piece.data.startswith(b":path: ")), pieces[0]
            )
            line = piece.data.decode(errors="replace").strip().replace(":path: ", "POST ")
            text += f" as {line}"
    step, tile = record.asked_in, stage_id(HTTP, "receive")
    return TracedStage("receive", HTTP, text, record.member, step, _handler_of(record), tile, step)


def _handler_of(record: ClientRecord) -> str:
    match record.request:
        case V3Request() if request_kind(record.request) in ("read", "local-read"):
            return V3_READ_HANDLER
        case V3Request():
            return V3_HANDLER
        case KeyRequest():
            return V2_KEYS_HANDLER
        case _:
            return V2_HANDLER


class _Tracker:
    """Picks the events that concern one request."""

    def __init__(self, record: ClientRecord) -> None:
        self.stages: dict[str, TracedStage] = {}
        self._record = record
        self._name = member_name(record.member)
        self._entry: Entry | None = None
        self._read_index: membership.ReadIndexGiven | None = None
        self._records: dict[int, str] = {}
        """The members in whose WALs the entry has been seen, and their tiles."""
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
        elif isinstance(event, storage.SnapshotSaved):  # by now, the log may lack the entry
            self._finish_snapshot(event.index)
        elif self._entry is not None:
            self._follow_entry(world, event, self._entry)
        elif stage_id(HTTP, "respond") in self.stages:
            return
        elif uses_read_index(record):
            self._follow_read(world, event)
        else:
            self._follow_proposal(world, event)

    def check_records(self, world: World) -> None:
        """Correct a WAL's stage if the entry's record has since been lost, as in a crash."""
        entry = self._entry
        for member, tile in self._records.items():
            if entry and not _find_record(world, member, entry):
                wrote = f"{member_name(member)} wrote entry {entry.index} to its WAL"
                text = f"{wrote}, but that record is gone"
                self.stages[tile] = replace(self.stages[tile], text=text)

    def _add(
        self, name: str, part: str, text: str, source: TraceEvent | str, row: str = ""
    ) -> None:
        """The first time counts: a restarted member applies its entries again."""
        tile = stage_id(row or self._row(part), name)
        done_in = 0 if part in (WAL, SNAPSHOT) else self._step
        stage = TracedStage(
            name, part, text, self._member, self._step, source, tile, done_in, self._read_index
        )
        self.stages.setdefault(tile, stage)

    def _row(self, part: str) -> str:
        return part if self._member == self._record.member else member_name(self._member)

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
            self._add("save", SNAPSHOT, text, event)
        is_own = self._member == self._record.member
        match event:
            case storage.LogWritten() if event.first <= index <= event.last:
                text = _describe_record(world, self._member, entry)
                self._add("fsync", WAL, f"{text}, not synced", event)
                if _find_record(world, self._member, entry):
                    self._records[self._member] = stage_id(self._row(WAL), "fsync")
            case storage.LogSynced() if index <= synced_index(world, self._member):
                written = self.stages.get(stage_id(self._row(WAL), "fsync"))
                if written and not written.done_in:
                    text = f"{_describe_record(world, self._member, entry)}, synced"
                    self.stages[written.tile] = replace(written, text=text, done_in=self._step)
            case replication.CommitLearned() if is_own and event.first <= index <= event.last:
                text = f"{self._name} learns that entry {index} is committed"
                self._add("commit", RAFT, text, event)
            case storage.EntryApplied() if is_own and event.index == index:
                text = f"{self._name} applies {entry_label(entry)}{_describe_result(event.result)}"
                self._add("apply", STORE, text, event)

    def _finish_snapshot(self, index: int) -> None:
        taken = self.stages.get(stage_id(self._row(SNAPSHOT), "save"))
        if taken and not taken.done_in and self._entry and index >= self._entry.index:
            self.stages[taken.tile] = replace(taken, done_in=self._step)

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
            case membership.ReadIndexGiven() if gives_read_index(world, event, record):
                self._read_index = event
                name = "catch up" if is_own else "confirm"
                for peer in event.verdict.facts.answered if is_own else ():
                    if peer != self._member:
                        text = f"{member_name(peer)} confirms that {self._name} still leads"
                        self._add("confirm", RAFT, text, event, row=member_name(peer))
                self._add(name, RAFT, _describe_read_index(self._member, event), event)

    def _add_response(self, world: World, event: clients.RequestAnswered) -> None:
        record = self._record
        is_read = isinstance(event, clients.LocalReadAnswered) or uses_read_index(record)
        if is_read and self._entry is None:
            if self._read_index:  # a follower has no event for this
                index = self._read_index.read_index
                text = f"{self._name} has applied entry {index}, the read index"
                self._add("catch up", RAFT, text, SERVE_READS)
            applied = world.member(record.member).applied_index
            text = f"{self._name} reads its store, as of entry {applied}; the WAL is not involved"
            is_v3 = isinstance(record.request, V3Request)
            self._add("read", STORE, text, V3_READ if is_v3 else V2_READ)
        self._add("respond", HTTP, f"{self._name} responds: {describe_response(record)}", event)


def _describe_read_index(leader: int, event: membership.ReadIndexGiven) -> str:
    facts = event.verdict.facts
    proof = "its lease" if facts.lease else join_member_names(facts.answered)
    name = member_name(leader)
    return f"{name} still leads, according to {proof}; the read waits for entry {event.read_index}"


def _describe_commit(leader: int, index: int, event: replication.EntryCommitted) -> str:
    facts = event.verdict.facts
    what = f"entry {index}" if event.last == index else f"entries {index} to {event.last}"
    copies = join_member_names(facts.copies)
    return f"{member_name(leader)} commits {what}, counting {copies} ({facts.needed} needed)"


def _describe_record(world: World, member: int, entry: Entry) -> str:
    text = f"{member_name(member)} writes entry {entry.index} to its WAL"
    if view := _find_record(world, member, entry):
        return f"{text} as record {view.number}: {len(view.data)} bytes"
    return text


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
