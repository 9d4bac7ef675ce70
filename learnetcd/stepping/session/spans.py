"""Spans: a range of steps, with both ends of each message and the roles of each member.

    steps 1 to 9      S2: follower, from step 1 candidate in term 1, from step 8 leader
                      RequestVote S2→S1: sent in step 2, delivered in step 4
                      vote granted S1→S2: sent in step 6, delivered in step 8

The view of a single step shows that a message is in flight, but not when it was sent or when it
will arrive. This module finds both by replaying the steps on a copy of the world, which leaves the
session unchanged.
"""

from dataclasses import replace
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import (
    KeyRequest,
    MemberResponse,
    Outcome,
    Request,
    V3MemberResponse,
    WatchRequest,
)
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    Message,
    RequestVoteReply,
)
from learnetcd.etcd.raft.messages import RequestPreVoteReply as PreVoteReply
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.wire.rpcpb import values
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.labels.requests import request_label, stored_pair_label
from learnetcd.stepping.labels.responses import range_response_label
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.build_views.step_narration import FAULTS
from learnetcd.stepping.session.views import (
    MarkerView,
    MessageView,
    SpanView,
    StepView,
    StretchView,
)
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Cut, Decision, Deliver
from learnetcd.stepping.simulator.formatting import (
    client_line,
    is_single_key_read,
    key_text,
    message_name,
    message_text,
    outcome_text,
)
from learnetcd.stepping.simulator.network import Packet, PacketKey
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.util.partitions import describe_cut
from learnetcd.view_model.labels import (
    Label,
    abbreviation,
    join_labels,
    key_label,
    option,
    pair_label,
)
from learnetcd.view_model.labels.label import pack_label

MAX_CLIENTS_PER_STEP = 16
"""The maximum number of clients that one step can involve."""

WHOLE_CLUSTER = 0
"""The `member` of a marker that concerns no single member."""


def span(
    timeline: Timeline, narrator: TimelineNarrator, title: str, first: int, last: int
) -> SpanView:
    """Build a single view of steps `first` through `last` of the current branch."""
    if not timeline.length:
        raise UserError("There is nothing to draw yet. Take a step first.")
    if not 1 <= first <= last <= timeline.length:
        raise UserError(
            f"Steps {first} to {last} are out of range: {timeline.branch} has steps 1 to "
            f"{timeline.length}."
        )
    world = timeline.world_at(first - 1)
    began_ms = world.now
    builder = SpanBuilder(world)
    for step in range(first, last + 1):
        builder.replay_step(timeline.decision(step))
    return SpanView(
        title=title,
        members=tuple(sorted({*world.member_ids, *builder.others})),
        began_ms=began_ms,
        steps=tuple(builder.steps),
        stretches=tuple(builder.stretches),
        messages=tuple(builder.messages.values()),
        signs=tuple(builder.markers),
        sentences=narrator.narration(first, last),
    )


class MemberProgress(NamedTuple):
    """The member state that is compared before and after a step."""

    role: str
    term: int
    commit_index: int


class SpanBuilder:
    """Replays steps and records what begins and ends in each one."""

    def __init__(self, world: World) -> None:
        """Start from `world`, which is modified as the steps are replayed."""
        self.world = world
        self.steps: list[StepView] = []
        self.stretches: list[StretchView] = []
        self.markers: list[MarkerView] = []
        self.messages: dict[PacketKey, MessageView] = {}
        self.others: set[int] = set()
        """All senders and receivers; a real member's recording may not list them as members."""
        self._in_flight: set[PacketKey] = set()
        self._progress: dict[int, MemberProgress] = {}
        self._record_members()
        for packet in sorted(world.network.packets.values(), key=lambda packet: packet.order):
            self._begin_message(packet)

    def replay_step(self, decision: Decision) -> None:
        """Execute a decision, and record its messages, role changes, responses and violations."""
        world = self.world
        arriving = self._delivered_message(decision)
        pending = set(world.clients.pending)
        violation_count = len(world_queries.violations(world))
        notice_counts = {
            number: len(world.clients[number].notices) for number in world.clients.watching
        }
        world.decide(decision)
        member = world_queries.member_of(decision)
        self.steps.append(StepView(world.step, world.now, member, world.cause))
        self._end_messages(arriving)
        for packet in world.network.packets.values():
            if packet.sent_in == world.step:
                self._begin_message(packet)
        self._record_fault(decision, member)
        self._record_members()
        self._record_clients(pending, notice_counts)
        for violation in world_queries.violations(world)[violation_count:]:
            self._add_marker(WHOLE_CLUSTER, "violation", f"VIOLATED: {violation.title}")

    # -- messages -------------------------------------------------------------------------------

    def _delivered_message(self, decision: Decision) -> PacketKey | None:
        """Return the message that this decision delivers, or None if it is lost on arrival."""
        if not isinstance(decision, Deliver):
            return None
        packet = self.world.packet(decision.key)
        is_lost = self.world.network.blocked(packet) or not self.world.alive(packet.receiver)
        return None if is_lost else packet.key

    def _begin_message(self, packet: Packet) -> None:
        if packet.key in self._in_flight:
            return
        self._in_flight.add(packet.key)
        self.others |= set(packet.link)
        label = message_label(packet.message)
        self.messages[packet.key] = MessageView(
            link=packet.link,
            number=packet.number,
            copy_number=packet.copy,
            label=str(label),
            packed_label=pack_label(label),
            text=message_text(packet.message),
            sent_step=packet.sent_in,
            sent_ms=packet.sent_at,
            ended_step=0,
            ended_ms=0,
            fate="on its way",
        )

    def _end_messages(self, arriving: PacketKey | None) -> None:
        world = self.world
        for key in sorted(self._in_flight - world.network.packets.keys()):
            self._in_flight.discard(key)
            fate = "delivered" if key == arriving else "lost"
            ended = replace(
                self.messages[key], ended_step=world.step, ended_ms=world.now, fate=fate
            )
            self.messages[key] = ended

    # -- members, clients, faults ---------------------------------------------------------------

    def _add_marker(self, member: int, kind: str, text: str) -> None:
        self.markers.append(MarkerView(self.world.step, member, kind, str(text), pack_label(text)))

    def _record_members(self) -> None:
        """Record the members whose role, term or commit index changed."""
        for member in self.world.member_ids:
            before = self._progress.get(member)
            now = self._progress_of(member)
            self._progress[member] = now
            if before is None or before.role != now.role or before.term != now.term:
                stretch = StretchView(member, self.world.step, now.role, now.term)
                self.stretches.append(stretch)
                if before is not None and now.role not in {"down", "paused"}:
                    initial = now.role[0].upper()
                    self._add_marker(member, "role", f"{initial} t{now.term}")
            if before is not None and now.commit_index > before.commit_index:
                self._add_marker(member, "commit", f"commit {now.commit_index}")

    def _progress_of(self, member: int) -> MemberProgress:
        world = self.world
        role = "paused" if world.paused(member) else world_queries.role_name(world, member)
        return MemberProgress(
            role, world_queries.term(world, member), world_queries.commit_index(world, member)
        )

    def _record_fault(self, decision: Decision, member: int) -> None:
        if isinstance(decision, Cut):
            partition = describe_cut(decision.links, self.world.member_ids)
            self._add_marker(WHOLE_CLUSTER, "fault", f"cut {partition}")
        elif isinstance(decision, FAULTS):
            words = decision.text().split()
            label = words[0] if member else " ".join(words)
            self._add_marker(member, "fault", label)

    def _record_clients(self, pending: set[int], notice_counts: dict[int, int]) -> None:
        """Record this step's requests, responses and watch events.

        `notice_counts` holds the number of events that each watcher had received before the step.
        """
        clients = self.world.clients
        step = self.world.step
        for record in clients.latest(MAX_CLIENTS_PER_STEP):
            if record.asked_in == step:
                self._record_request(record)
                notice_counts[record.request_id] = 0
        for number in sorted(pending - set(clients.pending)):
            record = clients[number]
            self._add_marker(record.member, "client", label_of_response(record))
        for number, count in sorted(notice_counts.items()):
            for notice in clients[number].notices[count:]:
                for label in labels_of_notice(notice):
                    self._add_marker(clients[number].member, "client", Label(f"c{number} ", label))

    def _record_request(self, record: ClientRecord) -> None:
        """Record a new request, and its response if that was immediate."""
        label = Label(f"c{record.request_id} ", label_of_request(record.request))
        self._add_marker(record.member, "client", label)
        has_response = record.answer is not None and record.answer.outcome is not Outcome.WAITING
        if has_response and is_about_a_key(record.request):
            self._add_marker(record.member, "client", label_of_response(record))


def message_label(message: Message) -> str:
    """Return a label of one or two words for a message."""
    kind = message_name(message)
    match message:
        case AppendEntries(entries=entries) if entries:
            commands = join_labels(map(entry_label, entries), " ")
            return Label(abbreviation(f"{kind} ", ""), "[", commands, "]")
        case RequestVoteReply(granted=granted):
            return "vote granted" if granted else "vote rejected"
        case PreVoteReply(granted=granted):
            return "pre-vote granted" if granted else "pre-vote rejected"
        case AppendEntriesReply(rejected=rejected):
            return f"no match at {message.index}" if rejected else f"match {message.index}"
        case _:
            return kind


def label_of_request(request: Request) -> str:
    """Return a label for a request; a watch starting at index 7 is `watch x ≥7`."""
    match request:
        case WatchRequest(key=key, since_index=index):
            return Label("watch ", key_label(key_text(key)), f" ≥{index}" if index else "")
        case V3Request(message=RangeRequest(serializable=True)):
            return Label(request_label(request), option("serializable"))
        case _:
            return request_label(request)


def is_about_a_key(request: Request) -> bool:
    """Whether a request is about one key, so that its response is short enough for a label."""
    return isinstance(request, KeyRequest | WatchRequest) or is_single_key_read(request)


def label_of_response(record: ClientRecord) -> str:
    """Return a request's outcome, including the value for a read: `c2 done x=1`."""
    outcome = f"c{record.request_id} {outcome_text(record.outcome)}"
    if not is_about_a_key(record.request):
        return outcome
    if pair := _pair_read(record):
        return Label(f"{outcome} ", pair)
    return client_line(record)


def _pair_read(record: ClientRecord) -> Label | None:
    """Return the key and the value that a read has found, if it has."""
    match record.answer:
        case V3MemberResponse(response=RangeResponse() as response):
            return range_response_label(response)
        case MemberResponse(event=Event(action="get", node=node)) if not node.is_dir:
            return pair_label(key_text(node.key), node.value or "")
        case _:
            return None


def labels_of_notice(notice: Event | WatchResponse) -> list[str]:
    """Return labels for a watch notification: `event x=1`, or `event -x` for a deleted key."""
    if isinstance(notice, WatchResponse):
        if notice.canceled:
            return ["too late"]
        return [Label("event ", _v3_change(event)) for event in notice.events]
    key = key_text(notice.node.key)
    if notice.is_removal:
        return [Label("event -", key_label(key))]
    if notice.node.is_dir:
        return [Label("event ", key_label(f"{key}/"))]
    return [Label("event ", pair_label(key, notice.node.value or ""))]


def _v3_change(event: values.Event) -> Label:
    pair = event.kv or values.KeyValue()
    if event.type == values.EventType.DELETE:
        return Label("delete ", key_label(pair.key))
    return stored_pair_label(pair.key, pair.value)
