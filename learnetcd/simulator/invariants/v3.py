"""The v3 store: one content for each revision, no key without its lease, and complete watches.

    S1   revision 5   put a=1
    S2   revision 5   put a=1, put b=1       a transaction was done otherwise there: different
    S3   revision 6   put a=1                done twice after a restart: different

A client that reads a revision may read it again, at any member and at any time until it is
compacted. So what a revision changed is compared with what it changed at the first member that had
it. That also notices an entry that a member does again after a restart.

Both are part of G9, "same content" (`stores`).

A watcher names the first revision that it wants. After each step it must have been told of each
change of its keys from there on, once and in order, up to the revision of its member. That is a
part of L11, "complete watches".

Source: etcd 3.4 mvcc/kvstore.go; lease/lessor.go; mvcc/watchable_store.go.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.core.member.inputs import RequestSubmitted
from learnetcd.core.member.v3_request import V3Request
from learnetcd.core.mvcc.key_space import KeySpace
from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.mvcc.rules import shown
from learnetcd.core.mvcc.watch import Watcher, event_of
from learnetcd.core.wire.rpcpb.values import EventType, KeyValue
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.simulator.invariants.step import Step


def revisions_since(store: Mvcc, seen: int) -> Iterator[tuple[int, str]]:
    """Each revision after `seen`, and what it changed; without those that are compacted."""
    keys = store.keys
    for revision in range(max(seen, keys.compact_revision, 1) + 1, keys.revision + 1):
        yield revision, str([(one.revision, one.kv) for one in keys.changes(revision, revision)])


def key_without_its_lease(store: Mvcc) -> str:
    """What is wrong with the first key that should have gone with its lease; empty if none is."""
    for key, record in store.keys.newest:
        lease = record.kv.lease
        if lease and (lease not in store.leases or not store.leases.attached.get((lease, key))):
            return f"its key {shown(key)} is there, and the lease {lease} of that key is not"
    return ""


# --- watches ------------------------------------------------------------------------------------


def first_wanted(step: Step, keys: KeySpace) -> int:
    """The first revision that a new watcher wants: its request, if this step has brought it."""
    if isinstance(step.input, RequestSubmitted) and isinstance(step.input.request, V3Request):
        message = step.input.request.message
        if isinstance(message, WatchCreateRequest) and message.start_revision:
            return message.start_revision
    return keys.revision + 1


def wrongly_told(step: Step, watcher: Watcher, first: int, keys: KeySpace, last: int) -> str:
    """What is wrong with the events of this step for a watcher that wants `first` to `last`."""
    told = [
        (event.type, event.kv)
        for notice in step.v3_notices
        if notice.request_id == watcher.id
        for event in notice.response.events
    ]
    records = keys.changes(first, last)
    changes = (event_of(record) for record in records if record.kv.key in watcher.keys)
    wanted = [(event.type, event.kv) for event in changes if event.type not in watcher.unwanted]
    if told == wanted:
        return ""
    return (
        f"request {watcher.id} watches, and was told of {revisions_in(told)} in place of "
        f"{revisions_in(wanted)}"
    )


def revisions_in(events: list[tuple[EventType, KeyValue | None]]) -> str:
    """The revisions of some events, in words."""
    numbers = [str(kv.mod_revision) for _, kv in events if kv is not None]
    return f"revision {', '.join(numbers)}" if numbers else "nothing"
