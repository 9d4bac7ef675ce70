"""Causes: the chain of steps that led to a trace sentence, back to the action that started it.

    S3 leads term 2: it has the votes of S1, S3.
      step 41   S3 took vote t2 yes from S1, sent in step 39
      step 39   S1 has term 2 and its vote on disk
      step 37   S1 votes for S3 in term 2 ...
      step 35   S3 votes for itself and stands in term 2, its election timer fired

Every decision follows from an earlier step: a delivery from the step that sent the message, a sync
from the step that wrote the record, and a timeout from the step that set the timer. The world
records this cause for its latest decision, so the chain can be traced back one step at a time.

This module follows a single chain. Some steps have several causes, such as the votes that a leader
counted; `origins` traces those.
"""

from __future__ import annotations

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import KeyRequest, Method, Outcome, ReadKind, V3Answer
from learnetcd.core.raft.messages import InstallSnapshot, Message
from learnetcd.core.raft.roles import Leader
from learnetcd.core.tracing import member_name
from learnetcd.core.tracing.elections import ElectionTimerDrawn
from learnetcd.core.tracing.replication import HeartbeatHeard
from learnetcd.core.tracing.storage import LogWritten
from learnetcd.errors import UserError
from learnetcd.etcd.peer import messages
from learnetcd.session.build_views.cluster_view import result_text
from learnetcd.session.build_views.narration import Listener, Story
from learnetcd.session.build_views.request_outcomes import RequestOutcomes, is_read
from learnetcd.session.explain.commits import why_not_entry
from learnetcd.session.explain.subjects import Explanation, Line
from learnetcd.session.explain.v3_causes import how_it_was_answered, how_to_watch_on
from learnetcd.session.views import Narration
from learnetcd.simulator import world_queries
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.decisions import Deliver
from learnetcd.simulator.timeline import Timeline
from learnetcd.simulator.words import message_kind, message_text, request_text
from learnetcd.simulator.world import World

LONGEST_WALK = 16
"""The maximum number of sentences in an explanation; a run has thousands."""

NEAR = 100
"""Most causes lie within this many steps of their effect."""

SHOWN_BYTES = 32
"""How many bytes of a message are shown."""

PacketKey = tuple[int, int, int, int]


# --- sentences ------------------------------------------------------------------------------------


def why_event(timeline: Timeline, story: Story, event_id: tuple[int, int, int]) -> Explanation:
    """Explain a trace sentence by listing the steps that led to it."""
    step = find_step(timeline, story, event_id)
    story.narration(step - NEAR, step)  # one replay puts most causes into the cache
    told = story.narration(step, step)
    sentence = next((one for one in told if one.event_id == event_id), told[0])
    lines: list[Line] = [_line(one) for one in told if one is not sentence]
    cause = story.cause(step)
    while cause and len(lines) < LONGEST_WALK:
        lines += [_line(one) for one in without_housekeeping(story.narration(cause, cause))]
        cause = story.cause(cause)
    return Explanation(sentence.text, tuple(lines[:LONGEST_WALK]))


def _line(narration: Narration) -> Line:
    return (" ", f"step {narration.step}: {narration.text}", narration.citation)


HOUSEKEEPING = {event.source for event in (ElectionTimerDrawn, LogWritten, HeartbeatHeard)}
"""Routine events that accompany many steps but rarely explain them."""


def without_housekeeping(told: tuple[Narration, ...]) -> tuple[Narration, ...]:
    """Return a step's sentences without the routine ones, keeping at least one."""
    return tuple(one for one in told if one.source not in HOUSEKEEPING) or told[:1]


def find_step(timeline: Timeline, story: Story, event_id: tuple[int, int, int]) -> int:
    """Return the step in which an event happened.

    An event ID contains the sequence number of the member's input, so the result is the first step
    after which the member has processed that many inputs.
    """
    member, number, _ = event_id

    def fed(world: World) -> bool:
        return member in world.member_ids and world.machine(member).inputs >= number

    step = number if member == 0 else story.step_of(event_id) or timeline.first_step(fed) or 0
    if not 1 <= step <= timeline.length:
        raise UserError("That did not happen on this branch.")
    return step


# --- messages -------------------------------------------------------------------------------------


def why_message(world: World, story: Story, key: PacketKey) -> Explanation:
    """Explain a message: why it was sent, where it is, and what it will do when it arrives."""
    sender, receiver, number, copy = key
    packet = world.network.packets.get(key)
    if packet is None:
        raise UserError(f"Message {number} from S{sender} to S{receiver} is not on its way.")
    lines: list[Line] = []
    if packet.sent_in:
        told = story.narration(packet.sent_in, packet.sent_in)
        lines += [_line(one) for one in told if not one.aside][:3]
    if copy:
        lines.append((" ", f"it is copy {copy} of message {number}", ""))
    if not isinstance(packet.message, InstallSnapshot):  # a snapshot is as large as the store
        lines.append(_on_the_wire(packet.message))
    lines += _what_it_will_do(world, key)
    link = f"{member_name(sender)}→{member_name(receiver)}"
    title = f"{message_text(packet.message)}, {link}"
    return Explanation(f"{title}, sent {world.now - packet.sent_at} ms ago.", tuple(lines))


def _on_the_wire(message: Message) -> Line:
    """Return a line showing the bytes that a real member would send."""
    data = messages.encode(message)
    more = " ..." if len(data) > SHOWN_BYTES else ""
    return (" ", f"{len(data)} bytes: {data[:SHOWN_BYTES].hex(' ')}{more}", "etcd raft/raftpb")


def _what_it_will_do(world: World, key: PacketKey) -> list[Line]:
    """Predict the effect of a message by delivering it in a fork of the world."""
    packet = world.network.packets[key]
    if packet.held:
        return [("-", "it is held until it is released", "")]
    if world.network.blocked(packet):
        return [("-", "its link is cut: it will be lost", "")]
    if not world.alive(packet.receiver):
        return [("-", f"{member_name(packet.receiver)} is down: it will be lost", "")]
    if world.paused(packet.receiver):
        return [("-", f"{member_name(packet.receiver)} is paused: it waits", "")]
    if world.hears_nothing(packet.receiver):
        return [("-", f"a gate of {member_name(packet.receiver)} is held: it waits there", "")]
    told = Listener(world).tell(Deliver(*key))
    # Minor sentences are left out unless there are no others.
    worth = [one for one in told.sentences if not one.aside] or told.sentences
    return [("+", f"if it arrives now: {one.text}", one.citation) for one in worth]


# --- timers ---------------------------------------------------------------------------------------


def why_timer(world: World, story: Story, member: int) -> Explanation:
    """Explain a timer: when it fires, when it was started, and what resets it."""
    raft, me = world_queries.core(world, member), member_name(member)
    timer = world.machine(member).timer
    if timer is None:
        return Explanation(f"{me} has no timer running: it never stands for election.")
    left = max(0, timer.due - world.now)
    lines: list[Line] = []
    if timer.asked_in:
        lines += [
            _line(one)
            for one in without_housekeeping(story.narration(timer.asked_in, timer.asked_in))
        ]
    config = raft.config
    if isinstance(raft.role, Leader):
        each = config.heartbeat_ticks * config.tick_ms
        lines.append((" ", f"a leader sends heartbeats every {each} ms", "Raft §5.2"))
        return Explanation(f"{me} sends heartbeats in {left} ms.", tuple(lines))
    ticks = config.election_ticks
    span = f"{ticks} to {2 * ticks - 1} ticks of {config.tick_ms} ms"
    drawn = f"drawn from {span}: {raft.election_timeout}"
    lines.append((" ", drawn, "Raft §5.2: randomised election timeouts"))
    lines.append(
        (" ", "a message from the leader resets it, and so does giving a vote", "Raft §5.2")
    )
    title = f"{me} stands for election in {left} ms, unless it hears from a leader."
    return Explanation(title, tuple(lines))


# --- clients --------------------------------------------------------------------------------------


def why_client(world: World, story: Story, request_id: int) -> Explanation:
    """Explain the response to a client, and add the actual outcome, which the client can't see."""
    record = world.clients.get(request_id)
    if record is None:
        raise UserError(f"There is no request c{request_id}.")
    what = f"c{request_id} asked {member_name(record.member)}: {request_text(record.request)}"
    truths = RequestOutcomes(world)
    truth = truths.of(record)
    reality: list[Line] = [(" ", f"in truth: {truth}", "")] if truth else []
    if record.answer is None:
        lines = _why_it_waits(world, record)
        if (entry := truths.waiting_entry(record)) is not None:
            index, member = entry
            lines += why_not_entry(world, member, index).lines
        return Explanation(f"{what}. It waits.", (*lines, *reality))
    if record.answer.outcome is Outcome.WAITING:
        return _why_a_watcher_was_told(record, what)
    words = dict.fromkeys((record.outcome, result_text(record)))  # avoid repeating "done"
    told = f"{what}. The answer: {', '.join(words)}."
    return Explanation(told, (*_how_it_was_answered(story, record), *reality))


def _why_a_watcher_was_told(record: ClientRecord, what: str) -> Explanation:
    me = member_name(record.member)
    lost = (" ", f"a watch is in no log: it is lost when {me} dies", "etcd v2: wait=true")
    lines: list[Line] = [
        ("+" if record.notices else "-", f"{me} reports an event when it applies it itself", ""),
        how_to_watch_on(record) if isinstance(record.request, V3Request) else lost,
    ]
    heard = f"It got: {result_text(record)}." if record.notices else "It got no event so far."
    return Explanation(f"{what}. {heard} Now: {record.outcome}.", tuple(lines))


def _why_it_waits(world: World, record: ClientRecord) -> list[Line]:
    leader, me = world_queries.leader_of_latest_term(world), member_name(record.member)
    lines: list[Line] = [
        ("-", f"{me} answers when it has applied the entry itself", "Raft §5.3"),
    ]
    request = record.request
    is_v3_read = isinstance(request, V3Request) and is_read(request)
    if is_v3_read or (isinstance(request, KeyRequest) and request.read is ReadKind.INDEX):
        lines = [("-", "no quorum has confirmed yet that the leader still leads", "Thesis §6.4")]
    if not leader:
        lines.append(("-", "there is no leader: nothing can be committed", "Raft §5.2"))
    for packet in world.packets():
        if record.member in packet.link and "proposal" in message_kind(packet.message):
            lines.append((" ", f"{message_text(packet.message)} is on its way", "Raft §8"))
    return lines


def _how_it_was_answered(story: Story, record: ClientRecord) -> list[Line]:
    answer, request, me = record.answer, record.request, member_name(record.member)
    assert answer is not None, "only answered requests come here"
    if answer.outcome is Outcome.UNKNOWN:
        text = "a time-out is not a no: the entry may be committed, or may be yet, or never"
        code = "" if isinstance(request, V3Request) else "error 300, "
        return [("-", text, f"etcd: {code}request timed out")]
    if isinstance(request, V3Request) and isinstance(answer, V3Answer):
        return list(how_it_was_answered(story, record, request, answer))
    if isinstance(request, KeyRequest) and request.method is Method.GET:
        match request.read:
            case ReadKind.LOCAL:
                own = f"answered from {me}'s own tree at store index {answer.etcd_index}"
                return [
                    ("+", own, "etcd: a plain GET"),
                    ("-", f"{me} can't know whether it is behind", "Raft §8; Thesis §6.4"),
                    ("~", "all members are consistent, so read from any", "not so: Raft §8"),
                ]
            case ReadKind.INDEX:
                text = "a quorum confirmed the leader, and everything up to its commit was applied"
                return [("+", text, "Thesis §6.4")]
            case ReadKind.QUORUM:
                return [("+", "it went through the log like a write", "Raft §8")]
    if answer.outcome is Outcome.REFUSED:
        return [("-", "it was refused: nothing was changed", "")]
    return [("+", f"its entry is committed, and {me} has applied it", "Raft §5.3")]
