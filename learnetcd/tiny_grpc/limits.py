"""How large a request, a store and a message to a watcher may be.

Like etcd's api/v3rpc/quota.go, a member checks the quota before it proposes a write, so writes that
are already in flight can exceed it a little.

Differs: there is no NOSPACE alarm to disarm. Writes succeed again once a compaction has made room.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import groupby
from typing import Any

from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import errors, kv, lease
from learnetcd.etcd.wire.rpcpb.errors import RpcError

MAX_REQUEST_BYTES = 1536 * 1024
QUOTA_BYTES = 16 * 2**20
"""Every snapshot holds the whole history, and the member's loop waits while it is taken."""
RECORD_BYTES = 256
"""What etcd's quota adds for each version of a key. Here, a lease counts as much."""
MAX_PENDING_RENEWALS = 10_000
MAX_NOTICE_REVISIONS = 1000
MAX_NOTICE_BYTES = 2**20
"""A message that has reached this size takes no further revision. gRPC's default limit is 4 MiB."""


def check(request: Message, store: Any) -> None:  # noqa: ANN401 (a copy's classes)
    """Refuse a request that is too large. Reads, deletes and compactions work on a full store."""
    size = len(request.encode())
    if size > MAX_REQUEST_BYTES:
        raise RpcError(errors.REQUEST_TOO_LARGE)
    if _needs_space(request) and size_of(store) + size > QUOTA_BYTES:
        raise RpcError(errors.NO_SPACE)


def _needs_space(request: Message) -> bool:
    if isinstance(request, kv.TxnRequest):
        return any(each.request_put for each in (*request.success, *request.failure))
    return isinstance(request, kv.PutRequest | lease.LeaseGrantRequest)


def size_of(store: Any) -> int:  # noqa: ANN401
    """Count the bytes of the history and the leases. Never 0, because etcdctl divides by it."""
    records = 1 + len(store.history) + len(store.leases)
    return records * RECORD_BYTES + sum(len(e.kv.key) + len(e.kv.value) for e in store.history)


def split(notice: Any) -> Iterator[Any]:  # noqa: ANN401
    """Divide a backlog between revisions, because a client rejects a message that is too large."""
    events: list[Any] = []
    revisions = size = 0
    for _, group in groupby(notice.events, lambda event: event.kv.mod_revision):
        if revisions == MAX_NOTICE_REVISIONS or size >= MAX_NOTICE_BYTES:
            yield replace(notice, events=events)
            events = []
            revisions = size = 0
        revisions += 1
        for event in group:
            events.append(event)
            versions = filter(None, (event.kv, event.previous))
            size += sum(RECORD_BYTES + len(each.key) + len(each.value) for each in versions)
    yield replace(notice, events=events)
