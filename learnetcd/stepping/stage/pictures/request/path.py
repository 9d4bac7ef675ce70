"""The path of one request through a member, for Inside.

A path is an immutable list of stages, from which its tiles, arrows and caption follow.
`request_trace` finds the stages, with the help of the queries at the end of this module.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, ReadKind
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    ForwardReadReply,
    Message,
)
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.etcd.tracing.membership import ReadIndexGiven
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id, is_read
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import RECENT_RECORDS
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.reasons import disks
from learnetcd.view_model.inside import MAX_PEERS, RAFT, stage_id
from learnetcd.view_model.model.board import (
    BoardArrow,
    StepVerb,
    Text,
    Tile,
    TileStyle,
    Tone,
)
from learnetcd.view_model.model.reason import Reason

MISSING, WRITTEN, SYNCED, COMMITTED, APPLIED = range(5)
"""How far an entry has come on one member."""


class PathStage(NamedTuple):
    """A box that the request has reached, such as `fsync`, or a sentence about its state."""

    tile: Tile | None = None
    sources: Sequence[str] = ()
    """The IDs of the parts from which arrows lead to the tile."""
    is_branch: bool = False
    """Whether it happens beside the request's own way, as each fsync does."""
    caption: str = ""
    reason: Reason | None = None
    """The reason for the caption, unless it is the reason for the request's state."""
    message: BoardArrow | None = None
    """One that a box has sent, and that is still in flight to a member's row."""


@dataclass(frozen=True, slots=True)
class RequestPath:
    """One request at one member, as far as it has come."""

    context: BeatContext
    id: int
    record: ClientRecord | None
    leader: int
    """The leader that has handled the request."""
    entry: Entry | None = None
    """The request's entry, if a leader has appended one."""
    stages: tuple[PathStage, ...] = ()
    notes: tuple[tuple[str, Text], ...] = ()
    """Each with its row."""

    @property
    def world(self) -> World:
        """The world at the end of the beat."""
        return self.context.world

    @property
    def name(self) -> str:
        """The member's name."""
        return member_name(self.id)

    @property
    def peers(self) -> list[int]:
        """The other members that are shown, the leader first."""
        others = [member for member in self.world.member_ids if member != self.id]

        def rank(member: int) -> tuple[bool, bool]:
            leads = world_queries.role_name(self.world, member) == "leader"
            return not leads, member != self.leader

        return sorted(others, key=rank)[:MAX_PEERS]

    @property
    def tiles(self) -> list[Tile]:
        """The boxes, in the order in which they were reached."""
        return [stage.tile for stage in self.stages if stage.tile]

    @property
    def arrows(self) -> list[BoardArrow]:
        """The arrows that lead to the boxes, and the messages in flight."""
        arrows = []
        for stage in self.stages:
            if tile := stage.tile:
                arrows += [BoardArrow(f"{id_} to {tile.id}", id_, tile.id) for id_ in stage.sources]
            if stage.message:
                arrows.append(stage.message)
        return arrows

    @property
    def head(self) -> str:
        """The ID of the box from which the request goes on."""
        return [stage.tile.id for stage in self.stages if stage.tile and not stage.is_branch][-1]

    @property
    def report(self) -> PathStage:
        """The last stage with a caption."""
        return next((stage for stage in reversed(self.stages) if stage.caption), PathStage())

    def with_stage(self, stage: PathStage) -> RequestPath:
        """The path with one more stage."""
        return replace(self, stages=(*self.stages, stage))

    def then(
        self,
        row: str,
        verb: StepVerb,
        *,
        after: Sequence[str] | None = None,
        is_done: bool = True,
        is_branch: bool = False,
        term: int = 0,
    ) -> RequestPath:
        """The path with one more box, after the head by default. An earlier `term` is named."""
        tone: Tone = "good" if verb in ("commit", "apply", "save") else "active"
        style: TileStyle = "filled" if is_done else "outline"
        column = self._column(verb)
        text = f"{verb} (term {term})" if term else verb
        tile = Tile(stage_id(row, verb), row, column, column, text, tone, style, verb=verb)
        sources = (self.head,) if after is None else tuple(after)
        return self.with_stage(PathStage(tile, sources, is_branch))

    def _column(self, verb: StepVerb) -> int:
        """The column of a new box. Boxes that happen in parallel share one."""
        tiles = [tile for tile in self.tiles if tile.verb != "ack"]
        if not tiles:
            return 0
        last = tiles[-1]
        is_parallel = verb in ("fsync", "confirm") and last.verb == verb
        return last.first if is_parallel or verb == "save" else last.first + 1

    def sending(self, member: int) -> RequestPath:
        """The path with a message from its head that has not yet reached a member."""
        row = RAFT if member == self.id else member_name(member)
        arrow = BoardArrow(f"{self.head} to {row}", self.head, row)
        return self.with_stage(PathStage(message=arrow))

    def without_boxes(self) -> RequestPath:
        """Only what is said about the request."""
        said = (stage for stage in self.stages if stage.caption)
        return replace(self, stages=tuple(said))

    def saying(self, caption: str, reason: Reason | None = None) -> RequestPath:
        """The path with a new caption."""
        return self.with_stage(PathStage(caption=caption, reason=reason))

    def noting(self, note: Text, *rows: str) -> RequestPath:
        """The path with a note on each of some rows."""
        return replace(self, notes=(*self.notes, *((row, note) for row in rows)))


def gives_read_index(world: World, event: TraceEvent, record: ClientRecord) -> bool:
    """Whether an event confirms this read, and not only an earlier one. `world` is after it."""
    if not isinstance(event, ReadIndexGiven) or world.step < record.asked_in:
        return False
    for packet in world.packets():
        message = packet.message
        if isinstance(message, ForwardReadReply) and message.context == record.request_id:
            return True
    member = world.machine(record.member).member
    return member is not None and record.request_id not in member.asked_reads


def acknowledging_members(world: World, entry: Entry) -> list[int]:
    """The members whose acknowledgment of an entry is on its way to a leader."""
    senders = set()
    for packet in world.packets():
        reply = packet.message
        if not isinstance(reply, AppendEntriesReply) or reply.rejected:
            continue
        if reply.index >= entry.index and world_queries.will_arrive(world, packet):
            senders.add(packet.sender)
    return sorted(member for member in senders if entry_state(world, member, entry) >= WRITTEN)


def receivers_of(world: World, sender: int, is_wanted: Callable[[Message], bool]) -> set[int]:
    """The members to which a kind of message is in flight, and not blocked."""
    sent = (packet for packet in world.packets() if packet.sender == sender)
    packets = (packet for packet in sent if not world.network.blocked(packet))
    return {packet.receiver for packet in packets if is_wanted(packet.message)}


def count_voters(world: World, leader: int) -> int:
    """A learner's copy never counts."""
    configuration = world.member(leader).raft.configuration
    return len({*configuration.voters, *configuration.outgoing})


def leads_in_term(world: World, member: int, term: int) -> bool:
    """Whether a member is the leader, and in this term."""
    is_leader = world_queries.role_name(world, member) == "leader"
    return is_leader and world.member(member).raft.term == term


def is_stale_read(world: World, record: ClientRecord) -> bool:
    """Whether a read has missed a write that was already acknowledged."""
    return missed_change(world, record) is not None


def uses_read_index(record: ClientRecord) -> bool:
    """Whether a request is a linearizable read that bypasses the log."""
    request = record.request
    if isinstance(request, V3Request):
        return isinstance(request.message, RangeRequest | TxnRequest) and is_read(request)
    return isinstance(request, KeyRequest) and is_read(request) and request.read is ReadKind.INDEX


def entry_state(world: World, member: int, entry: Entry) -> int:
    """How far an entry has come on a member."""
    running = world.machine(member).member
    if running is None:
        stored = world_queries.stored_state(world, member)
        is_compacted = entry.index <= stored.snapshot.index
        return SYNCED if is_compacted or entry in stored.entries[-RECENT_RECORDS:] else MISSING
    log = running.raft.log
    if entry.index >= log.snapshot_index and not log.matches(entry.index, entry.term):
        return MISSING
    if entry.index <= running.applied_index:
        return APPLIED
    if entry.index > world_queries.synced_index(world, member):
        return WRITTEN
    return COMMITTED if entry.index <= log.commit_index else SYNCED


def is_on_disk(world: World, member: int, entry: Entry) -> bool:
    """Whether a member's copy of an entry would survive a crash."""
    if entry_state(world, member, entry) < SYNCED:
        return False
    return not disks.is_lying(world, member) or disks.is_saved(world, member, entry.index)


def find_entry(world: World, record: ClientRecord) -> Entry | None:
    """Find a request's entry in the WALs, which still hold it after it has been overwritten."""
    for member in world.member_ids:
        for _, written in reversed(world.disk(member).last_records(RECENT_RECORDS)):
            if isinstance(written, Entry) and entry_request_id(written) == record.request_id:
                return written
    for packet in world.packets():  # its leader may have crashed before the fsync
        entries = packet.message.entries if isinstance(packet.message, AppendEntries) else ()
        for entry in entries[-RECENT_RECORDS:]:
            if entry_request_id(entry) == record.request_id:
                return entry
    for running in world_queries.running_members(world):  # a slow disk may not have begun to write
        log = running.raft.log
        for index in range(max(log.first_index, log.durable_index + 1), log.last_index + 1):
            if entry_request_id(log.entry(index)) == record.request_id:
                return log.entry(index)
    return None
