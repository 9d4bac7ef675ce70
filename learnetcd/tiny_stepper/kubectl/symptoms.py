"""A wrong response in Kubernetes' terms: what was expected, what came, and what that leads to."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain
from typing import NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.replay import UNWRITTEN, Outcome, Step
from learnetcd.tiny_stepper.kubectl.story import (
    POD_TEMPLATE_HASH,
    describe,
    is_event,
    key_of,
    name_of,
)
from learnetcd.util.text import count, join_truncated, printable

MAX_LISTED = 3
CACHE = "kube-apiserver's watch cache"


class Symptom(NamedTuple):
    """Only the part of two outcomes that differs."""

    expected: str
    found: str
    belief: str
    """A sentence about what Kubernetes would then believe."""


def symptom_of(expected: Step, found: Step) -> Symptom:
    """Describe the first difference between two outcomes of one request."""
    ours, theirs = expected.outcome, found.outcome
    if theirs.crash:
        belief = "Every member would stop here, and Kubernetes would get no response."
        if theirs.crash.endswith(UNWRITTEN):
            belief = "Write that method, and the replay goes on."
        return Symptom(describe(expected).detail, printable(theirs.crash), belief)
    if ours.error != theirs.error:
        return _wrong_error(expected, found)
    if ours.response and theirs.response and ours.response != theirs.response:
        return _wrong_response(expected, ours.response, theirs.response)
    return _wrong_events(ours, theirs)


def _wrong_error(expected: Step, found: Step) -> Symptom:
    ours, theirs = (_describe_error(step) for step in (expected, found))
    if expected.outcome.error == api.COMPACTED:
        belief = "Kubernetes would not learn that it must list again, and would miss changes."
    elif found.outcome.error == api.COMPACTED:
        belief = "Kubernetes would believe that a resourceVersion is too old, although it is not."
    elif expected.outcome.error:
        belief = "Kubernetes would not learn why its request cannot be served."
    else:
        belief = "Kubernetes would report an error for a valid request."
    return Symptom(ours, theirs, belief)


def _describe_error(step: Step) -> str:
    error = printable(step.outcome.error.removeprefix("mvcc: "))
    return f"the error “{error}”" if error else "no error"


def _wrong_response(step: Step, ours: api.Response, theirs: api.Response) -> Symptom:
    name = name_of(key_of(step))
    if ours.succeeded != theirs.succeeded:
        return _wrong_branch(step, name, should_hold=ours.succeeded)
    if ours.revision != theirs.revision:
        belief = "Kubernetes would get a resourceVersion that is not the revision of this change."
        if isinstance(step.record.message, api.Range) or not ours.succeeded:
            belief = "Kubernetes expects this request to write nothing, yet the revision changes."
        revisions = (f"the store is then at revision {one.revision}" for one in (ours, theirs))
        return Symptom(next(revisions), next(revisions), belief)
    wanted, got = ([kv for result in one.results for kv in result.kvs] for one in (ours, theirs))
    if wanted != got:
        return Symptom(*_list_both(wanted, got, "key"), _belief_about_keys(step, wanted, got))
    counts = [[result.count for result in one.results] for one in (ours, theirs)]
    if len(counts[0]) != len(counts[1]):
        belief = "Kubernetes would not find the result of each operation that it has sent."
        return Symptom(count(len(counts[0]), "result"), count(len(counts[1]), "result"), belief)
    if counts[0] != counts[1]:
        belief = "Kubernetes would be wrong about how many objects remain after this page."
        return Symptom(f"count is {sum(counts[0])}", f"count is {sum(counts[1])}", belief)
    belief = "Kubernetes would attach its Events to a lease that is not as it has asked."
    return Symptom(str(ours.lease), printable(str(theirs.lease)), belief)


def _wrong_branch(step: Step, name: str, *, should_hold: bool) -> Symptom:
    succeeds, fails = "succeeded is True", "succeeded is False"
    match step.record.message:
        case api.Txn([api.Compare(_, target, relation, operand), *_]):
            condition = printable(f"{target} {relation} {operand}")
        case _:
            belief = "Kubernetes would get no result. A request without conditions always succeeds."
            return Symptom(succeeds, fails, belief)
    if should_hold:
        belief = f"Kubernetes would believe that another writer of {name} came first."
        return Symptom(f"{succeeds}, because {condition} holds", fails, belief)
    belief = f"Kubernetes would believe that {name} did not exist yet."
    if operand:
        belief = f"Kubernetes would believe that {name} was still at resourceVersion {operand}."
    return Symptom(f"{fails}, because {condition} fails", succeeds, belief)


def _belief_about_keys(step: Step, wanted: list[api.KeyValue], got: list[api.KeyValue]) -> str:
    right, wrong = ({kv.key: kv for kv in kvs} for kvs in (wanted, got))
    for kv in got:
        if not kv.version:
            return f"Kubernetes would believe that {name_of(kv.key)} exists, but it was deleted."
    for key, kv in right.items():
        if key not in wrong:
            return f"Kubernetes would believe that {name_of(key)} is not there."
        if wrong[key].mod_revision != kv.mod_revision:
            version = wrong[key].mod_revision
            return f"Kubernetes would believe that {name_of(key)} is at resourceVersion {version}."
    for key, kv in wrong.items():
        if key not in right:
            return f"Kubernetes would get {name_of(key)}, although {_why_absent(step, kv, wanted)}."
    if list(right) != list(wrong):
        return "Kubernetes continues a list after its last key, so it would skip or repeat objects."
    return "Kubernetes would get other contents than it has stored."


def _why_absent(step: Step, kv: api.KeyValue, wanted: list[api.KeyValue]) -> str:
    """Why the right response lacks a key."""
    request = step.record.message
    if not isinstance(request, api.Range):
        return "this request should not return it"
    if kv.key not in request.keys:
        return "it has not asked for that key"
    if 0 < request.revision < kv.mod_revision:
        return f"that version was written after revision {request.revision}"
    if 0 < request.limit == len(wanted) and kv.key > wanted[-1].key:
        return f"it has asked for only {count(request.limit, 'key')}"
    return f"it was deleted by revision {request.revision}" if request.revision else "it is deleted"


def _wrong_events(ours: Outcome, theirs: Outcome) -> Symptom:
    names = chain(ours.events, theirs.events)
    name = next(one for one in names if ours.events.get(one) != theirs.events.get(one))
    expected, found = ours.events.get(name, []), theirs.events.get(name, [])
    wanted, got = [event.kv for event in expected], [event.kv for event in found]
    if wanted == got:
        belief = f"{CACHE} would not know what each change has replaced."
        return Symptom("each event has the previous version", "one has another, or none", belief)
    lists = (f"the watcher gets {text}" for text in _list_both(wanted, got, "event"))
    return Symptom(next(lists), next(lists), _belief_about_events(wanted, got))


def _belief_about_events(wanted: list[api.KeyValue], got: list[api.KeyValue]) -> str:
    for kv in wanted:
        if kv in got:
            continue
        name, cache = name_of(kv.key), "A watcher" if is_event(kv.key) else CACHE
        if not kv.version:
            return f"{cache} would keep {name} forever, although etcd has deleted it."
        return f"{cache} would never see this version of {name}, so no controller would react."
    for kv in got:
        if kv not in wanted:
            return (
                f"{CACHE} would take revision {kv.mod_revision} of {name_of(kv.key)} for a new "
                "change, although it has had that one, or does not watch that key."
            )
    return f"{CACHE} would get changes twice, or out of order."


def _list_both(
    wanted: Sequence[api.KeyValue], got: Sequence[api.KeyValue], noun: str
) -> tuple[str, str]:
    """List two lists of versions. If that is ambiguous, show the first pair that differs."""
    texts = _list(wanted, noun), _list(got, noun)
    if texts[0] != texts[1]:
        return texts
    ours, theirs = next(pair for pair in zip(wanted, got, strict=True) if pair[0] != pair[1])
    field = next(name for name, value in vars(ours).items() if vars(theirs)[name] != value)
    first, second = (
        f"{name_of(kv.key)} with {field} {vars(kv)[field]!r:.40}" for kv in (ours, theirs)
    )
    return first, second


def _list(kvs: Sequence[api.KeyValue], noun: str) -> str:
    if not kvs:
        return f"no {noun}"
    return f"{count(len(kvs), noun)}: {join_truncated(kvs, MAX_LISTED, _describe_version)}"


def _describe_version(kv: api.KeyValue) -> str:
    name = POD_TEMPLATE_HASH.sub("-…-", name_of(kv.key))
    return f"{name} {'at' if kv.version else 'deleted at'} {kv.mod_revision}"
