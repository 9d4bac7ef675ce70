"""The v3 checks: would a single machine executing requests serially respond the same way?

    watched     revision 41: a=c1-7        42: a and b=c1-8         43: a deleted
    answered    put a=c1-7: 41             read all at 42: a=c1-8, b=c1-8

The watcher of all keys provides the complete history, in which no revision may be missing. That
determines the state at each revision, and every response must match the state at its revision. A
write was lost if its revision shows something else. Finally, no request may get a revision that was
already out of date when it was sent.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from learnetcd.client.v3.answer import Change, in_bytes
from learnetcd.core.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest
from learnetcd.verification.fault_injection.index_order import backwards, shared
from learnetcd.verification.fault_injection.v3.history import V3Answer, V3History
from learnetcd.verification.fault_injection.v3.lease_times import broken_leases
from learnetcd.verification.fault_injection.v3.lock_holders import LOCK, overlaps
from learnetcd.verification.fault_injection.v3.one_machine import Keys, carry_out, put
from learnetcd.verification.fault_injection.v3.watchers import EVERYTHING


def findings(history: V3History) -> Iterator[str]:
    """All errors."""
    changes = history.watched.get(EVERYTHING, [])
    past: list[Keys] = [{}, {}]  # an empty store has revision 1
    yield from replay(changes, past)
    for prefix, seen in history.watched.items():
        yield from missed(prefix, seen, changes)
    yield from doubled([one for one in changes if not one.pair.key.startswith(f"{LOCK}/")])
    yield from vanished(history, changes, past)
    yield from shared(history.heard)
    yield from backwards(history.heard)
    for one in history.heard:
        yield from misanswered(one, past)
    yield from broken_leases(history, changes)
    yield from overlaps(history.holds)


def replay(changes: Sequence[Change], past: list[Keys]) -> Iterator[str]:
    """Compute the state at each revision, and report any errors in the order of events."""
    for change in changes:
        pair, key = change.pair, in_bytes(change.pair.key)
        if not len(past) - 1 <= pair.mod_revision <= len(past):
            yield f"a v3 watcher saw revision {pair.mod_revision} after {len(past) - 1}"
        while len(past) <= pair.mod_revision:
            past.append(dict(past[-1]))
        keys = past[pair.mod_revision]
        if change.is_removal:
            if keys.pop(key, None) is None:
                yield f"revision {pair.mod_revision} deletes {pair.key}, which does not exist"
            continue
        request = PutRequest(key, in_bytes(pair.value), pair.lease)
        keys[key] = put(keys.get(key), request, pair.mod_revision)
        versions = keys[key].create_revision, keys[key].version
        if versions != (pair.create_revision, pair.version):
            yield f"{pair} was created at revision {versions[0]}, and this is version {versions[1]}"


def missed(prefix: str, seen: Sequence[Change], changes: Sequence[Change]) -> Iterator[str]:
    """A watcher must see all events of its keys, once and in order."""
    expected = [one for one in changes if one.pair.key.startswith(prefix)]
    if list(seen) != expected:
        pairs = zip([*seen, None], [*expected, None], strict=False)
        odd, right = next(pair for pair in pairs if pair[0] != pair[1])
        yield f"the v3 watcher of {prefix!r} saw {odd} instead of {right}"


def doubled(changes: Sequence[Change]) -> Iterator[str]:
    """Each value belongs to one request, which must be applied at most once."""
    done: dict[str, int] = {}
    for change in changes:
        revision = change.pair.mod_revision
        if not change.is_removal and done.setdefault(change.pair.value, revision) != revision:
            yield f"the request that writes {change.pair.value} was applied twice"


def vanished(history: V3History, changes: Sequence[Change], past: Sequence[Keys]) -> Iterator[str]:
    """A key may disappear only through a delete, or with the lease from its last put."""
    deletes = (one for one in history.heard if isinstance(one.asked, DeleteRangeRequest))
    asked_for = {one.index for one in deletes if one.done}
    open_deletes = history.open_deletes.copy()
    for change in changes:
        revision, key = change.pair.mod_revision, in_bytes(change.pair.key)
        before = past[revision - 1].get(key)
        if change.is_removal and revision not in asked_for and before and not before.lease:
            open_deletes[key] -= 1
            if open_deletes[key] < 0:
                yield f"{before} was deleted at revision {revision}, but no client requested that"


def misanswered(one: V3Answer, past: Sequence[Keys]) -> Iterator[str]:
    """A response must match the state at its revision, and its changes must be present."""
    if one.index >= len(past):
        yield f"acknowledged but lost: {one}"
        return
    asked_at = one.index - 1 if one.done else one.index
    if isinstance(one.asked, RangeRequest) and one.asked.revision:
        asked_at = one.asked.revision
    keys = dict(past[asked_at])
    expected = carry_out(keys, one.asked, one.index)
    if one.told != expected:
        yield f"at {one.index}, {one.client} got {one.told} instead of {expected} for {one.asked}"
    elif one.done and keys != past[one.index]:
        yield f"acknowledged but lost: {one}"
