"""Captions for what a user does to the cluster: crashes, partitions and other faults."""

from __future__ import annotations

from learnetcd.session.ground_truth import GroundTruth
from learnetcd.simulator import decisions, world_queries
from learnetcd.simulator.world import World
from learnetcd.stage.captions.phrases import Caption, messages_noun, say
from learnetcd.stage.frames import frame_from_world, message_from_packet
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.sentence import Actor, compose
from learnetcd.stage.spans import Span
from learnetcd.stage.steps import Step


def action_caption(step: Step, who: CaptionSubject, client: Actor, span: Span) -> Caption:
    """The caption of any action except a request."""
    match step.decision:
        case decisions.Crash() as crash:
            return _crash(crash, who, span)
        case decisions.Restart(member=member) if span.after.alive(member):
            template = "{who} restarts as a follower, with the term, vote and log from its disk."
            return say(template, who=who, label=f"{who.name} restarts")
        case decisions.Restart():
            return say("{who} cannot restart from its disk.", who=who)
        case decisions.Pause() if _loses_quorum(span):
            template = "{who} is paused. No majority is left, so no new write can commit."
            return say(template, who=who, topic="no-quorum")
        case decisions.Pause():
            return say("{who} is paused, but its clock keeps running.", who=who)
        case decisions.Resume():
            return say("{who} resumes, unaware of what happened in the meantime.", who=who)
        case decisions.Transfer(target=target):
            template = "{who} is asked to transfer leadership to {target}."
            return say(template, who=who, target=CaptionSubject(target))
        case decisions.SetRule(rule=rule, on=is_on):
            state = "on" if is_on else "off"
            return say('The safety rule "{rule}" is turned {state}.', rule=rule, state=state)
        case decisions.Cancel():
            return say("{client} {client:disconnect} from {who}.", client=client, who=who)
        case _:
            return _network_action(step, span)


def failed_write_caption(who: CaptionSubject, span: Span) -> Caption:
    """The caption of a beat in which an earlier disk fault stops a member."""
    template = "{who} stops, because a write to its disk fails."
    label = f"{who.name} stops"
    if _loses_quorum(span):
        return say(template + " No majority is left.", who=who, label=label, topic="no-quorum")
    return say(template, who=who, label=label)


def _network_action(step: Step, span: Span) -> Caption:
    match step.decision:
        case decisions.Cut() if _loses_quorum(span):
            sentence = "This partition leaves no side with a majority, so no new write can commit."
            return Caption(sentence, label="partition", topic="no-quorum")
        case decisions.Cut():
            return Caption(_describe_partition(span.after), label="partition")
        case decisions.Heal():
            return _heal(span)
        case decisions.Hold(sender=sender, receiver=receiver):
            template = "A message from {sender} to {receiver} is delayed."
            return say(template, sender=CaptionSubject(sender), receiver=CaptionSubject(receiver))
        case decisions.Release(receiver=receiver):
            template = "The delayed message continues to {receiver}."
            return say(template, receiver=CaptionSubject(receiver))
        case decisions.Duplicate(sender=sender):
            template = "The network duplicates a message from {sender}."
            return say(template, sender=CaptionSubject(sender))
        case _:
            return Caption(step.sentence)


def _crash(crash: decisions.Crash, who: CaptionSubject, span: Span) -> Caption:
    verb = "stops" if crash.is_clean else "crashes"
    label = f"{who.name} {verb}"
    if _loses_quorum(span):
        template = "{who} {verb}. No majority is left, so no new write can commit."
        return say(template, who=who, verb=verb, label=label, topic="no-quorum")
    if crash.is_clean:
        template = "{who} shuts down, and keeps its data."
    elif crash.member == GroundTruth(span.before).leader:
        template = "The leader {who} crashes, so its heartbeats stop."
    else:
        template = "{who} crashes. Only the data on its disk survives."
    return say(template, who=who, label=label)


def _loses_quorum(span: Span) -> bool:
    return GroundTruth(span.before).has_quorum and not GroundTruth(span.after).has_quorum


def _describe_partition(world: World) -> str:
    groups = frame_from_world(world).groups
    if len(groups) == 2:
        small, large = sorted(groups, key=len)
        template = "A network partition separates {small} from {large}."
        return compose(template, small=CaptionSubject(*small), large=CaptionSubject(*large))
    if groups:
        return f"A network partition splits the cluster into {len(groups)} groups."
    links = {frozenset(link) for link in world.cuts}
    if len(links) != 1:
        return f"{len(links)} links are down."
    sender, receiver = min(world.cuts)
    if (receiver, sender) in world.cuts:
        return compose("The link between {ends} is down.", ends=CaptionSubject(sender, receiver))
    template = "Messages from {sender} no longer reach {receiver}."
    return compose(template, sender=CaptionSubject(sender), receiver=CaptionSubject(receiver))


def _heal(span: Span) -> Caption:
    if not span.before.cuts:
        return Caption("All links already work, so there is nothing to heal.")
    world = span.after
    crossing = [packet for packet in world.packets() if packet.link in span.before.cuts]
    arriving = [packet for packet in crossing if world_queries.will_arrive(world, packet)]
    # Heartbeats have no label, and are not worth a mention.
    rescued = [packet for packet in arriving if message_from_packet(packet, world.now).label]
    if not rescued:
        return Caption("The network heals, and messages get through again.", label="healed")
    template = "The network heals, so the {messages} still in flight can arrive after all."
    words = "messages" if len(rescued) > 1 else "message"
    return say(template, messages=messages_noun(words, rescued), label="healed", topic="delayed")
