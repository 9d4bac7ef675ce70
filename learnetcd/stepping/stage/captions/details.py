"""Captions for a step without a message that deserves no beat: a timer, an fsync, an apply."""

from learnetcd.etcd.raft.messages import AppendEntriesReply, RequestVoteReply
from learnetcd.etcd.tracing import TraceEvent, clients, elections, membership, storage, v3
from learnetcd.etcd.tracing import replication as log
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.clients import RequestQueued
from learnetcd.stepping.simulator.formatting import message_noun
from learnetcd.stepping.simulator.interventions import decode_message
from learnetcd.stepping.simulator.sentences import event_sentence
from learnetcd.stepping.stage.captions.elections import requests_released
from learnetcd.stepping.stage.captions.fsyncs import saved_in_log
from learnetcd.stepping.stage.captions.phrases import Caption, entries_noun, pronoun, say
from learnetcd.stepping.stage.captions.replication import sync_caption
from learnetcd.stepping.stage.reasons import disks, leases, replication, requests, routine
from learnetcd.stepping.stage.reasons.elections import TRANSFER
from learnetcd.stepping.stage.reasons.membership import CHANGE
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import common_reasons
from learnetcd.view_model.common_reasons import HEARTBEAT
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.wording import CaptionSubject

EFFECTS: dict[type[TraceEvent], Reason] = {
    log.EntryCommitted: routine.UNDER_LOAD,
    log.LeaderAppended: routine.UNDER_LOAD,
    log.CommitLearned: routine.UNDER_LOAD,
    log.ProposalDropped: routine.NEEDS_LEADER,
    log.ProposalForwarded: routine.NEEDS_LEADER,
    log.SnapshotNotNeeded: common_reasons.SNAPSHOT,
    log.SnapshotHeldBack: common_reasons.SNAPSHOT,
    elections.ElectionNotStarted: Reason("no-election", "It cannot be a candidate at present."),
    elections.TransferStarted: TRANSFER,
    elections.TransferEnded: TRANSFER,
    elections.LeaderForgot: routine.FROM_OUTSIDE,
    membership.ReadDropped: routine.READ_WAITS,
    membership.ReadForwarded: routine.READ_WAITS,
    membership.JointLeft: CHANGE,
    clients.ReadAnswerWaits: routine.READ_WAITS,
    clients.ProposalHeld: routine.NEEDS_LEADER,
    clients.LocalReadAnswered: common_reasons.LOCAL_READ,
    clients.WatchBegan: requests.WATCH,
    clients.RequestTimedOut: routine.CLOCK,
    storage.StoreRestored: common_reasons.SNAPSHOT,
    v3.LeaseClockStarted: leases.RESTARTED,
    RequestQueued: routine.FROM_OUTSIDE,
}
"""The trace events whose own sentence is the caption, the most important first, with reasons."""

INPUTS: dict[type[TraceEvent], Reason] = {
    membership.ReadWaits: routine.READ_WAITS,
    clients.RequestReceived: routine.FROM_OUTSIDE,
    clients.RequestForgotten: routine.FROM_OUTSIDE,
    elections.OldTermIgnored: routine.OLD_TERM,
    elections.TermRaised: routine.NEW_TERM,
    log.EntriesAccepted: routine.REPEATED,
    log.AppendNotNeeded: routine.REPEATED,
    log.MatchAdvanced: routine.SURPLUS,
    log.HeartbeatHeard: HEARTBEAT,
    log.HeartbeatsSent: routine.HEARTBEAT_DUE,
    log.AppendSent: routine.HEARTBEAT_REPLY,
    log.ModeChanged: routine.FROM_OUTSIDE,
    elections.QuorumChecked: routine.CLOCK,
}
"""The same, for a step without a packet, such as one in which a real peer's message arrives."""

DECISIONS: dict[type[decisions.Decision], str] = {
    decisions.ApplyCommitted: "{who} has no committed entry left to apply.",
    decisions.Campaign: "{who} is the leader, so it has no election timer to run out.",
    decisions.Dispatch: "{who} takes a request that has waited for it.",
    decisions.Expire: "A request that has waited at {who} times out.",
    decisions.ForgetLeader: "{who} is told to forget its leader, but follows none.",
    decisions.KeepSnapshot: "{who} finishes saving a snapshot.",
    decisions.MeasureDatabase: "{who} measures the size of its database.",
    decisions.Report: "{who} learns whether its snapshot has arrived.",
    decisions.ReportLayer: "The state of the Kubernetes node changes.",
    decisions.SlowApply: "{who} now applies its entries at another speed.",
    decisions.Submit: "A client cannot connect to {who}.",
    decisions.TellDelivered: "{who} learns whether its snapshot has arrived.",
    decisions.TellUnreachable: "{who} notices that its connection to a peer is broken.",
    decisions.AppendNoOp: "{who} is told to append a no-op.",
}
"""For the decisions that have no sentence of their own, if they cause no trace event."""


def detail_caption(step: Step, span: Span) -> Caption:
    """The caption of a step without a cause, in which no packet arrives."""
    who = CaptionSubject(world_queries.member_of(step.decision))
    return (
        event_caption(step, EFFECTS)
        or _local_work(step, who, span)
        or event_caption(step, INPUTS)
        or _decision_caption(step, who, span)
    )


def event_caption(step: Step, reasons: dict[type[TraceEvent], Reason]) -> Caption | None:
    """The sentence of the first event in a table that a step has."""
    events = {type(event): (member, event) for member, event in step.events}
    for kind, reason in reasons.items():
        if kind in events:
            member, event = events[kind]
            return Caption(event_sentence(event, member), reason)
    return None


def _local_work(step: Step, who: CaptionSubject, span: Span) -> Caption | None:
    if step.has(storage.LogSynced):
        return _fsync_caption(step, who, span)
    handled = [event for _, event in step.events if isinstance(event, storage.EntryApplied)]
    if not handled:
        return None
    applied = [event.index for event in handled if not event.is_skipped]
    if not applied:
        entries = entries_noun(span.after, who.members, handled[0].index, handled[-1].index)
        template = "{who} skips {entries}, up to its consistent index."
        return say(template, disks.CONSISTENT_INDEX, who=who, entries=entries)
    entries = entries_noun(span.after, who.members, applied[0], applied[-1])
    return say("{who} applies {entries} to its store.", replication.APPLY, who=who, entries=entries)


def _fsync_caption(step: Step, who: CaptionSubject, span: Span) -> Caption:
    """Say what an fsync has made durable, and what has waited for it."""
    if disks.is_lying(span.after, who.members[0]):
        return sync_caption(who, span.after)
    if released := requests_released(who, [step]):
        return released
    sent = [packet.message for packet in step.sent]
    if saved := saved_in_log(step, span.after):
        template = "{who:'s} fsync puts {entries} on disk."
        if step.has(log.MatchAdvanced):
            template = "{who:'s} fsync puts {entries} on disk, so its own copy now counts."
        elif any(isinstance(message, AppendEntriesReply) for message in sent):
            template = "{who:'s} fsync puts {entries} on disk, so it acknowledges {them}."
        entries = entries_noun(span.after, who.members, saved[0], saved[-1])
        them = pronoun(saved[0], saved[-1])
        return say(template, disks.SYNC, who=who, entries=entries, them=them)
    if step.has(elections.VoteCounted):
        return say("{who:'s} fsync completes, so its own vote now counts.", disks.SYNC, who=who)
    if any(isinstance(message, RequestVoteReply) and message.granted for message in sent):
        return say("{who:'s} fsync puts its vote on disk, so it sends it.", disks.SYNC, who=who)
    return sync_caption(who, span.after)


def _decision_caption(step: Step, who: CaptionSubject, span: Span) -> Caption:
    match step.decision:
        case decisions.PassTime():
            elapsed_ms = span.after.now - span.before.now
            return Caption(f"The clock advances by {elapsed_ms:,} ms.", routine.CLOCK)
        case decisions.FireTimer():
            return say("{who} checks its deadlines, and none needs action.", routine.CLOCK, who=who)
        case decisions.Sync():
            return sync_caption(who, span.after)
        case decisions.Receive(data=data):
            message = decode_message(data)
            template = "{sender:'s} {kind} reaches {who}, and needs no action."
            sender = CaptionSubject(message.sender)
            return say(
                template, routine.SURPLUS, sender=sender, kind=message_noun(message), who=who
            )
        case _ if step.sentence:
            return Caption(step.sentence, routine.FROM_OUTSIDE)
        case decision:
            return say(DECISIONS[type(decision)], routine.FROM_OUTSIDE, who=who)
