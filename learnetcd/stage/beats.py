"""Building a beat from a span of steps: its frames, and the flights of its messages (see `model`).

Messages fly in *waves* of equal duration. A request is in one wave and its reply in the next, so
the animation shows what caused what, whatever the real delays were.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from learnetcd.core.raft.messages import AppendEntries, AppendEntriesReply
from learnetcd.core.raft.roles import Leader
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.decisions import Campaign, Drop, Submit
from learnetcd.simulator.world import World
from learnetcd.stage.captions import BeatText
from learnetcd.stage.frames import (
    client_from_record,
    client_records,
    frame_from_world,
    latest_clients,
    mark_if_stale,
    message_from_packet,
    message_id,
)
from learnetcd.stage.labels import clip, short_text
from learnetcd.stage.memory import Memory
from learnetcd.stage.model import CLIENT, Beat, Client, Fate, Flight, Frame, Message
from learnetcd.stage.spans import Span
from learnetcd.stage.steps import Step

LOST_AT = 0.5
"""Where on its link a lost message disappears, unless it is already past that point."""

ROUTINE = ("heartbeat", "heartbeat-reply")

MAX_WAVES = 3
"""How many hops an abridged beat shows before its final one."""


@fast_dataclass(slots=True)
class _UntimedFlight:
    """A flight before its times are known. Wave n+1 leaves when wave n has arrived."""

    message: Message
    wave: int
    start: float = 0.0
    end: float = 0.0
    """Positions on its link: 0 is the sender, and 1 the receiver."""
    fate: Fate = "travels"

    def timed(self, waves: int) -> Flight:
        """Return the flight with its times, in a beat that has this many waves."""
        departs = self.wave / waves
        arrives = (self.wave + 1) / waves
        return Flight(self.message, departs, arrives, self.start, self.end, self.fate)


def build_beat(span: Span, text: BeatText, memory: Memory, memory_after: Memory) -> Beat:
    """The beat of a span, with what is remembered before and after it."""
    since = span.before.step
    frame = _with_routine_acks(frame_from_world(span.before), span.before)
    before = memory.annotate_frame(frame, since)
    after = memory_after.annotate_frame(_frame_after(span, before), since)
    ready = _frame_at_cause(span, before)
    return replace(
        build_still_beat(after, text),
        first=span.steps[0].number,
        waited_ms=ready.now_ms - before.now_ms,
        before=before,
        ready=ready,
        flights=_build_flights(span, before, after),
    )


def abridge_flights(flights: Sequence[Flight]) -> tuple[Flight, ...]:
    """Shorten a long exchange to its first hops, the responses and what stays in flight."""

    def is_outcome(flight: Flight) -> bool:
        return flight.fate == "travels" or flight.message.receiver == CLIENT

    def is_routine(flight: Flight) -> bool:
        return flight.message.kind in ROUTINE and not flight.start and not is_outcome(flight)

    kept = [flight for flight in flights if not is_routine(flight)]
    if all(is_outcome(flight) or flight.start for flight in kept):
        kept = list(flights)  # without the heartbeats, there would be no exchange to show
    departures = sorted({flight.departs for flight in kept})
    waves = min(len(departures), MAX_WAVES + 1)
    numbered = [(min(departures.index(flight.departs), MAX_WAVES), flight) for flight in kept]
    return tuple(
        replace(flight, departs=wave / waves, arrives=(wave + 1) / waves)
        for wave, flight in numbered
        if wave < MAX_WAVES or is_outcome(flight)
    )


def build_still_beat(frame: Frame, text: BeatText) -> Beat:
    """A beat in which nothing moves."""
    return Beat(
        first=frame.step + 1,
        last=frame.step,
        kind=text.kind,
        caption=text.caption,
        why=text.why,
        citation=text.citation,
        label=text.label,
        focus=text.focus,
        waited_ms=0,
        before=frame,
        ready=frame,
        after=frame,
        flights=(),
        subjects=text.subjects,
        topic=text.topic,
    )


def name_clients(beat: Beat, names: Mapping[int, str]) -> Beat:
    """Give each client the name that it has in every picture. The keys are request IDs."""

    def named(frame: Frame) -> Frame:
        clients = (
            replace(client, name=names.get(client.id, client.name)) for client in frame.clients
        )
        return replace(frame, clients=tuple(clients))

    return map_frames(beat, named)


def map_frames(beat: Beat, change: Callable[[Frame], Frame]) -> Beat:
    """Make the same change to all three frames of a beat."""
    return replace(
        beat, before=change(beat.before), ready=change(beat.ready), after=change(beat.after)
    )


def _frame_after(span: Span, before: Frame) -> Frame:
    """The frame after a span. It still shows where logs were repaired, and any response."""
    frame = frame_from_world(span.after, diverged_at=before.diverges_at)
    if answered := [client_from_record(record) for _, record in _responses(span)]:
        others = [client for client in frame.clients if client.id != answered[-1].id]
        latest = mark_if_stale(answered[-1], span.after)
        frame = replace(frame, clients=latest_clients([*others, latest]))
    return _with_routine_acks(frame, span.after)


def _with_routine_acks(frame: Frame, world: World) -> Frame:
    """Draw an acknowledgment that tells its leader nothing new as the reply to a heartbeat."""
    routine = set()
    for packet in world.packets():
        reply = packet.message
        if not isinstance(reply, AppendEntriesReply) or not world.alive(reply.receiver):
            continue
        raft = world.member(reply.receiver).raft
        if reply.rejected or reply.term != raft.term or not isinstance(raft.role, Leader):
            continue
        progress = raft.role.progress.get(reply.sender)
        if progress and reply.index <= progress.match_index and not packet.copy:
            routine.add(message_id(*packet.key))
    messages = []
    for message in frame.messages:
        if message.id in routine:
            messages.append(_as_heartbeat_reply(message))
        else:
            messages.append(message)
    return replace(frame, messages=tuple(messages))


def _as_heartbeat_reply(message: Message) -> Message:
    return replace(message, kind="heartbeat-reply", label="")


def _frame_at_cause(span: Span, before: Frame) -> Frame:
    """The frame before a span, with the timers as they are when its cause happens."""
    if span.causes:
        cause = span.causes[0]
    else:  # in an idle span, the last heartbeat stands in for the cause
        heartbeats = [step for step in span.steps if step.sent]
        cause = heartbeats[-1] if heartbeats else span.steps[-1]
    world = span.before.fork()
    for step in span.steps[: cause.number - span.steps[0].number]:
        world.decide(step.decision)
    at_cause = frame_from_world(world, cause.at_ms - world.now)
    timers = {member.id: member for member in (*before.members, *at_cause.members)}
    forced = {step.decision.member for step in span.causes if isinstance(step.decision, Campaign)}
    members = []
    for member in before.members:
        if member.id in forced:
            members.append(replace(member, timer=0.0, timer_ms=0))
        else:
            later = timers[member.id]
            members.append(replace(member, timer=later.timer, timer_ms=later.timer_ms))
    return replace(before, now_ms=cause.at_ms, members=tuple(members))


def _responses(span: Span) -> list[tuple[int, ClientRecord]]:
    """The clients that received something during a span, each with the step in which it did."""
    responses = []
    for record in client_records(span.after):
        earlier = span.before.clients.get(record.request_id)
        old_response = "" if earlier is None else client_from_record(earlier).response
        response = client_from_record(record).response
        if response and response != old_response:
            step = record.answered_in if not record.notices else span.steps[-1].number
            responses.append((max(step, span.steps[0].number), record))
    return responses


def _build_flights(span: Span, before: Frame, after: Frame) -> tuple[Flight, ...]:
    planner = _FlightPlanner(span, before)
    responses = _responses(span)
    for step in span.steps:
        if isinstance(step.decision, Submit):
            planner.add_request(span.after.clients[step.decision.request_id])
        planner.add_arrival(step)
        planner.add_departures(step)
        for number, record in responses:
            if number == step.number:
                planner.add_response(record)
    return planner.finish(after)


class _FlightPlanner:
    """Assigns the messages of a span to waves, so that a reply leaves after its request arrives."""

    def __init__(self, span: Span, before: Frame) -> None:
        self._is_idle = not span.causes
        self._hidden = _earlier_heartbeats(span)
        self._legs = {
            message.id: _UntimedFlight(message, 0, message.position, message.position)
            for message in before.messages
        }
        self._next_wave: dict[int, int] = {}  # by member: the wave of whatever it sends next

    def add_request(self, record: ClientRecord) -> None:
        request = client_message(client_from_record(record), "request")
        self._legs[request.id] = _UntimedFlight(request, wave=0, end=1.0, fate="arrives")
        self._next_wave[request.receiver] = 1

    def add_arrival(self, step: Step) -> None:
        if step.packet is None:
            return
        leg = self._legs.get(message_id(*step.packet.key))
        if leg is None:
            return
        if isinstance(step.decision, Drop):
            leg.fate = "lost"
            leg.end = max(LOST_AT, leg.start)
            return
        leg.fate = "arrives"
        leg.end = 1.0
        if step.cause or self._is_idle:
            self._next_wave[step.packet.receiver] = leg.wave + 1

    def add_departures(self, step: Step) -> None:
        for packet in step.sent:
            if message_id(*packet.key) in self._hidden:
                continue
            message = message_from_packet(packet, step.at_ms)
            if message.kind == "ack" and _delivers_no_entries(step):
                message = _as_heartbeat_reply(message)
            wave = self._next_wave.get(packet.sender, 0)
            if self._is_idle and message.kind == "heartbeat":
                wave = 0
            self._legs[message.id] = _UntimedFlight(message, wave)

    def add_response(self, record: ClientRecord) -> None:
        response = client_message(client_from_record(record), "response")
        wave = self._next_wave.get(record.member, 0)
        if record.outcome == "unknown":
            self._legs[response.id] = _UntimedFlight(response, wave, end=LOST_AT, fate="lost")
        else:
            self._legs[response.id] = _UntimedFlight(response, wave, end=1.0, fate="arrives")

    def finish(self, after: Frame) -> tuple[Flight, ...]:
        """End the unfinished flights where `after` shows them, and give each wave equal time."""
        for message in after.messages:
            leg = self._legs.setdefault(message.id, _UntimedFlight(message, wave=0))
            leg.message = message
            leg.end = message.position
        resting = {message.id for message in after.messages}
        legs = self._legs.values()
        visible = [leg for leg in legs if leg.fate != "travels" or leg.message.id in resting]
        waves = 1 + max((leg.wave for leg in visible), default=0)
        return tuple(leg.timed(waves) for leg in visible)


def _delivers_no_entries(step: Step) -> bool:
    """Whether a step delivers an empty append, which is drawn as a heartbeat, like its reply."""
    message = step.packet.message if step.packet else None
    return isinstance(message, AppendEntries) and not message.entries


def _earlier_heartbeats(span: Span) -> set[str]:
    """The ids of all heartbeats but the last on each link: a long wait shows only one round."""
    sent = [message_from_packet(packet, now=0) for step in span.steps for packet in step.sent]
    routine = [message for message in sent if message.kind in ROUTINE]
    last = {(message.sender, message.receiver): message.id for message in routine}
    return {message.id for message in routine} - set(last.values())


def client_message(client: Client, kind: str) -> Message:
    """A client's "request", or the "response" to it."""
    name = f"{kind}-{client.id}"
    if kind == "request":
        label = clip(short_text(client.request))
        return Message(name, "request", CLIENT, client.member, label, client.request)
    return Message(name, "response", client.member, CLIENT, clip(client.response), client.response)
