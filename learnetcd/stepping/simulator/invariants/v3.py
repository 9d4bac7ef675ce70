"""v3 invariants: revisions are immutable, no key outlives its lease, and watches are complete.

    S1   revision 5   put a=1
    S2   revision 5   put a=1, put b=1       diverged: a transaction had a different result
    S3   revision 6   put a=1                diverged: applied twice after a restart

A client can reread a revision on any member, at any time, until it is compacted. Each revision's
changes are therefore compared with those on the first member that reached it, which also detects an
entry that is applied again after a restart.

The revision and lease checks are part of G9, "same content" (see `stores`).

A watcher specifies a start revision. After each step, it must have been notified of every change to
its keys between that revision and its member's current one, exactly once and in order. This check
is part of L11, "complete watches".

Source: etcd 3.4 mvcc/kvstore.go; lease/lessor.go; mvcc/watchable_store.go.
"""

from collections.abc import Iterator

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.member.inputs import RequestSubmitted
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.store_v3.watch import Watcher, build_event
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.values import EventType, KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator.invariants.step import Step

LeasedKeys = SortedMap[tuple[int, bytes], bytes]
"""Every key that any member has had with a lease, by lease ID and key."""


def revisions_since(store: Mvcc, after: int) -> Iterator[tuple[int, str]]:
    """Yield each uncompacted revision after `after`, together with its changes."""
    keys = store.keys
    first = max(after, keys.compact_revision, 1) + 1  # revision 1 is the empty store
    for revision in range(first, keys.revision + 1):
        changes = [(change.revision, change.kv) for change in keys.changes(revision, revision)]
        yield revision, str(changes)


def keys_to_recheck(step: Step, index: int, revision: int, leased: LeasedKeys) -> list[bytes]:
    """The keys that were written, or whose lease was revoked, after this index and revision."""
    store = step.member.v3.store
    log = step.log
    has_entries = log.snapshot_index <= index < store.consistent_index <= log.last_index
    if not has_entries or not store.keys.has_changes_from(revision + 1):
        return [key for key, _ in store.keys.newest]
    keys = [record.kv.key for record in store.keys.changes(revision + 1)]
    if len(leased):
        for entry in log.entries(index + 1, store.consistent_index):
            command = v3_command_of(entry)
            if command is not None and isinstance(command.request.message, LeaseRevokeRequest):
                lease = command.request.message.ID
                keys += leased.values((lease, b""), (lease + 1, b""))
    return keys


def v3_command_of(entry: Entry) -> V3Command | None:
    """Decode an entry, unless it holds something other than a v3 request."""
    if not isinstance(entry.payload, bytes) or not entry.payload:
        return None
    command = decode_command(entry.payload)
    return command if isinstance(command, V3Command) else None


def find_orphaned_key(store: Mvcc, keys: list[bytes], leased: LeasedKeys) -> str:
    """Describe the first of these keys that outlived its lease, if any, and update `leased`."""
    for key in keys:
        kv = store.keys.get(key)
        if kv is None or not kv.lease:
            continue
        lease = kv.lease
        leased[lease, key] = key
        if lease not in store.leases or not store.leases.attached.get((lease, key)):
            return f"its key {format_bytes(key)} still exists, but the key's lease {lease} does not"
    return ""


# --- watches ------------------------------------------------------------------------------------


def start_revision(step: Step, keys: KeySpace) -> int:
    """A new watcher's start revision, taken from its request if that arrived in this step."""
    if isinstance(step.input, RequestSubmitted) and isinstance(step.input.request, V3Request):
        message = step.input.request.message
        if isinstance(message, WatchCreateRequest) and message.start_revision:
            return message.start_revision
    return keys.revision + 1


def check_notifications(step: Step, watcher: Watcher, first: int, keys: KeySpace, last: int) -> str:
    """Describe any mismatch between this step's notifications and revisions `first` to `last`."""
    notified = [
        (event.type, event.kv)
        for notification in step.v3_notifications
        if notification.request_id == watcher.id
        for event in notification.response.events
    ]
    records = keys.changes(first, last)
    changes = (build_event(record) for record in records if record.kv.key in watcher.keys)
    expected = [(event.type, event.kv) for event in changes if event.type not in watcher.unwanted]
    # One step can apply some changes, and then the compaction that discards them.
    compacted = range(first, keys.compact_revision + 1)
    notified = [
        (kind, kv)
        for kind, kv in notified
        if kv is None or kv.mod_revision not in compacted or (kind, kv) in expected
    ]
    if notified == expected:
        return ""
    return (
        f"it notified watcher {watcher.id} of {format_revisions(notified)} instead of "
        f"{format_revisions(expected)}"
    )


def format_revisions(events: list[tuple[EventType, KeyValue | None]]) -> str:
    """Format the revisions of some events."""
    numbers = [str(kv.mod_revision) for _, kv in events if kv is not None]
    return f"revision {', '.join(numbers)}" if numbers else "nothing"
