"""The world as the stage draws it: a frame, and the flights that lead to it."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.tiny.raft import ELECTION_TICKS
from learnetcd.tiny_stepper.drawing.frames.drawing import (
    MIDWAY,
    Animation,
    arrival,
    departure,
    shared_link,
)
from learnetcd.tiny_stepper.narration.beats.cards import draw_members
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.faults import GATES, Faults
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.state import newest_roster
from learnetcd.tiny_stepper.simulator.world import Packet, World
from learnetcd.view_model import model
from learnetcd.view_model.facts.members import with_outdated_leaders
from learnetcd.view_model.facts.messages import (
    LOST_POSITION,
    MAX_CLIENTS,
    as_heartbeat_reply,
    client_message,
)
from learnetcd.view_model.facts.meters import empty_meter, read_meter
from learnetcd.view_model.facts.network import connected_components
from learnetcd.view_model.focus.key_messages import at_receiver
from learnetcd.view_model.model.badges import is_old_reply

UNANSWERED = ("waiting", "watching")


def draw(
    animation: Animation, world: World, *, winner: str = "", counts_copies: bool = True
) -> model.Frame:
    """The cluster as it is now, without its routine messages.

    The `winner` has just been elected, so it still shows its votes, as does any rival leader.
    """
    members = []
    meters: list[model.Meter] = []
    quorum = _quorum(animation, world)
    won_term = world.states[winner].term if winner else None
    for state, member in zip(world.states.values(), draw_members(animation, world), strict=True):
        if state.voters is not None and (state.role == "candidate" or state.term == won_term):
            saving = _saving_voters(world, state.name, state.term)
            votes = animation.votes(member, state.voters, state.quorum, state.roster)
            meters += (replace(meter, saving=saving) for meter in votes)
        elif state.match_index is not None and counts_copies:
            roster = state.roster if state.roster_changes else ()
            member = animation.with_copies(member, state.match_index, roster)
            if not world.gates(state.name, "fsync"):
                member = _with_own_copy(member)
        members.append(member)
    frame = animation.frame(
        members=with_outdated_leaders(members),
        messages=messages(animation, world),
        meters=meters,
        now_ms=world.now_ms,
        is_at_risk=bool(world.safety.violations),
        is_edited=not world.sources.is_released,
        quorum=quorum,
    )
    links = []
    for link in frame.links:
        a, b = frame.name(link.a), frame.name(link.b)
        a_to_b, b_to_a = (a, b) not in world.faults.cuts, (b, a) not in world.faults.cuts
        links.append(shared_link(link.a, link.b, a_to_b=a_to_b, b_to_a=b_to_a))
    marks = [
        f"{name} stopped: {machine.failure.location or 'see Tasks'}"
        for name, machine in world.machines.items()
        if machine.failure
    ]
    if world.sources.edit:
        marks.append("edited code")
    voters = tuple(IDS[name] for name in newest_roster(world.states))
    first = int(world.sources.is_whole)  # the first snapshot needs no leader
    has_led = frame.last_index > first or any(member.role == "leader" for member in members)
    return replace(
        frame,
        empty_meter=None if has_led else empty_meter(len(voters), quorum),
        voters=(("", voters),) if world.sources.is_whole else (),
        links=tuple(links),
        groups=connected_components([member.id for member in members], links),
        violation=world.safety.violation,
        marks=(*marks, *_fault_marks(world.faults)),
        max_timeout_ms=_max_timeout_ms(animation, world),
    )


def read_meters(step: Step, world: World) -> Iterator[model.Meter]:
    """The confirmations that each leader has counted for its v3 reads and renewals."""
    for own in step.by_member():
        count = own.confirmed or own.new.read_round
        if not (count and count.question and own.new.role == "leader"):
            continue
        answered = [IDS[name] for name in count.answered]
        subject = "renewal" if count.has_renewals and not count.has_reads else "read"
        meter = read_meter(
            IDS[own.name],
            own.name,
            [IDS[name] for name in own.roster],
            answered,
            is_confirmed=bool(own.confirmed),
            subject=subject,
        )
        coming = (IDS[one.message.sender] for one in world.packets if one.answers(count.question))
        yield replace(meter, term=own.new.term, coming=tuple(sorted({*coming} - {*answered})))


def _with_own_copy(leader: model.Member) -> model.Member:
    """A leader that waits for no fsync counts its whole log, even if an edit left it unsynced."""
    assert leader.copies
    matches = dict(leader.copies.match_indexes) | {leader.id: leader.last_index}
    return replace(leader, copies=replace(leader.copies, match_indexes=tuple(matches.items())))


def _quorum(animation: Animation, world: World) -> int:
    """The members run the same code, so any of them can say. With all down, it stays as it was."""
    earlier = animation.beats[-1].after.quorum if animation.beats else 0
    return next((state.quorum for state in world.states.values() if state.is_up), earlier)


def _max_timeout_ms(animation: Animation, world: World) -> int:
    """A copy may draw longer timeouts than ours, and the scale then keeps the longest so far."""
    timeouts = [state.timer[1] for state in world.states.values() if state.timer]
    longest_ms = max(timeouts, default=0) * world.tick_ms
    if animation.beats:
        return max(longest_ms, animation.beats[-1].after.timer_scale_ms)
    shortest = min([ELECTION_TICKS, *timeouts])
    return max(longest_ms, (2 * shortest - 1) * world.tick_ms)


def messages(animation: Animation, world: World) -> tuple[model.Message, ...]:
    """The messages in flight, except for routine ones."""
    return tuple(drawn(animation, packet) for packet in world.packets if not packet.is_routine)


def drawn(animation: Animation, packet: Packet) -> model.Message:
    """A packet at rest on its link."""
    message = animation.message(packet.message, packet.key)
    return replace(message, held=True) if packet.is_held else message


def clients(
    requests: Sequence[Request], earlier: Sequence[model.Client]
) -> tuple[model.Client, ...]:
    """The latest request, and those that were still waiting in the previous frame."""
    waiting = {client.id for client in earlier if client.state in UNANSWERED}
    shown = [
        request
        for request in requests
        if request.id in waiting or request.response.state == "waiting" or request is requests[-1]
    ]
    return tuple(client_of(request) for request in shown[-MAX_CLIENTS:])


def with_lost_messages(frame: model.Frame, sent: Sequence[model.Message], name: str) -> model.Frame:
    """Show the messages that a member sends in this step, but that cannot arrive."""
    lost = (
        message
        for message in sent
        if message.sender == IDS.get(name) and message not in frame.messages
    )
    stopped = (replace(message, position=LOST_POSITION) for message in lost if message.label)
    return replace(frame, lost=tuple(stopped))


def with_arrived_message(frame: model.Frame, message: model.Message) -> model.Frame:
    """Show the message that a step is about next to its receiver."""
    return replace(frame, arrived=(at_receiver(message),))


def with_old_replies(frame: model.Frame) -> model.Frame:
    """Mark each vote or acknowledgment whose sender or receiver has left its term."""
    old = (message.id for message in frame.drawn_messages if is_old_reply(frame, message))
    return replace(frame, old_replies=tuple(old))


def message_flights(
    before: model.Frame,
    after: model.Frame,
    delivered: Sequence[model.Message],
    sent: Sequence[model.Message],
) -> Iterator[model.Flight]:
    """The messages that arrive or are lost between two frames, and then those that leave."""
    earlier = {message.id for message in before.messages}
    surviving = {message.id for message in (*after.messages, *delivered)}
    for message in delivered:
        flight = arrival(message)
        yield flight if message.id in earlier else replace(flight, start=0)
    for message in before.messages:
        if message.id not in surviving:
            yield model.Flight(message, 0, arrives=0.5, start=MIDWAY, end=MIDWAY, fate="lost")
    for message in sent:
        yield departure(message, is_lost=message not in after.messages)


def client_flights(before: model.Frame, after: model.Frame) -> Iterator[model.Flight]:
    """The requests that arrive between two frames, and the responses that leave."""
    earlier = {client.id: client for client in before.clients}
    for client in after.clients:
        if client.id not in earlier and client.id > max(earlier, default=0):
            message = client_message(client, "request")
            yield model.Flight(message, departs=0, arrives=0.5, start=0, end=1, fate="arrives")
        member = after.members[client.member - 1]
        has_responded = client.state not in UNANSWERED and member.up and not member.paused
        if has_responded and client != earlier.get(client.id):
            message = client_message(client, "response")
            yield model.Flight(message, departs=0.5, arrives=1, start=0, end=1, fate="arrives")


def with_timers_run_down(beat: model.Beat, names: Sequence[str]) -> model.Beat:
    """Start a beat with the timers running down, until those of some members expire."""
    members = []
    for old, new in zip(beat.before.members, beat.after.members, strict=False):
        if old.timer is not None and new.name in names:
            members.append(replace(old, timer=0.0, timer_ms=0))
        else:
            members.append(
                replace(old, timer=new.timer, timer_ms=new.timer_ms, timeout_ms=new.timeout_ms)
            )
    ready = replace(beat.ready, now_ms=beat.after.now_ms, members=tuple(members))
    return replace(beat, ready=ready)


def with_heartbeat_round(
    beat: model.Beat, messages: Sequence[model.Message], tick_ms: int
) -> model.Beat:
    """Play one of an idle beat's rounds: timers drain, heartbeats refill them, replies return."""
    leaders = [member.id for member in beat.after.members if member.role == "leader"]
    flights = []
    for message in messages:
        flight = model.Flight(message, departs=0, arrives=0.5, start=0, end=1, fate="arrives")
        if message.sender not in leaders:
            flight = replace(flight, message=as_heartbeat_reply(message), departs=0.5, arrives=1)
        flights.append(flight)
    members = []
    for member in beat.before.members:
        if member.timer_ms and flights:
            left_ms = max(0, member.timer_ms - tick_ms)
            members.append(replace(member, timer=left_ms / member.timeout_ms, timer_ms=left_ms))
        else:
            members.append(member)
    ready = replace(beat.ready, members=tuple(members))
    return replace(beat, ready=ready, flights=(*beat.flights, *flights))


def _saving_voters(world: World, candidate: str, term: int) -> tuple[int, ...]:
    """The other members whose votes for a candidate are not durable yet."""
    return tuple(
        IDS[state.name]
        for state in world.states.values()
        if state.is_up
        and world.gates(state.name, "fsync")
        and state.name != candidate
        and (state.term, state.voted_for) == (term, candidate) != state.durable_vote
        and state.name not in (world.states[candidate].voters or ())
    )


def client_of(request: Request) -> model.Client:
    """A request as it is on the client's card."""
    response = request.response
    state = response.state
    if request.verb == "watch" and state == "waiting":
        state = "watching"
    elif request.missed:
        state = "stale"
    member = IDS[request.name]
    return model.Client(request.id, member, request.label, state, response.label, request.client)


def _fault_marks(faults: Faults) -> Iterator[str]:
    """The faults that no picture shows."""
    for name, fault in sorted(faults.disks):
        yield f"{name}'s disk lies" if fault == "lying" else f"{name}'s next write tears"
    for name, subject in sorted(faults.holds):
        yield (
            f"{name}'s {GATES[subject]} are held"
            if subject in GATES
            else f"{name}→{subject} is held"
        )
