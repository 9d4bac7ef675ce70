"""The words for what only v3 does. Like the others, they follow from the states around a step."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.tiny.etcd import SILENCE_SECONDS
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_read, lease_name, requests_in
from learnetcd.tiny_stepper.narration.captions.questions import (
    CITATION,
    CONFIRM_RULE,
    READ_RULE,
    RETRY_RULE,
    describe_asking,
    describe_question,
    with_rounds,
)
from learnetcd.tiny_stepper.narration.captions.responses import describe_request, describe_response
from learnetcd.tiny_stepper.narration.captions.steps import with_earlier_arrival, with_lost_sends
from learnetcd.tiny_stepper.narration.captions.words import Words, entries_noun, members
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import TIMEOUT, Request
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.util.text import count
from learnetcd.view_model.model.sentence import compose

RULES: dict[type, str] = {
    api.Put: "A put overwrites nothing. It appends a version to the history, at a new revision.",
    api.Delete: "A delete appends a tombstone. The earlier versions stay until a compaction.",
    api.Txn: "A transaction tests its conditions when it is applied, not when it arrives. "
    "All the transaction's changes share one revision.",
    api.Range: "A read writes nothing. A linearizable one waits until its member has applied the "
    "read index: the commit index of a leader that a majority has confirmed.",
    api.Watch: "A watcher is only a position in the history. After each new revision, it sends "
    "the changes to its keys, and moves past them.",
    api.Compact: "Every write adds a version, so the history would fill the store. A compaction "
    "keeps the keys as of one revision, and all later changes. It drops the rest. Kubernetes "
    "compacts every five minutes.",
    api.Grant: "The store knows a lease's TTL, but never the time. The leader's clock ends it.",
    api.Renew: "Only the leader keeps the leases' clocks, in memory, so a renewal writes nothing.",
    api.TimeLeft: "No store knows the time, so only the leader's clock can say how long is left.",
    api.Revoke: "A lease ends through the log, so all members delete its keys at one revision.",
}
TARGETS = {
    "mod_revision": "In a condition, mod is the revision at which a key was last modified, not its "
    "value.",
    "create_revision": "In a condition, create is the revision at which a key was created, or 0 if "
    "it does not exist.",
}
REJECTED_PUT = "A put that is rejected changes no key, even if its entry has been committed."
EXPIRY = "The leader checks its clocks on every tick, and each new leader restarts them."
CUT_OFF = "{who} has heard from no majority for {seconds} s, so it steps down."
CHECK_QUORUM = (
    "Raft is safe without this rule. But a leader that is cut off can serve no write and no "
    "linearizable read, and its watchers would never learn that they miss changes."
)
CANCELED = (
    "A watcher is sent its changes from the history, and a compaction has dropped the part at "
    "which this one starts. To skip it would hide changes, such as a deletion, so the watch is "
    "canceled."
)


def v3_citation(step: Step, words: Words, citation: str) -> str:
    """The Raft paper has ReadIndex, but says nothing of the v3 store or its leases."""
    if words.rule in (CONFIRM_RULE, READ_RULE):
        return CITATION
    is_call = step.cause in ("request", "response") and step.request and step.request.v3
    return "" if is_call or step.is_about_questions or step.expired_lease else citation


def with_v3(words: Words, step: Step, world: World) -> Words:
    """Replace the words for a step that concerns a v3 request."""
    if step.failures or not step.name or not world.sources.is_whole or not step.new.is_up:
        return words
    if step.cause == "start" and step.new.keyspace and step.new.keyspace.revision > 1:
        state = f"at revision {step.new.keyspace.revision}, as the real members had it"
        return words._replace(caption=f"The members start with the store {state}.")
    if step.cause in ("request", "response") and step.request and step.request.v3:
        return _of_request(words, step, step.request, world.requests)
    if lease := step.expired_lease:
        return _of_expiry(step, lease, world.requests, world.now_ms)
    if (step.cause == "drop" or step.action == "duplicate") and step.is_about_questions:
        return words._replace(rule=RETRY_RULE)
    if step.cause not in ("tick", "message", "proposal", "fsync"):
        return words
    if step.effect == "deposed" and step.old.term == step.new.term and world.sources.is_ours:
        caption = compose(CUT_OFF, seconds=SILENCE_SECONDS, who=members(step.name))
        return Words(caption, CHECK_QUORUM, topic="step-down")
    if step.cause != "fsync" and (question := describe_question(step)):
        return with_lost_sends(with_earlier_arrival(question, step), step)
    return with_rounds(_of_commit(words, step), step)


def _of_commit(words: Words, step: Step) -> Words:
    requests = [request for entry in step.applied for request in requests_in(entry.command)]
    is_commit = step.effect == "commit" and step.new.role == step.old.role == "leader"
    if not (is_commit and step.old.keyspace and step.new.keyspace and len(requests) == 1):
        return words
    commands = [entry for entry in step.applied if entry.command]
    if len(commands) > 1:  # the others are not v3's
        return words
    entries = entries_noun(commands, [step.name])
    outcome = ", and ".join(_changes(step.old.keyspace, step.new.keyspace)) or "changes nothing"
    template = "{who} commits {entries}, which {outcome}."
    caption = compose(template, entries=entries, outcome=outcome, who=members(step.name))
    rule = _rule_of(requests[0], has_failed=step.new.keyspace.history == step.old.keyspace.history)
    return Words(caption, f"{words.rule} {rule}", topic=words.topic)


def _rule_of(message: object, *, has_failed: bool) -> str:
    match message:
        case api.Put() if has_failed:
            return REJECTED_PUT
        case api.Txn(compares):
            targets = {compare.target for compare in compares}
            notes = (text for target, text in TARGETS.items() if target in targets)
            return " ".join([RULES[api.Txn], *notes])
    return RULES[type(message)]


def _of_request(words: Words, step: Step, request: Request, requests: Sequence[Request]) -> Words:
    assert step.new.keyspace is not None
    if step.cause == "request":
        words = words._replace(facts=())  # they are about HTTP
        own = describe_asking(step) or describe_request(request)
        own = own and with_lost_sends(own, step)
    elif request.response == TIMEOUT and is_read(request.message):  # even if it is a transaction
        own = describe_response(replace(request, verb="get"), step.new.keyspace, requests)
    else:
        own = describe_response(request, step.new.keyspace, requests)
    if own:
        words = own._replace(label=own.label or words.label)
    if words.topic == "compaction":
        return words._replace(rule=CANCELED)
    if is_read(request.message):
        return words._replace(rule=RULES[api.Range])
    has_failed = request.response.state == "failed"
    return words._replace(rule=_rule_of(request.message, has_failed=has_failed))


def _of_expiry(step: Step, lease: int, requests: Sequence[Request], now_ms: int) -> Words:
    """Its age is known if a client of this run has granted or renewed it."""
    assert step.new.keyspace is not None
    name = lease_name(lease).capitalize()
    age = ""
    for request in requests:
        result = request.response.v3
        if isinstance(request.message, api.TimeLeft):  # it restarts no clock
            continue
        if result and result.lease and result.lease.id == lease and request.answered_ms:
            name = f"{lease_name(lease).capitalize()} (TTL {result.lease.ttl} s)"
            age = f" after {(now_ms - request.answered_ms) / 1000:.1f} s"
    template = "{0} runs out{1}, so {who} proposes to revoke it."
    caption = compose(template, name, age, who=members(step.name))
    return Words(caption, f"{RULES[api.Revoke]} {EXPIRY}", "lease expires", "lease")


def _changes(old: Keyspace, new: Keyspace) -> Iterator[str]:
    for lease in new.leases.keys() - old.leases.keys():
        yield f"creates {lease_name(lease)}"
    if new.compacted != old.compacted:
        yield f"drops {count(len(old.history) - len(new.history), 'old version')}"
    deleted = [version for version in new.since(old) if version.value is None]
    if deleted:
        yield f"deletes {count(len(deleted), 'key')} at revision {deleted[-1].revision}"
    elif new.revision != old.revision:
        yield f"becomes revision {new.revision}"
    elif old.leases.keys() - new.leases.keys():
        yield "ends it"
    elif new.compacted == old.compacted and new.history != old.history:
        yield "changes the history without a new revision"
