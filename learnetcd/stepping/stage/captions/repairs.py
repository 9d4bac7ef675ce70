"""Captions for a rejected AppendEntries and its retry, which tell a gap from a conflict."""

from dataclasses import replace

from learnetcd.etcd.raft.messages import AppendEntries, AppendEntriesReply
from learnetcd.etcd.tracing import member_name, replication
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption, entries_noun, pronoun, say
from learnetcd.stepping.stage.reasons import disks
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import wording
from learnetcd.view_model.common_reasons import LOG_MATCHING
from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.model.sentence import Noun
from learnetcd.view_model.wording import CaptionSubject


def missing_index(event: replication.AppendRefused) -> int:
    """The index of the previous entry, if the follower's log ends before it; otherwise 0."""
    index: int = event.verdict.facts.previous_index
    return index if index > event.verdict.facts.last_index else 0


def rejection_caption(event: replication.AppendRefused, who: CaptionSubject, span: Span) -> Caption:
    """Some followers reject AppendEntries, or will after their fsyncs."""
    follower = member_name(world_queries.member_of(span.causes[0].decision))
    reason = LOG_MATCHING.given(f"{follower} finds that {event.verdict.because()}.")
    index = missing_index(event)
    entry = _name_missing_entry(event, index, span) if index else ""
    if slow := [member for member in who.members if _has_unsent_rejection(span.after, member)]:
        template = "{who} {who:lack} the previous entry, {entry}."
        if not index:
            template = "At {who}, the previous entry does not match."
        template += " {slow:'s} rejection waits for its disk."
        reason = reason.given(disks.describe_slow_disks(span.after, slow))
        return say(template, reason, who=who, entry=entry, slow=CaptionSubject(slow[0]))
    template = wording.GAP
    if not index:
        template = wording.MISMATCH
    return say(template, reason, who=who, they="they" if who.is_plural else "it", entry=entry)


def _has_unsent_rejection(world: World, member: int) -> bool:
    replies = disks.unsent(world, member, AppendEntriesReply)
    return any(isinstance(reply, AppendEntriesReply) and reply.rejected for reply in replies)


def _name_missing_entry(event: replication.AppendRefused, index: int, span: Span) -> Noun | str:
    position = f"at index {index}"
    log = GroundTruth(span.after).logs.get(event.leader)
    term = event.verdict.facts.previous_term
    if not (log and span.after.alive(event.leader) and log.matches(index, term)):
        return position
    entry = entries_noun(span.after, [event.leader], index, index)
    # A new leader's AppendEntries carries a no-op too, so "the no-op" could be either.
    if index < log.first_index or is_no_op(entry_label(log.entry(index))):
        return replace(entry, text=position)
    return entry


def retry_caption(event: replication.NextIndexMovedBack, span: Span) -> Caption:
    """A leader goes back in its log for some followers."""
    leader = world_queries.member_of(span.causes[0].decision)
    gaps = {
        other.member: _filled_gap(step, other.member, span)
        for step in span.causes
        for member, other in step.events
        if member == leader and isinstance(other, replication.NextIndexMovedBack)
    }
    who = CaptionSubject(leader)
    followers = CaptionSubject(*gaps)
    gap = gaps[event.member]
    if not gap or len(set(gaps.values())) > 1:
        template = wording.RETRY
        return say(template, LOG_MATCHING, who=who, followers=followers)
    template = "{who} finds that {followers} {followers:lack} {entries}, and sends {them}"
    # A leader's next index passes the entries of its own term only by sending them.
    term = GroundTruth(span.after).logs[leader].term_at(gap[0])
    was_sent = gap[-1] <= event.previous_index and term == world_queries.term(span.before, leader)
    template += " again." if was_sent else "."
    entries = entries_noun(span.after, [leader], gap[0], gap[-1])
    them = pronoun(gap[0], gap[-1])
    return say(template, LOG_MATCHING, who=who, followers=followers, entries=entries, them=them)


def _filled_gap(step: Step, follower: int, span: Span) -> range:
    """The indexes that a step sends to a follower, if they continue its log where that ends."""
    log = GroundTruth(span.before).logs.get(follower)
    for packet in step.sent:
        match packet.message:
            case AppendEntries() as append if log and packet.receiver == follower:
                if (append.previous_index, append.previous_term) == (log.last_index, log.last_term):
                    return range(log.last_index + 1, log.last_index + 1 + len(append.entries))
    return range(0)
