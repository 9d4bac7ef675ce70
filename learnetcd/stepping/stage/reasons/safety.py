"""Reasons for what Raft normally prevents: which disabled rule or faulty disk allowed it."""

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.messages import Heartbeat
from learnetcd.etcd.raft.rules import DEFAULT_RULES
from learnetcd.etcd.tracing import (
    TraceEvent,
    Verdict,
    elections,
    member_name,
    membership,
    replication,
)
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.decisions import StartMember
from learnetcd.stepping.simulator.invariants.checker import PANIC, catalogue
from learnetcd.stepping.simulator.invariants.invariant import Violation
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons.disks import EMPTY_DISK
from learnetcd.stepping.stage.reasons.reason import describe_disabled_rule
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.text import join_with_and
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.reason import Reason, join_sentences


class Guarded(NamedTuple):
    """A decision that a rule guards."""

    event: type[TraceEvent]
    """The trace event that carries the verdict."""
    field: str
    """The rule's field in `Rules`."""
    noun: str


GUARDED: dict[Topic, Guarded] = {
    "vote": Guarded(elections.VoteGranted, "grant_vote", "vote"),
    "commit": Guarded(replication.EntryCommitted, "commit", "commit"),
    "overwrite": Guarded(replication.EntriesRemoved, "truncate", "truncation"),
    "read-index": Guarded(membership.ReadIndexGiven, "serve_read", "read"),
}
"""By topic."""

STUDENT_ERROR = Reason(
    "violation",
    "A member stops when your function fails. To the others, that is an ordinary crash. "
    "Fix the function, and start the run again.",
)


def bypassed_rule(topic: Topic, steps: Iterable[Step], world: World) -> Reason | None:
    """The reason for a decision in these steps that a disabled rule would have stopped."""
    if not GroundTruth(world).disabled_rules:
        return None
    for step in steps:
        for member, event in step.events:
            if reason := _bypass(topic, member, event, world):
                return reason
    return None


def _bypass(topic: Topic, member: int, event: TraceEvent, world: World) -> Reason | None:
    guarded = GUARDED[topic]
    verdict = getattr(event, "verdict", None)
    if not isinstance(event, guarded.event) or not isinstance(verdict, Verdict):
        return None
    full_rule = getattr(DEFAULT_RULES, guarded.field)
    disabled = {BROKEN_RULES[name].clause: name for name in world.config(member).rules.broken}
    for clause in full_rule.verdict(verdict.facts).unmet:
        if clause.name in disabled:
            text = (
                f'The rule "{disabled[clause.name]}" is off. It would have stopped '
                f"{member_name(member)}'s {guarded.noun}, because {clause.unmet(verdict.facts)}."
            )
            return Reason(topic, text, full_rule.citation)
    return None


def rule_switched(name: str, *, is_on: bool) -> Reason:
    """What a rule is for."""
    sentence = BROKEN_RULES[name].sentence
    consequence = sentence[0].lower() + sentence[1:]
    if is_on:
        return Reason("rule", f"Without the rule, {consequence} Turning it on repairs nothing.")
    return Reason("rule", f"Without the rule, {consequence}")


def violation(found: Violation, span: Span) -> Reason:
    """What the invariant checker has found, and what made that possible."""
    is_past_log = found.invariant == PANIC and _commits_past_log(span)
    facts = str(found) if is_past_log else f"{found}."  # etcd words that panic as a question
    for topic in GUARDED:
        if bypass := bypassed_rule(topic, span.causes, span.after):
            return bypass._replace(topic="violation").given(facts)
    if isinstance(span.causes[0].decision, StartMember):
        return EMPTY_DISK._replace(topic="violation").given(facts)
    culprit = _culprit(span.after, found.name)
    if not culprit and is_past_log:
        culprit = "The leader counts on entries that this member acknowledged, but no longer has."
    citations = {invariant.id: invariant.citation for invariant in catalogue()}
    return Reason("violation", culprit, citations.get(found.invariant, "")).given(facts)


def _commits_past_log(span: Span) -> bool:
    """Whether a heartbeat tells a member to commit entries that it does not have."""
    packet = span.causes[0].packet
    if packet is None or not isinstance(packet.message, Heartbeat):
        return False
    return packet.message.commit_index > GroundTruth(span.before).logs[packet.receiver].last_index


def lost_commit(world: World) -> Reason:
    """Why a member discards a committed entry."""
    rule = "Where two logs conflict, the leader's wins, even if it lacks a committed entry."
    culprit = _culprit(world, "leader completeness")
    return Reason("lost-commit", join_sentences(rule, culprit), "Raft §5.4")


def _culprit(world: World, invariant: str) -> str:
    """The disabled rule or the lying disk that can break an invariant; "" if that is unclear."""
    truth = GroundTruth(world)
    for name in truth.disabled_rules:
        if BROKEN_RULES[name].breaks == invariant:
            return describe_disabled_rule(world, name)
    if truth.lying_disks:
        return (
            f"{member_name(truth.lying_disks[0])}'s disk has lied about its syncs. Raft assumes "
            "that synced data survives a crash, so none of its rules can prevent this."
        )
    if len(truth.disabled_log_rules) == 1:
        return describe_disabled_rule(world, truth.disabled_log_rules[0])
    if truth.disabled_log_rules:
        names = join_with_and(f'"{name}"' for name in truth.disabled_log_rules)
        return f"The rules {names} are off."
    return ""
