"""Captions for what a user does to the cluster: crashes, partitions and other faults.

`action_caption` takes the step of a decision and the span around it, and returns a `Caption`.
It compares the worlds before and after, so that the sentence reports the main consequence:

    crash S1, with x=1 not yet synced    S1 crashes before its fsync, and loses x=1.
    pause S3, while S1 and S2 run        S3 is paused, but its clock keeps running.
"""

from learnetcd.etcd.tracing.membership import ConfigurationChanged
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.disks import disk_faults
from learnetcd.stepping.simulator.formatting import message_noun
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.clients import client_fault_caption
from learnetcd.stepping.stage.captions.machines import machine_caption
from learnetcd.stepping.stage.captions.phrases import Caption, describe_entry, messages_noun, say
from learnetcd.stepping.stage.frames import frame_from_world, message_from_packet
from learnetcd.stepping.stage.reasons import (
    disks,
    elections,
    faults,
    membership,
    requests,
    restarts,
    safety,
)
from learnetcd.stepping.stage.steps.spans import Span, lost_indexes
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.text import describe_entries
from learnetcd.view_model import common_reasons, wording
from learnetcd.view_model.facts.network import connected_components
from learnetcd.view_model.model.reason import NO_REASON, Reason
from learnetcd.view_model.model.sentence import Actor
from learnetcd.view_model.wording import CaptionSubject


def action_caption(step: Step, who: CaptionSubject, client: Actor, span: Span) -> Caption | None:
    """The caption of any action except a request; None if the trace's sentence will do."""
    match step.decision:
        case decisions.Crash() as crash:
            return _crash(crash, who, span)
        case decisions.Restart(member=member):
            return _restart(member, span)
        case decisions.StartMember():
            return say("{who} starts with an empty disk.", disks.EMPTY_DISK, who=who)
        case decisions.Pause() if _loses_quorum(span):
            template = "{who} is paused. No majority is left" + _consequence(span.after)
            return say(template, _no_quorum(span.after), who=who)
        case decisions.Pause():
            return say(wording.PAUSED, common_reasons.PAUSE, who=who)
        case decisions.Resume():
            return say(wording.RESUMES, common_reasons.PAUSE, who=who)
        case _ if isinstance(step.decision, decisions.ClientDecision):
            return client_fault_caption(step.decision)
        case _:
            return (
                _command(step, who, client, span)
                or _network_action(step, span)
                or machine_caption(step, who, span)
            )


def failed_write_caption(who: CaptionSubject, span: Span) -> Caption:
    """The caption of a beat in which an earlier disk fault stops a member."""
    template = "{who} stops, because a write to its disk fails."
    reason = disks.failed_write(span.before, who.members[0])
    if _loses_quorum(span):
        template += " No majority is left."
        reason = _no_quorum(span.after).given(reason.facts)
    return say(template, reason, who=who, label=f"{who.name} stops")


def lost_quorum_caption(span: Span) -> Caption | None:
    """The caption of a beat whose side effect is that no majority is left; otherwise None."""
    for step in span.steps:
        has_exited = isinstance(step.decision, decisions.Crash) and step.decision.is_removed
        if has_exited and _loses_quorum(span):
            who = CaptionSubject(world_queries.member_of(step.decision))
            template = "The removed {who} exits. No majority is left" + _consequence(span.after)
            return say(template, _no_quorum(span.after), who=who)
        if step.has(ConfigurationChanged) and _loses_quorum(span):
            sentence = "With the new membership, no majority is left" + _consequence(span.after)
            return Caption(sentence, _no_quorum(span.after))
        if step.has(disk_faults.MemberStopped) and _loses_quorum(span):
            return failed_write_caption(
                CaptionSubject(world_queries.member_of(step.decision)), span
            )
    return None


def _command(step: Step, who: CaptionSubject, client: Actor, span: Span) -> Caption | None:
    match step.decision:
        case decisions.Transfer(target=target):
            template = "{who} is asked to transfer leadership to {target}."
            return say(template, elections.TRANSFER, who=who, target=CaptionSubject(target))
        case decisions.SetRule(rule=rule, on=is_on):
            template = 'The safety rule "{rule}" is turned {state}.'
            state = "on" if is_on else "off"
            return say(template, safety.rule_switched(rule, is_on=is_on), rule=rule, state=state)
        case decisions.Cancel(request_id=request_id):
            record = span.before.clients.get(request_id)
            reason = requests.disconnected(record, span.after) if record else NO_REASON
            template = "{client} {client:disconnect} from {who}."
            if record and record.watches:
                template = "{client} {client:stop} watching on {who}."
            return say(template, reason, client=client, who=who)
        case _:
            return None


def _network_action(step: Step, span: Span) -> Caption | None:
    match step.decision:
        case decisions.Cut() if _loses_quorum(span):
            sentence = "This partition leaves no side with a majority" + _consequence(span.after)
            return Caption(sentence, _no_quorum(span.after), label="partition")
        case decisions.Cut() if span.after.cuts < span.before.cuts:
            return _partial_heal(span)
        case decisions.Cut():
            leader = GroundTruth(span.after).leader
            reason = common_reasons.PARTITION.given(
                membership.describe_learners(span.after, leader)
            )
            return Caption(_describe_partition(span.after), reason, label="partition")
        case decisions.Heal():
            return _heal(span)
        case decisions.Hold() | decisions.Release() | decisions.Duplicate():
            return _message_action(step.decision, span)
        case decisions.LoseNext():
            return Caption(step.sentence, faults.LOST_LATER)
        case _:
            return None


def _message_action(
    decision: decisions.Hold | decisions.Release | decisions.Duplicate, span: Span
) -> Caption:
    template = wording.DELAYED
    if isinstance(decision, decisions.Release):
        template = wording.RELEASED
    elif isinstance(decision, decisions.Duplicate):
        template = "The network duplicates {sender:'s} {message} to {receiver}."
    packet = span.after.network.packets.get(decision.key)
    return say(
        template,
        faults.UNRELIABLE,
        sender=CaptionSubject(decision.sender),
        message=message_noun(packet.message) if packet else "message",
        receiver=CaptionSubject(decision.receiver),
    )


def _crash(crash: decisions.Crash, who: CaptionSubject, span: Span) -> Caption:
    verb = "stops" if crash.is_clean else "crashes"
    label = f"{who.name} {verb}"
    reason = common_reasons.CRASH
    lost = _describe_unsynced_entries(span, crash.member)
    if crash.is_removed:
        template = "{who} exits, because it has been removed from the cluster."
        reason = membership.EXIT
    elif lost and _loses_quorum(span):
        template = "{who} {verb} and loses {lost}. No majority is left."
        reason = _no_quorum(span.after)
    elif lost:
        template = wording.CRASH_BEFORE_FSYNC
        reason = disks.UNSYNCED
    elif _loses_quorum(span):
        template = wording.CRASH_OF_MAJORITY + _consequence(span.after)
        reason = _no_quorum(span.after)
    elif disks.is_lying(span.before, crash.member):
        template = "{who} {verb}, and loses whatever its disk only pretended to save."
        reason = disks.lying_disk(crash.member, topic="crash")
    elif crash.is_clean:
        template = "{who} shuts down, and keeps its data."
    elif crash.member == GroundTruth(span.before).leader:
        template = wording.LEADER_CRASH
    else:
        template = wording.CRASH
    reason = reason.given(disks.describe_unsynced_loss(span.before, span.after, crash.member))
    return say(template, reason, who=who, verb=verb, lost=lost, label=label)


def _describe_unsynced_entries(span: Span, member: int) -> str:
    """The entries that a crash has taken from a sound disk, such as `x=1`; "" if none."""
    lost = lost_indexes(span.before, span.after, member)
    if not lost or span.before.machine(member).disk_fault != disk_faults.SOUND:
        return ""
    log = GroundTruth(span.before).logs[member]
    if len(lost) > 1 or lost[0] < log.first_index:
        return describe_entries(lost[0], lost[-1])
    return describe_entry(log.entry(lost[0]), span.before)


def _restart(member: int, span: Span) -> Caption:
    world = span.after
    who = CaptionSubject(member)
    if not world.alive(member):
        return say("{who} cannot restart from its disk.", NO_REASON, who=who)
    raft = world.member(member).raft
    role = "learner" if raft.configuration.is_learner(member) else "follower"
    log = raft.log
    template = wording.RESTARTS + wording.describe_recovery(
        log.snapshot_index, log.last_index, raft.term, has_vote=bool(raft.vote)
    )
    reason = common_reasons.RESTART.given(disks.describe_recovery(raft))
    if world.machine(member).loaded:
        reason = disks.CONSISTENT_INDEX._replace(topic="restart")
    reason = restarts.with_differences(reason, world, member)
    if "vote-memory" in raft.config.rules.broken:
        template = "{who} restarts as a {role}, with its term and log, but no vote."
        reason = reason._replace(states=("vote-memory",))
    elif span.before.machine(member).has_torn_write:
        template = "{who} restarts as a {role}, without the torn end of its WAL."
        reason = disks.torn_write(world, member)._replace(topic="restart")
    return say(template, reason, who=who, role=role, label=f"{who.name} restarts")


def _no_quorum(world: World) -> Reason:
    reach = faults.describe_best_reach(world)
    return faults.NO_QUORUM.given(reach, membership.describe_pending_change(world))


def _consequence(world: World) -> str:
    """The end of a sentence about a lost majority, which other voters might bring back."""
    if membership.describe_pending_change(world):
        return " for now."
    return ", so no new write can commit."


def _loses_quorum(span: Span) -> bool:
    return GroundTruth(span.before).has_quorum and not GroundTruth(span.after).has_quorum


def _describe_partition(world: World) -> str:
    members = world_queries.remaining_ids(world)
    cuts = {link for link in world.cuts if set(link) <= set(members)}
    if not cuts:
        return "No link between the remaining members is down."
    drawn = [link for link in frame_from_world(world).links if {link.a, link.b} <= set(members)]
    return wording.describe_partition(connected_components(members, drawn), cuts)


def _partial_heal(span: Span) -> Caption:
    """A cut replaces all earlier ones, so one that names fewer links heals the rest."""
    healed = span.before.cuts - span.after.cuts
    one, other = min(healed)
    if healed == {(one, other), (other, one)}:
        template = "The link between {ends} heals, but others stay down."
        return say(template, common_reasons.HEAL, ends=CaptionSubject(one, other), label="healed")
    rest = _describe_partition(span.after)
    return say("Some links heal. {rest}", common_reasons.HEAL, rest=rest, label="healed")


def _heal(span: Span) -> Caption:
    if not span.before.cuts:
        return Caption("All links already work, so there is nothing to heal.", NO_REASON)
    world = span.after
    crossing = [packet for packet in world.packets() if packet.link in span.before.cuts]
    arriving = [packet for packet in crossing if world_queries.will_arrive(world, packet)]
    # Heartbeats have no label, and are not worth a mention.
    rescued = [packet for packet in arriving if message_from_packet(packet, world.now).label]
    if not rescued:
        return Caption(wording.HEAL, common_reasons.HEAL, label="healed")
    return say(
        "The network heals in time for the {messages} still on the way to {receivers}.",
        faults.RESCUED,
        messages=messages_noun("messages" if len(rescued) > 1 else "message", rescued),
        receivers=CaptionSubject(*sorted({packet.receiver for packet in rescued})),
        label="healed",
    )
