"""Which rule of the v3 store a copy has broken, going by the first field that differs.

A reason never depends on what its run was meant to test. Where a response would fit several
mistakes, a variation of the run decides between them. If no rule fits, there is no reason.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Any, NamedTuple

from learnetcd.checks.tiny.v3_difference import Change, Contents, Difference, Outcome
from learnetcd.checks.tiny.v3_steps import (
    OPERATIONS,
    POLL,
    WATCH_ALL,
    covers,
    describe,
    operations,
    show,
)
from learnetcd.etcd.wire.rpcpb import errors, kv, lease, values
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest

COMPACTED = errors.COMPACTED.message
FUTURE = errors.FUTURE_REVISION.message
NO_LEASE = errors.LEASE_NOT_FOUND.message
LARGE_LIMIT = 99
PUT_RULES = {
    "create_revision": "A key keeps its create revision until it is deleted.",
    "version": "A key's version counts the puts since it was created.",
    "lease": "A put replaces a key's lease along with its value.",
}


class Reason(NamedTuple):
    """A broken rule, and the method of the original that keeps it."""

    method: str
    text: str


@dataclass(frozen=True)
class _Case:
    """The first step that differs."""

    earlier: list[Any]
    step: Any
    expected: Outcome
    actual: Outcome
    before: Contents
    position: int
    """The `next_revision` of the copy's watcher before the step."""
    passes: Callable[[Sequence[Any]], bool]

    def made(self, outcome: Outcome) -> list[Change]:
        """The changes that the step has added to a history."""
        return list(outcome.contents.history[len(self.before.history) :])


def explain(difference: Difference, passes: Callable[[Sequence[Any]], bool]) -> Reason | None:
    """`passes` tells whether the copy agrees with etcd in another run."""
    *earlier, (step, expected, actual) = difference.exchanges[: difference.cause + 1]
    if actual.has_crashed:
        return None
    before = earlier[-1].expected.contents if earlier else Contents()
    position = (earlier[-1].actual.contents if earlier else before).next_revision
    case = _Case([each.step for each in earlier], step, expected, actual, before, position, passes)
    if isinstance(step, (*OPERATIONS, kv.TxnRequest)):
        return _explain_request(case)
    if isinstance(step, kv.CompactionRequest):
        return _reason("compact", _explain_compaction(case))
    if isinstance(step, lease.LeaseRevokeRequest):
        return _reason("revoke", _explain_revocation(case))
    return _reason("poll", _explain_poll(case)) if step == POLL else None


def _reason(method: str, text: str) -> Reason | None:
    return Reason(method, text) if text else None


def _without[Item](items: Sequence[Item], others: Sequence[Item]) -> list[Item]:
    return [item for item in items if item not in others]


# --- transactions, and the operations in them -----------------------------------------------------


def _explain_request(case: _Case) -> Reason | None:
    expected, actual = case.expected, case.actual
    if isinstance(case.step, kv.RangeRequest) and expected.error != actual.error:
        return _reason("range", _explain_read_error(case))
    if text := _explain_txn(case):
        return Reason("txn", text)
    if expected.error or actual.error or case.made(expected) != case.made(actual):
        return None
    branch = operations(case.step, expected.succeeded)
    for at, (ours, theirs) in enumerate(zip(expected.results, actual.results, strict=True)):
        if describe(ours) != describe(theirs) and isinstance(ours, kv.RangeResponse):
            return _explain_read(case, branch[: at + 1], ours, theirs)
    return None


def _explain_txn(case: _Case) -> str:
    expected, actual = case.expected, case.actual
    if expected.error == NO_LEASE:
        cause = "Here a put names a lease that does not exist."
        if not actual.error:
            return f"{cause} An operation's `RequestError` must reach the client."
        if actual.contents.essence != expected.contents.essence:
            return f"{cause} After an error, undo this transaction's changes, and only those."
    if expected.error or actual.error:
        return ""
    branch = "success" if expected.succeeded else "failure"
    conditions = len(getattr(case.step, "compare", ()))
    if not conditions:
        verdict = "A request without conditions succeeds"
    elif expected.succeeded:
        verdict = "Every condition holds before the first operation, so the transaction succeeds"
    else:
        verdict = "A transaction succeeds only if all of the conditions hold, so this one fails"
    if expected.succeeded != actual.succeeded:
        return f"{verdict}. Yours reports the opposite."
    ours, theirs = case.made(expected), case.made(actual)
    if [each.key for each in ours] != [each.key for each in theirs]:
        keys = [describe(tuple(show(each.key) for each in made)) for made in (ours, theirs)]
        return (
            f"{verdict}. It performs each operation of `{branch}` once, in order, which changes "
            f"the keys {keys[0]}. Yours changes {keys[1]}."
        )
    if len({each.revision for each in theirs}) > 1:
        return "All writes of a transaction share one revision. Yours gives them several."
    if len(expected.results) != len(actual.results) or None in actual.results:
        return f"The response needs one result for each operation of `{branch}`."
    if expected.contents.revision != actual.contents.revision:
        if not ours:
            return "A transaction that changes no key creates no revision."
        return "A transaction that changes keys increases the revision by one, however many it has."
    if expected.revision != actual.revision:
        return "The response has the store's revision, as it is after the transaction."
    return ""


# --- reads ----------------------------------------------------------------------------------------


def _explain_read_error(case: _Case) -> str:
    revision, store = case.step.revision, case.before
    if text := _explain_future(case):
        return text
    if case.expected.error == COMPACTED:
        return (
            f"Revision {revision} is before the compacted revision, {store.compact_revision}, "
            "which is an error: COMPACTED."
        )
    if case.actual.error != COMPACTED:
        return ""
    if not revision:
        return "Revision 0 means now, which is never compacted."
    return f"Only the revisions before the compacted one are gone, so {revision} can still be read."


def _explain_future(case: _Case) -> str:
    revision, now = case.step.revision, case.before.revision
    if case.expected.error == FUTURE:
        return f"The store has not reached revision {revision}, which is an error: FUTURE_REVISION."
    if case.actual.error == FUTURE:
        return f"The store is at revision {now}, so revision {revision} is not in the future."
    return ""


def _explain_read(
    case: _Case, performed: list[Any], expected: kv.RangeResponse, actual: kv.RangeResponse
) -> Reason | None:
    *earlier, read = performed
    ours, theirs = (list(map(_as_change, each.kvs)) for each in (expected, actual))
    writes = [each for each in earlier if not isinstance(each, kv.RangeRequest)]
    own = [each for each in case.made(case.expected) if any(covers(w, each.key) for w in writes)]
    history = [*case.before.history, *own]
    latest = {c.key: c for c in history if not read.revision or c.revision <= read.revision}
    wrong = [*_without(theirs, ours), *_without(ours, theirs)]
    if wrong and latest.get(wrong[0].key) in own and case.passes([*case.earlier, *writes, read]):
        text = "A transaction must see its own writes, which `self.revision` does not count yet."
        return Reason("range", text)
    if extra := _without(theirs, ours):
        return _reason("range", _explain_extra_key(read, extra[0], latest))
    if missing := _without(ours, theirs):
        return Reason("range", _explain_missing_key(case, read, missing[0]))
    if len(ours) != len(theirs):
        return Reason("range", "A read returns each key once.")
    if ours != theirs:
        return Reason("range", "Keys are returned in the order of their names, byte by byte.")
    if expected.count != actual.count:
        if actual.count == len(ours):
            return Reason("range", "Despite a limit, the count is that of all the matching keys.")
        return Reason("range", "The count is that of the requested keys that exist, each once.")
    for one, other in zip(expected.kvs, actual.kvs, strict=True):
        for name, rule in PUT_RULES.items():
            if getattr(one, name) != getattr(other, name):
                return Reason("put", rule)
    return None


def _explain_extra_key(read: kv.RangeRequest, extra: Change, latest: dict[bytes, Change]) -> str:
    if not covers(read, extra.key):
        return f"A read returns only the requested keys, and {show(extra.key)} is not one of them."
    if 0 < read.revision < extra.revision:
        return f"A read at revision {read.revision} sees no later change, such as {extra}."
    if extra.is_delete:
        return f"{extra} is a tombstone, which is neither returned nor counted."
    last = latest.get(extra.key)
    if last is None or last.revision < extra.revision:
        return ""
    if last.is_delete:
        return f"A tombstone hides the older versions of its key, and {last} is one."
    if last != extra:
        return f"A read returns only the latest version that it can see, which is {last}."
    return f"A limit of {read.limit} keeps only the first {read.limit} of the keys, by name."


def _explain_missing_key(case: _Case, read: kv.RangeRequest, missing: Change) -> str:
    if case.step == read:
        filled = [_with_value(step) for step in case.earlier]
        if filled != case.earlier and case.passes([*filled, read]):
            return "A key with an empty value exists too. Only version 0 marks a tombstone."
        if not read.limit and case.passes([*case.earlier, replace(read, limit=LARGE_LIMIT)]):
            return "A limit of 0 means no limit."
        now = replace(read, revision=case.before.revision)
        if not read.revision and case.passes([*case.earlier, now]):
            return "Revision 0 means now."
    when = f"At revision {read.revision}, " if read.revision else ""
    return f"{when}{missing} is the latest version of a requested key, so the read must return it."


def _with_value(step: Any) -> Any:  # noqa: ANN401
    return replace(step, value=step.value or b"1") if isinstance(step, kv.PutRequest) else step


def _as_change(version: values.KeyValue) -> Change:
    return Change(version.mod_revision, version.key, not version.version)


# --- watches --------------------------------------------------------------------------------------


def _explain_poll(case: _Case) -> str:
    needed, compacted = case.before.next_revision, case.before.compact_revision
    watches = [step for step in case.earlier if isinstance(step, WatchCreateRequest)]
    watch = [WATCH_ALL, *watches][-1]
    ours, theirs = ([_as_change(e.kv) for e in o.events] for o in (case.expected, case.actual))
    extra, missing = _without(theirs, ours), _without(ours, theirs)
    if case.position > needed and (missing or case.expected.error):
        return (
            f"An earlier poll moved `next_revision` to {case.position}, although the store had yet "
            f"to make revision {needed}. No revision may be skipped."
        )
    if case.expected.error:
        return (
            f"The watcher needs revision {needed}, but the store is compacted at {compacted}. "
            "There may be a gap, which is an error: COMPACTED."
        )
    if extra and not covers(watch, extra[0].key):
        return f"A watcher receives only the changes to its own keys, and {extra[0]} is not one."
    if 0 < case.position < needed and (extra or case.position < compacted):
        if case.position < watch.start_revision:
            return (
                "A watcher may be ahead of its member. It must not move back, or its client would "
                "receive a change that it already has."
            )
        return (
            f"The last poll covered every revision before {needed}, but left `next_revision` at "
            f"{case.position}. Move past them all, even those that changed only other keys."
        )
    if case.actual.error == COMPACTED:
        return (
            f"The watcher needs only the revisions from {needed} on. The store has all of those, "
            "because a compaction keeps its own revision and the later ones."
        )
    if extra:
        return f"The client needs only the changes from revision {needed} on, and not {extra[0]}."
    if missing and not case.actual.error:
        if all(each.is_delete for each in missing) and missing[-1].revision > needed:
            return f"Yours omits {missing[-1]}. A delete is an event too."
        bound = ", including that revision" if missing[0].revision == needed else ""
        return (
            f"A watcher receives every change to its keys from revision {needed} on{bound}. "
            f"Yours omits {missing[0]}."
        )
    if ours != theirs and not case.actual.error:
        return "A watcher receives each change once, in the order of the history."
    return ""


# --- compactions and leases -----------------------------------------------------------------------


def _explain_compaction(case: _Case) -> str:
    revision = case.step.revision
    expected, actual = case.expected.contents, case.actual.contents
    if case.expected.error != case.actual.error:
        if text := _explain_future(case):
            return text
        if case.expected.error:
            return "Compacting at the compacted revision or before it is an error: COMPACTED."
        is_refused = case.actual.error == COMPACTED
        return f"Revision {revision} has not been compacted yet." if is_refused else ""
    if case.expected.error:
        return "A compaction that fails must change nothing."
    for lost in _without(expected.history, actual.history):
        if lost.revision >= revision:
            kind = ", even a delete" if lost.is_delete else ""
            return (
                f"Your compaction drops {lost}. A watch may start at the compacted revision, so "
                f"every event from there on stays{kind}."
            )
        return (
            f"Your compaction drops {lost}. A read at the compacted revision or later returns "
            f"what it did before, and at revision {revision} that includes this version."
        )
    for kept in _without(actual.history, expected.history):
        if kept.is_delete:
            return f"Your compaction keeps {kept}. A tombstone before revision {revision} must go."
        return (
            f"Your compaction keeps {kept}. A version that was replaced or deleted by revision "
            f"{revision} must go."
        )
    if expected.compact_revision != actual.compact_revision:
        return f"Set `compact_revision` to {revision}, so that a read of an earlier one fails."
    if expected.revision != actual.revision:
        return "A compaction changes no key, so it creates no revision."
    return _explain_order(expected, actual) if expected.essence != actual.essence else ""


def _explain_order(expected: Contents, actual: Contents) -> str:
    """A compaction has kept the right changes, but has repeated or moved one."""
    if len(expected.history) != len(actual.history):
        return "The history must still have each change once."
    floor = expected.compact_revision
    for first, second in pairwise(actual.history):
        if second.revision < floor <= first.revision:
            return (
                f"Your compaction puts {first} before {second}. The history must stay oldest "
                "first, because the server finds a watcher's next change by a binary search, "
                f"which can then miss {first}."
            )
    for ours, theirs in zip(expected.history, actual.history, strict=True):
        if ours != theirs and ours.revision >= floor:
            return (
                f"Your compaction puts {theirs} before {ours}. A watch may start at the compacted "
                "revision, and receives the changes in the order in which they were made."
            )
    return ""


def _explain_revocation(case: _Case) -> str:
    expected, actual = case.expected.contents, case.actual.contents
    if case.expected.error != case.actual.error:
        return "Revoking a lease that does not exist is an error." if case.expected.error else ""
    if case.expected.error:
        return ""
    ours, theirs = case.made(case.expected), case.made(case.actual)
    if ours and actual.essence == case.before.essence:
        return "A revocation ends the lease, and deletes its keys. Yours changes nothing."
    our_keys, their_keys = ([each.key for each in made] for made in (ours, theirs))
    for key in _without(their_keys, our_keys):
        if not _was_ever_leased(key, case.earlier):
            return f"Yours deletes {show(key)}, which has never had a lease."
        return (
            f"Yours deletes {show(key)}, which does not have this lease now. Only a key's current "
            "version counts, because a put replaces the lease."
        )
    for key in _without(our_keys, their_keys):
        return f"Every key that has the lease is deleted with it. Yours keeps {show(key)}."
    if len({each.revision for each in theirs}) > 1:
        return "All keys of a lease are deleted in one revision."
    if our_keys != their_keys:
        return "Delete each key once, in the order of the names, so that all members agree."
    if ours != theirs or expected.revision != actual.revision:
        if not ours:
            return "A lease without keys ends without a new revision."
        return f"The deletes make one new revision, {expected.revision}, which the store then has."
    if expected.leases < actual.leases:
        return "A revoked lease is gone from `leases`."
    return ""


def _was_ever_leased(key: bytes, steps: list[Any]) -> bool:
    requests = [each for step in steps for held in (True, False) for each in operations(step, held)]
    return any(isinstance(r, kv.PutRequest) and r.key == key and r.lease for r in requests)
