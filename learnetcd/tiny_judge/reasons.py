"""Which rule of the v3 store a copy has broken, going by the first field that differs.

A reason never depends on what its run was meant to test. Where a response would fit several
mistakes, a variation of the run decides between them. If no rule fits, there is no reason.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.api import COMPACTED, FUTURE_REVISION, KeyValue
from learnetcd.tiny_judge.comparison import Difference, play
from learnetcd.tiny_judge.contents import Contents, find_origin, step_pairs
from learnetcd.tiny_judge.recording import Message, operations
from learnetcd.tiny_judge.replay import Outcome, Step
from learnetcd.tiny_judge.short_runs import ALL, DELETE_A, GET_ALL, PUT_A, PUT_A_AGAIN, PUT_B
from learnetcd.tiny_judge.symptoms import first_wrong_watcher, show
from learnetcd.tiny_judge.symptoms import version_name as at
from learnetcd.tiny_judge.wording import describe
from learnetcd.util.text import join_truncated

LARGE_LIMIT = 99
PUT_RULES = {
    "create_revision": "A key has the create revision of the put that created it.",
    "version": "A key's version counts the puts since it was created.",
    "lease": "A put replaces a key's lease along with its value.",
}


class Reason(NamedTuple):
    """A broken rule."""

    text: str
    method: str
    """The method of the original that keeps it, or "" if several do."""
    step: Step
    """The first that breaks it. It may come before the wrong response."""


@dataclass(frozen=True)
class _Case:
    """The first step that differs, with the contents of both stores after it."""

    difference: Difference
    earlier: list[Message]
    request: Any
    expected: Outcome
    actual: Outcome
    before: Contents
    their_before: Contents
    ours: Contents
    theirs: Contents

    def made(self, contents: Contents) -> list[KeyValue]:
        """The changes that the step has added to a history."""
        return contents.history[len(self.before.history) :]

    def passes(self, steps: Sequence[Message]) -> bool:
        """Whether the copy is right in another run. A recording of Kubernetes is not varied."""
        return not self.difference.recording.snapshot and not play(self.difference.code, steps)

    def passes_alone(self, *steps: Message) -> bool:
        """Whether the copy is right in a short run that tests one rule, whatever run has failed."""
        return not play(self.difference.code, steps)


def find_reason(difference: Difference) -> Reason | None:
    """The rule that the copy has broken, if one fits."""
    pairs = list(step_pairs(difference))
    *earlier, (step, found, ours, theirs) = pairs[: find_origin(pairs) + 1]
    before, their_before = (earlier[-1].ours, earlier[-1].theirs) if earlier else (Contents(),) * 2
    is_start_unknown = not earlier and difference.recording.snapshot
    if found.outcome.crash or is_start_unknown or not theirs or not their_before:
        return None
    messages = [pair.expected.record.message for pair in earlier]
    outcomes, contents = (step.outcome, found.outcome), (before, their_before, ours, theirs)
    method, text = _explain(_Case(difference, messages, step.record.message, *outcomes, *contents))
    blamed = {_rules_of(name) for name in difference.methods}
    if not text or (method and blamed and method not in blamed):
        return None
    return Reason(text, method, step)


def _rules_of(name: str) -> str:
    """The method whose rules a method, such as `Store.holds`, helps to keep."""
    owner, _, method = name.partition(".")
    if owner != "Store":
        return "poll"
    return "txn" if method == "holds" else method


def _explain(case: _Case) -> tuple[str, str]:
    """Return a method and a rule."""
    expected, actual = case.expected, case.actual
    has_right_response = case.ours == case.theirs and expected.response == actual.response
    if has_right_response and (expected.response or not isinstance(case.request, api.Request)):
        return _explain_previous(case) or ("poll", _explain_poll(case))
    match case.request:
        case api.Range() if expected.error != actual.error:
            return "range", _explain_read_error(case)
        case api.Compact():
            return "compact", _explain_compaction(case)
        case api.Revoke():
            return "revoke", _explain_revocation(case)
        case api.Range() | api.Put() | api.Delete() | api.Txn():
            return _explain_operations(case)
    return "", ""


def _without(kvs: Sequence[KeyValue], others: Sequence[KeyValue]) -> list[KeyValue]:
    """The changes that another list lacks, whatever their other fields."""
    known = _changes(others)
    return [kv for kv, change in zip(kvs, _changes(kvs), strict=True) if change not in known]


def _changes(kvs: Sequence[KeyValue]) -> list[tuple[str, int]]:
    return [(kv.key, kv.mod_revision) for kv in kvs]


def _keys(kvs: Sequence[KeyValue]) -> list[str]:
    return [show(kv.key) for kv in kvs]


# --- transactions, and the operations in them -----------------------------------------------------


def _explain_operations(case: _Case) -> tuple[str, str]:
    expected, actual = case.expected.response, case.actual.response
    if case.expected.error == api.LEASE_NOT_FOUND:
        cause = "Here a put names a lease that does not exist."
        if case.actual.error != case.expected.error:
            return "txn", f"{cause} An operation's `RequestError` must reach the client unchanged."
        if case.ours != case.theirs:
            return "txn", f"{cause} After an error, undo this transaction's changes, and only them."
    if expected and not expected.succeeded and case.actual.error:
        unconditional = api.Txn(success=case.request.failure)
        if case.passes([*case.earlier, unconditional]):
            return "txn", "A false condition is not an error: the transaction performs `failure`."
    if not expected or not actual:
        return "", ""
    if text := _explain_txn(case, expected, actual):
        return "txn", text
    for one, other in zip(case.made(case.ours), case.made(case.theirs), strict=True):
        for name, rule in PUT_RULES.items():
            if one.version and getattr(one, name) != getattr(other, name):
                return "put", rule
    branch = operations(case.request, expected.succeeded)
    for number, (ours, theirs) in enumerate(zip(expected.results, actual.results, strict=True)):
        if ours != theirs and isinstance(read := branch[number], api.Range):
            return "range", _explain_read(case, branch[:number], read, ours, theirs)
    return "", ""


def _explain_txn(case: _Case, expected: api.Response, actual: api.Response) -> str:
    branch = "success" if expected.succeeded else "failure"
    if not getattr(case.request, "compares", ()):
        verdict = "A request without conditions succeeds"
    elif expected.succeeded:
        verdict = "Every condition holds before the first operation, so the transaction succeeds"
    else:
        verdict = "A transaction succeeds only if all of the conditions hold, so this one fails"
    if expected.succeeded != actual.succeeded:
        return f"{verdict}. Yours reports the opposite."
    ours, theirs = case.made(case.ours), case.made(case.theirs)
    if _keys(ours) != _keys(theirs):
        return (
            f"{verdict}. It performs each operation of `{branch}` once, in order, which changes "
            f"the keys {describe(_keys(ours))}. Yours changes {describe(_keys(theirs))}."
        )
    if len({kv.mod_revision for kv in theirs}) > 1:
        return "All writes of a transaction share one revision. Yours gives them several."
    if _changes(ours) != _changes(theirs):
        return (
            f"The store was at revision {case.before.revision}, so the writes belong to revision "
            f"{ours[0].mod_revision}. Yours writes {at(theirs[0])}."
        )
    if len(expected.results) != len(actual.results):
        return f"The response needs one result for each operation of `{branch}`."
    if case.ours.revision != case.theirs.revision:
        if not ours:
            return "A transaction that changes no key creates no revision."
        return "A transaction that changes keys increases the revision by one, however many it has."
    if expected.revision != actual.revision:
        return "The response has the store's revision, as it is after the transaction."
    return ""


# --- reads ----------------------------------------------------------------------------------------


def _explain_read_error(case: _Case) -> str:
    revision = case.request.revision
    if text := _explain_future(case):
        return text
    if case.expected.error == COMPACTED:
        return (
            f"Revision {revision} is before the compacted revision, {case.ours.compact_revision}, "
            "which is an error: COMPACTED."
        )
    if case.actual.error != COMPACTED:
        return ""
    if not revision:
        return "Revision 0 means now, which is never compacted."
    return f"Only the revisions before the compacted one are gone, so {revision} can still be read."


def _explain_future(case: _Case) -> str:
    revision, now = case.request.revision, case.before.revision
    if case.expected.error == FUTURE_REVISION:
        return f"The store has not reached revision {revision}, which is an error: FUTURE_REVISION."
    if case.actual.error == FUTURE_REVISION:
        return f"The store is at revision {now}, so revision {revision} is not in the future."
    return ""


def _explain_read(
    case: _Case,
    earlier: list[api.Operation],
    read: api.Range,
    expected: api.Result,
    actual: api.Result,
) -> str:
    ours, theirs = expected.kvs, actual.kvs
    writes = [each for each in earlier if not isinstance(each, api.Range)]
    if writes:
        if case.passes([*case.earlier, *writes, read]):
            return "A transaction must see its own writes, which `self.revision` does not count."
        return ""
    for extra in _without(theirs, ours):
        if text := _explain_extra_key(read, extra, case.before.history):
            return text
    missing = _without(ours, theirs)
    if read.limit and (_is_limit_to_blame(case, read) if missing else len(theirs) > read.limit):
        return (
            f"A limit of {read.limit} keeps only the first {read.limit} of the keys that exist, "
            "once they are sorted by name."
        )
    if missing:
        return _explain_missing_key(case, read, missing[0])
    if _without(theirs, ours):
        return ""
    if len(ours) != len(theirs):
        return "A read returns each key once."
    if _keys(ours) != _keys(theirs):
        return "Keys are returned in the order of their names, byte by byte."
    if expected.count == actual.count:
        return ""
    if actual.count == len(ours):
        return "Despite a limit, the count is that of all the matching keys."
    return "The count is that of the requested keys that exist, each once."


def _is_limit_to_blame(case: _Case, read: api.Range) -> bool:
    if case.difference.recording.snapshot:
        writes, get_first = (PUT_B, PUT_A), api.Range(ALL, limit=1)
        return case.passes_alone(*writes, GET_ALL) and not case.passes_alone(*writes, get_first)
    return case.passes([*case.earlier, replace(read, limit=LARGE_LIMIT)])


def _explain_extra_key(read: api.Range, extra: KeyValue, history: list[KeyValue]) -> str:
    if extra.key not in read.keys:
        return f"A read returns only the requested keys, and {show(extra.key)} is not one of them."
    if 0 < read.revision < extra.mod_revision:
        return f"A read at revision {read.revision} sees no later change, such as {at(extra)}."
    if not extra.version:
        return f"{at(extra)} is a tombstone, which is neither returned nor counted."
    latest = {kv.key: kv for kv in history if not 0 < read.revision < kv.mod_revision}
    last = latest.get(extra.key)
    if last is None or last.mod_revision <= extra.mod_revision:
        return ""
    if not last.version:
        return f"A tombstone hides the older versions of its key, and {at(last)} is one."
    return f"A read returns only the latest version that it can see, which is {at(last)}."


def _explain_missing_key(case: _Case, read: api.Range, kv: KeyValue) -> str:
    if case.request == read:
        filled = [replace(s, value="1") if isinstance(s, api.Put) else s for s in case.earlier]
        if not kv.value and case.passes([*filled, read]):
            return "A key with an empty value exists too. Only version 0 marks a tombstone."
        if not read.limit and case.passes([*case.earlier, replace(read, limit=LARGE_LIMIT)]):
            return "A limit of 0 means no limit."
        now = replace(read, revision=case.before.revision)
        if not read.revision and case.passes([*case.earlier, now]):
            return "Revision 0 means now."
    when = f"At revision {read.revision}, " if read.revision else ""
    return f"{when}{at(kv)} is the latest version of a requested key, so the read must return it."


# --- watches --------------------------------------------------------------------------------------


def _events(case: _Case) -> tuple[list[api.Event], list[api.Event]]:
    name = first_wrong_watcher(case.expected, case.actual)
    return case.expected.events.get(name, []), case.actual.events.get(name, [])


def _explain_previous(case: _Case) -> tuple[str, str] | None:
    for ours, theirs in zip(*_events(case), strict=False):
        if ours.kv != theirs.kv:
            break
        if ours.previous and ours.previous != theirs.previous:
            rule = "A watcher may ask for the version that each change has replaced."
            return "", f"{rule} The `previous` of {at(ours.kv)} is {at(ours.previous)}."
    return None


def _explain_poll(case: _Case) -> str:
    name = first_wrong_watcher(case.expected, case.actual) or case.difference.found.record.watcher
    records = (step.record for step in case.difference.steps if step.record.watcher == name)
    watches = [record.message for record in records if isinstance(record.message, api.Watch)]
    if isinstance(case.request, api.Watch):
        needed = position = case.request.start_revision or case.before.revision + 1
    elif name in case.before.positions and name in case.their_before.positions:
        needed, position = case.before.positions[name], case.their_before.positions[name]
    else:
        return ""
    compacted = case.before.compact_revision
    ours, theirs = ([event.kv for event in events] for events in _events(case))
    extra, missing = _without(theirs, ours), _without(ours, theirs)
    if position > needed and (missing or case.expected.error):
        return (
            f"Your watcher's `next_revision` was already {position}, although it had yet to get "
            f"revision {needed}. No revision may be skipped."
        )
    if case.expected.error:
        return (
            f"The watcher needs revision {needed}, but the store is compacted at {compacted}. "
            "There may be a gap, which is an error: COMPACTED."
        )
    if extra and extra[0].key not in watches[-1].keys:
        return f"A watcher receives only the changes to its own keys, and {at(extra[0])} isn't one."
    if position < needed and (extra or position < compacted):
        if position < watches[-1].start_revision:
            return (
                f"This watch starts at revision {needed}, which the store had not reached. A poll "
                f"must not move it back, but yours has set `next_revision` to {position}."
            )
        return (
            f"The last poll covered every revision before {needed}, but left `next_revision` at "
            f"{position}. Move past them all, even those that changed none of the watcher's keys."
        )
    if case.actual.error:
        return (
            f"The watcher needs only the revisions from {needed} on. The store has all of those, "
            "because a compaction keeps its own revision and the later ones."
        )
    if extra:
        return f"The client needs only the changes from revision {needed} on, not {at(extra[0])}."
    if missing:
        return _explain_omission(case, missing[0], needed)
    if _changes(ours) != _changes(theirs):
        return "A watcher receives each change once, in the order of the history."
    return ""


def _explain_omission(case: _Case, kv: KeyValue, needed: int) -> str:
    rule = f"A watcher receives every change to its keys from revision {needed} on"
    omission = f"Yours omits {at(kv)}."
    watch = api.Watch(ALL, 2)
    reports_puts = case.passes_alone(PUT_A, PUT_A_AGAIN, watch)
    if not kv.version and reports_puts and not case.passes_alone(PUT_A, DELETE_A, watch):
        return f"{omission} A delete is an event too."
    if kv.mod_revision == needed and not case.passes_alone(PUT_A, watch):
        return f"{rule}, including that revision. {omission}"
    uncompacted = [step for step in case.difference.messages if not isinstance(step, api.Compact)]
    if case.before.compact_revision and case.passes(uncompacted):
        return f"{rule}. {omission} Without the compaction, which shortens `history`, it is right."
    return f"{rule}. {omission}"


# --- compactions and leases -----------------------------------------------------------------------


def _explain_compaction(case: _Case) -> str:
    revision, ours, theirs = case.request.revision, case.ours, case.theirs
    if case.expected.error != case.actual.error:
        if text := _explain_future(case):
            return text
        if case.expected.error:
            return "Compacting at the compacted revision or before it is an error: COMPACTED."
        is_refused = case.actual.error == COMPACTED
        return f"Revision {revision} has not been compacted yet." if is_refused else ""
    if case.expected.error:
        return "A compaction that fails must change nothing."
    for lost in _without(ours.history, theirs.history):
        if lost.mod_revision >= revision:
            return (
                f"Your compaction drops {at(lost)}. A watch may start at the compacted revision, "
                f"so every event from there on stays{'' if lost.version else ', even a delete'}."
            )
        return (
            f"Your compaction drops {at(lost)}. A read at the compacted revision or later returns "
            f"what it did before, and at revision {revision} that includes this version."
        )
    for kept in _without(theirs.history, ours.history):
        kind = "version that was replaced or deleted by" if kept.version else "tombstone before"
        return f"Your compaction keeps {at(kept)}. A {kind} revision {revision} must go."
    if ours.compact_revision != theirs.compact_revision:
        return f"Set `compact_revision` to {revision}, so that a read of an earlier one fails."
    if ours.revision != theirs.revision:
        return "A compaction changes no key, so it creates no revision."
    if len(ours.history) != len(theirs.history):
        return "The history must still have each change once."
    for one, other in zip(ours.history, theirs.history, strict=True):
        if at(one) != at(other):
            return (
                f"Your compaction puts {at(other)} before {at(one)}. A watch follows the history, "
                "so the changes must stay in the order in which they were made."
            )
    return ""


def _explain_revocation(case: _Case) -> str:
    if case.expected.error and case.expected.error != case.actual.error:
        return "Revoking a lease that does not exist is an error: LEASE_NOT_FOUND."
    if case.actual.error:
        return ""
    ours, theirs = case.made(case.ours), case.made(case.theirs)
    if ours and case.theirs == case.before:
        return "A revocation ends the lease, and deletes its keys. Yours changes nothing."
    leases = {kv.key: kv.lease for kv in case.before.history}  # each key's current one

    def with_lease(kv: KeyValue) -> str:
        lease = leases.get(kv.key)
        return f"{show(kv.key)} ({f'lease {lease}' if lease else 'no lease'})"

    if extra := [kv for kv in theirs if show(kv.key) not in _keys(ours)]:
        return (
            f"Only the keys whose current version has lease {case.request.id} are deleted with "
            f"it. Yours also deletes {join_truncated(extra, 1, with_lease)}."
        )
    if kept := [key for key in _keys(ours) if key not in _keys(theirs)]:
        return f"Every key that has the lease is deleted with it. Yours keeps {kept[0]}."
    if len({kv.mod_revision for kv in theirs}) > 1:
        return "All keys of a lease are deleted in one revision."
    if _keys(ours) != _keys(theirs):
        return "Delete each key once, in the order of the names, so that all members agree."
    if _changes(ours) != _changes(theirs) or case.ours.revision != case.theirs.revision:
        if not ours:
            return "A lease without keys ends without a new revision."
        return f"The deletes make one new revision, {case.ours.revision}, which the store then has."
    return "A revoked lease is gone from `leases`." if case.request.id in case.theirs.leases else ""
