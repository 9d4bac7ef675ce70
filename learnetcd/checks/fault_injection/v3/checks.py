"""The v3 checks: would a single machine executing requests serially respond the same way?

    watched     revision 41: a=c1-7        42: a and b=c1-8         43: a deleted
    answered    put a=c1-7: 41             read all at 42: a=c1-8, b=c1-8

The watcher of all keys provides the complete history, in which no revision may be missing. That
determines the state at each revision, and every response must match the state at its revision. A
write was lost if its revision shows something else. Finally, no request may get a revision that was
already out of date when it was sent.
"""

from collections.abc import Iterator, Sequence
from itertools import zip_longest

from learnetcd.checks.fault_injection.index_order import (
    check_monotonic_indexes,
    check_unique_indexes,
)
from learnetcd.checks.fault_injection.v3.history import V3Exchange, V3History
from learnetcd.checks.fault_injection.v3.lease_times import check_leases
from learnetcd.checks.fault_injection.v3.lock_holders import LOCK, check_mutual_exclusion
from learnetcd.checks.fault_injection.v3.reference_model import Keys, execute_request, put
from learnetcd.checks.fault_injection.v3.watchers import EVERYTHING
from learnetcd.client.v3.results import Change, to_bytes
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest


def check_v3_history(history: V3History) -> Iterator[str]:
    """Run all v3 checks, and yield a message for each error."""
    changes = history.watched.get(EVERYTHING, [])
    states: list[Keys] = [{}, {}]  # indexed by revision; an empty store has revision 1
    yield from replay(changes, states)
    for prefix, observed in history.watched.items():
        yield from check_watcher(prefix, observed, changes)
    # Lock holders write the same value each time that they take the lock.
    unique_changes = [change for change in changes if not change.pair.key.startswith(f"{LOCK}/")]
    yield from check_duplicate_writes(unique_changes)
    yield from check_unexplained_deletes(history, changes, states)
    yield from check_unique_indexes(history.responses)
    yield from check_monotonic_indexes(history.responses)
    for response in history.responses:
        yield from check_response(response, states)
    yield from check_leases(history, changes)
    yield from check_mutual_exclusion(history.holds)


def replay(changes: Sequence[Change], states: list[Keys]) -> Iterator[str]:
    """Append the state at each revision to `states`, and report errors in the order of events."""
    for change in changes:
        pair = change.pair
        key = to_bytes(change.pair.key)
        latest = len(states) - 1
        if pair.mod_revision not in (latest, latest + 1):  # a transaction's events share one
            yield f"a v3 watcher saw revision {pair.mod_revision} after {latest}"
        while len(states) <= pair.mod_revision:
            states.append(dict(states[-1]))
        keys = states[pair.mod_revision]
        if change.is_removal:
            if keys.pop(key, None) is None:
                yield f"revision {pair.mod_revision} deletes {pair.key}, which does not exist"
            continue
        request = PutRequest(key, to_bytes(pair.value), pair.lease)
        expected = put(keys.get(key), request, pair.mod_revision)
        keys[key] = expected
        if (expected.create_revision, expected.version) != (pair.create_revision, pair.version):
            yield (
                f"{pair} was created at revision {expected.create_revision}, and this is version "
                f"{expected.version}"
            )


def check_watcher(
    prefix: str, observed: Sequence[Change], changes: Sequence[Change]
) -> Iterator[str]:
    """A watcher must see all events of its keys, once and in order."""
    expected = [change for change in changes if change.pair.key.startswith(prefix)]
    for actual, wanted in zip_longest(observed, expected):
        if actual != wanted:
            yield f"the v3 watcher of {prefix!r} saw {actual} instead of {wanted}"
            return


def check_duplicate_writes(changes: Sequence[Change]) -> Iterator[str]:
    """Each value belongs to one request, which must be applied at most once."""
    first_revisions: dict[str, int] = {}  # by value
    for change in changes:
        if change.is_removal:
            continue
        revision = change.pair.mod_revision
        first_revision = first_revisions.setdefault(change.pair.value, revision)
        if revision != first_revision:
            yield f"the request that writes {change.pair.value} was applied twice"


def check_unexplained_deletes(
    history: V3History, changes: Sequence[Change], states: Sequence[Keys]
) -> Iterator[str]:
    """A key may disappear only through a delete, or with the lease from its last put."""
    deletes = (
        response
        for response in history.responses
        if isinstance(response.request, DeleteRangeRequest)
    )
    requested_revisions = {response.index for response in deletes if response.done}
    # Each delete that got no response can explain one removal of its key.
    unknown_deletes = history.unknown_deletes.copy()
    for change in changes:
        revision = change.pair.mod_revision
        key = to_bytes(change.pair.key)
        before = states[revision - 1].get(key)
        is_unrequested = change.is_removal and revision not in requested_revisions
        if is_unrequested and before and not before.lease:
            unknown_deletes[key] -= 1
            if unknown_deletes[key] < 0:
                yield f"{before} was deleted at revision {revision}, but no client requested that"


def check_response(response: V3Exchange, states: Sequence[Keys]) -> Iterator[str]:
    """A response must match the state at its revision, and its changes must be present."""
    if response.index >= len(states):
        yield f"acknowledged but lost: {response}"
        return
    read_revision = response.index - 1 if response.done else response.index
    if isinstance(response.request, RangeRequest) and response.request.revision:
        read_revision = response.request.revision
    keys = dict(states[read_revision])
    expected = execute_request(keys, response.request, response.index)
    if response.response != expected:
        yield (
            f"at {response.index}, {response.client} got {response.response} instead of {expected} "
            f"for {response.request}"
        )
    elif response.done and keys != states[response.index]:
        yield f"acknowledged but lost: {response}"
