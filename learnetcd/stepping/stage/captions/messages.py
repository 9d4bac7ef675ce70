"""Captions for messages that change nothing: heartbeats, and those that are lost."""

from collections.abc import Sequence
from itertools import takewhile

from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import AppendEntries, ForwardProposal
from learnetcd.etcd.tracing import member_name, replication
from learnetcd.etcd.tracing.elections import ElectionNotStarted
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.formatting import message_noun
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.arrivals import Arrival, has_election_timer
from learnetcd.stepping.stage.captions.details import detail_caption
from learnetcd.stepping.stage.captions.phrases import Caption, describe_entry, messages_noun, say
from learnetcd.stepping.stage.frames import frame_from_world, message_from_packet
from learnetcd.stepping.stage.reasons import elections, faults, leases
from learnetcd.stepping.stage.steps.spans import Span, awaits_expiry
from learnetcd.view_model import common_reasons, wording
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.model.sentence import Noun
from learnetcd.view_model.wording import CaptionSubject

LONG_COUNTDOWN_MS = 5_000
"""A wait of this length for an expiry is about that expiry, and not about the heartbeats."""


def idle_caption(span: Span) -> Caption:
    """The caption of a beat without a cause."""
    if command := command_caption(span):
        return command
    if span.after.now - span.before.now >= LONG_COUNTDOWN_MS and awaits_expiry(span.after):
        return Caption("Time passes, and nothing has expired yet.", leases.countdown(span.after))
    if heartbeats := _describe_heartbeats(span):
        return heartbeats
    if lost := [step.packet for step in span.steps if step.packet and step.is_lost]:
        links = tuple(f"link-{min(packet.link)}-{max(packet.link)}" for packet in lost)
        receivers = CaptionSubject(*(packet.receiver for packet in lost))
        template = "The {messages} to {receivers} are lost."
        reason = common_reasons.LOST.given(
            *sorted({_describe_loss(packet, span.after) for packet in lost})
        )
        return say(template, reason, messages=Noun("messages", "plain", links), receivers=receivers)
    if arrivals := [step for step in span.steps if step.packet]:
        return Arrival(arrivals[-1], span.after).caption()
    eventful = [step for step in span.steps if step.events] or span.steps
    return detail_caption(eventful[-1], span)


def command_caption(span: Span) -> Caption | None:
    """The caption of a command that only concerns election timers; None for any other span."""
    return _refused_campaign(span) or _timers_set(span)


def loss_caption(lost: Sequence[Packet], world: World) -> Caption:
    """The caption for the loss of one member's messages."""
    # A leader also sends entries that a follower has, but the loss of a new one matters more.
    main = max(lost, key=lambda packet: len(_new_entries(packet, world)))
    words = _describe_message(main, world)
    alike = [packet for packet in lost if _describe_message(packet, world) == words]
    template = wording.LOST
    copies = [packet for packet in lost if _new_entries(packet, world)]
    if any(packet not in alike for packet in copies):
        words = "new entries"
        alike = copies
        template = "{sender:'s} {message} for {receivers} are lost."
    if all(packet.link in world.cuts for packet in alike):
        template = "{sender:'s} {message} cannot reach {receivers}."
    reason = common_reasons.LOST
    if _new_entries(main, world):
        reason = faults.LOST_COPY
    elif isinstance(main.message, ForwardProposal):
        reason = faults.LOST_PROPOSAL
        if not any(world.alive(packet.receiver) for packet in alike):
            template = "{sender} {message} to {receivers}, which is down."
        template += " Nobody resends it, or tells the client."
    return say(
        template,
        reason.given(_describe_loss(main, world)),
        sender=CaptionSubject(main.sender),
        message=messages_noun(words, alike),
        receivers=CaptionSubject(*(packet.receiver for packet in alike)),
    )


def _refused_campaign(span: Span) -> Caption | None:
    """The caption for a member that is told to time out, but may not start an election."""
    for step in span.steps:
        if not isinstance(step.decision, decisions.Campaign):
            continue
        who = CaptionSubject(step.decision.member)
        if world_queries.role_name(span.after, step.decision.member) == "leader":
            template = "{who} is the leader, so it has no election timer to run out."
            return say(template, elections.NO_TIMER, who=who)
        for _, event in step.events:
            if isinstance(event, ElectionNotStarted):
                reason = Reason("no-election", f"It cannot be a candidate, because {event.reason}.")
                return say("{who} does not start an election.", reason, who=who)
    return None


def _timers_set(span: Span) -> Caption | None:
    """The caption of a beat that ends with commands that set election timers."""
    steps = takewhile(lambda step: isinstance(step.decision, decisions.SetTimer), span.steps[::-1])
    named = {world_queries.member_of(step.decision) for step in steps}
    members = frame_from_world(span.after).members if named else ()
    timers = {
        member.id: member.timer_ms for member in members if member.id in named and member.timer_ms
    }
    if not timers:
        return None
    who = CaptionSubject(*timers)
    if not who.is_plural:
        template = "{who:'s} election timer is set to run out in {ms} ms."
        return say(template, elections.SET_TIMERS, who=who, ms=f"{min(timers.values()):,}")
    template = "The election timers of {who} are set to run out one after another."
    if len(set(timers.values())) < len(timers):
        template = "The election timers of {who} are changed."
    if len(set(timers.values())) == 1:
        template = "The election timers of {who} are set to run out together."
    return say(template, elections.SET_TIMERS, who=who)


def _describe_loss(packet: Packet, world: World) -> str:
    """Say why a message is lost; "" if it was dropped by a command or by chance."""
    if packet.receiver in world.member_ids and not world.alive(packet.receiver):
        return f"{member_name(packet.receiver)} is down."
    return faults.describe_cut(world, packet.sender, packet.receiver)


def _describe_heartbeats(span: Span) -> Caption | None:
    """Describe the heartbeats of the leader that was heard last, if one was."""
    leader = 0
    followers: dict[int, list[int]] = {}
    packets: list[Packet] = []
    for step in span.steps:
        if step.packet:
            packets.append(step.packet)
        packets += step.sent
        for member, event in step.events:
            if isinstance(event, replication.HeartbeatHeard):
                leader = event.leader
                followers.setdefault(leader, []).append(member)
    if not leader:
        return None
    received = [packet for packet in packets if packet.receiver in followers[leader]]
    heartbeats = messages_noun("Heartbeats", received)
    return _heartbeat_caption(heartbeats, leader, followers[leader], span.after)


def _heartbeat_caption(
    heartbeats: Noun, leader: int, receivers: list[int], world: World
) -> Caption:
    reason = common_reasons.HEARTBEAT
    if unheard := [member for member in receivers if (member, leader) in world.cuts]:
        template = "{heartbeats} from {leader} reach {who}, whose replies are lost."
        who = CaptionSubject(*unheard)
        facts = faults.describe_reach(world, leader) or faults.describe_cut(
            world, unheard[0], leader
        )
        reason = faults.UNANSWERED.given(facts)
    elif voters := [member for member in receivers if has_election_timer(world, member)]:
        template = wording.HEARTBEATS
        who = CaptionSubject(*voters)
    else:
        template = wording.HEARTBEATS_REACH
        who = CaptionSubject(*receivers)
    timers = "timers" if who.is_plural else "timer"
    sender = CaptionSubject(leader)
    return say(template, reason, heartbeats=heartbeats, leader=sender, timers=timers, who=who)


def _describe_message(packet: Packet, world: World) -> str:
    message = message_from_packet(packet, world.now, world)
    if message.kind == "request":
        return Label("forwarded ", message.label)
    if message.kind != "entry":
        return message_noun(packet.message)
    match _new_entries(packet, world):
        case []:
            return "AppendEntries"
        case [entry]:
            return Label("copy of ", describe_entry(entry, world))
        case entries:
            return f"copy of {len(entries)} entries"


def _new_entries(packet: Packet, world: World) -> list[Entry]:
    """The entries in a message that its receiver does not have."""
    if not isinstance(packet.message, AppendEntries):
        return []
    entries = list(packet.message.entries)
    log = GroundTruth(world).logs.get(packet.receiver)
    if log is None:
        return entries
    uncompacted = [entry for entry in entries if entry.index >= log.first_index]
    return [entry for entry in uncompacted if not log.matches(entry.index, entry.term)]
