"""The reason for a step: the full edition's if the code is ours, and no rule after an edit."""

import re
from collections.abc import Sequence

from learnetcd.tiny_stepper.narration.captions.words import Words, listed
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.view_model import common_reasons, wording
from learnetcd.view_model.model.reason import Reason, join_sentences

BY_TOPIC = {
    "start": common_reasons.START,
    "timeout": common_reasons.TIMEOUT,
    "vote": common_reasons.VOTE,
    "vote-counted": common_reasons.MAJORITY,
    "late-vote": common_reasons.LATE_VOTE,
    "elected": common_reasons.MAJORITY,
    "follow": common_reasons.FOLLOW,
    "step-down": common_reasons.HIGHER_TERM,
    "heartbeat": common_reasons.HEARTBEAT,
    "append": common_reasons.APPEND,
    "received": common_reasons.STORED,
    "stored": common_reasons.STORED,
    "ack": common_reasons.TOO_FEW_COPIES,
    "held-back": common_reasons.HELD_BACK,
    "commit": common_reasons.COMMIT,
    "commit-learned": common_reasons.COMMIT_LEARNED,
    "overwrite": common_reasons.OVERWRITE,
    "mismatch": common_reasons.LOG_MATCHING,
    "retry": common_reasons.LOG_MATCHING,
    "snapshot": common_reasons.SNAPSHOT,
    "snapshot-sent": common_reasons.SNAPSHOT,
    "crash": common_reasons.CRASH,
    "restart": common_reasons.RESTART,
    "partition": common_reasons.PARTITION,
    "heal": common_reasons.HEAL,
    "drop": common_reasons.LOST,
}

SOLE_MEMBER = Reason(
    "append",
    "In a cluster of one, the leader is a majority, so it raises its commit index at once. That is "
    "safe because it waits for the fsync before it applies the entry or responds.",
    "Raft §5.3",
)


def common_reason(step: Step, words: Words, cut_off: Sequence[str]) -> tuple[Words, str] | None:
    """The words with the full edition's rule, and its citation; None if it has no such rule.

    A partition separates the member from the peers in `cut_off`.
    """
    reason = _choose(step, words)
    if reason is None:
        return None
    facts = [*words.facts]
    if step.effect == "stored" and step.discarded and step.old.role == "leader":
        reason = reason._replace(rule=f"{common_reasons.HIGHER_TERM.rule} {reason.rule}")
    if step.effect == "commit" and step.new.role == "leader" and (peers := _resent_to(step)):
        facts.insert(0, f"{step.name} has not counted {listed(peers)}, so it resends the entry.")
    if cut_off and words.topic in ("append", "timeout") and not step.lost:
        facts.insert(0, f"{step.name} cannot reach {listed(cut_off)}.")
    # The rest of a citation is a place in etcd's source, which has not run here.
    citation = re.sub(r"(; )?etcd.*", "", reason.citation)
    rule = join_sentences(reason.rule, reason.guarantee)
    return words._replace(rule=rule, facts=tuple(facts)), citation


def _choose(step: Step, words: Words) -> Reason | None:
    if request := step.request if step.cause in ("request", "response") else None:
        if request.is_local:
            return common_reasons.LOCAL_READ
        is_refused = step.cause == "request" and request in step.woken  # its key is invalid
        if request.method == "GET" or is_refused:
            return None
        outcomes = {"ok": common_reasons.RESPONSE, "unknown": common_reasons.UNKNOWN_WRITE}
        is_sent = step.cause == "request"
        return common_reasons.WRITE if is_sent else outcomes.get(request.response.state)
    if step.cause in ("start", "crash", "restart", "partition", "heal", "drop"):
        return None if step.risk else BY_TOPIC[step.cause]
    if words.topic == "append" and step.committed:
        return SOLE_MEMBER
    if words.statement and words.topic == "vote-denied":
        is_behind = words.statement.template.endswith(wording.LOG_IS_BEHIND)
        return common_reasons.LOG_BEHIND if is_behind else common_reasons.ONE_VOTE
    if words.statement and words.statement.template == wording.TWO_LEADERS:
        return common_reasons.TWO_LEADERS
    if words.statement and words.statement.template == wording.INDIRECT_COMMIT:
        return common_reasons.INDIRECT_COMMIT
    return BY_TOPIC.get(words.topic)


def _resent_to(step: Step) -> list[str]:
    """The peers that lack the entry that a leader has just committed, and are sent it again.

    It also goes to any other uncounted peer, but the diagram draws that as news of the commit.
    """
    entry = step.committed[-1]
    messages = (packet.message for packet in step.shown)
    return [
        sent.receiver
        for sent in messages
        if entry.index in (other.index for other in getattr(sent.body, "entries", ()))
        and not step.after[sent.receiver].log.holds(entry)
    ]


def without_rule(words: Words, function: str) -> Words:
    """The words for a step that has run an edit, which may have removed any rule."""
    return words._replace(rule="", facts=(describe_edit(function), *words.facts))


def describe_edit(function: str) -> str:
    """What stands in for the rule."""
    return f"This step ran the edit of `{function}`."
