"""The lock queue: the keys that etcd's locks and elections consist of.

    db/7a    created at revision 5    holds the lock `db`, or leads the election `db`
    db/7b    created at revision 6    waits until db/7a is deleted
    db/7c    created at revision 8    waits until db/7b is deleted, then checks again

Each client has one key, named after its lease, so a client that crashes leaves the queue when its
lease expires. A client watches only its predecessor: releasing a lock wakes one client, not all.

This module builds the requests. `learnetcd ctl` and the server's Lock service send them.

Source: etcd 3.4 clientv3/concurrency (mutex.go, election.go, key.go).
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby

from learnetcd.etcd.store_v3.key_range import end_of_prefix
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    PutRequest,
    RangeRequest,
    RequestOp,
    SortOrder,
    SortTarget,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue


def join(name: bytes, lease: int, value: bytes = b"") -> TxnRequest:
    """Append a client to the queue. A client that is already there keeps its place."""
    key = b"%b/%x" % (name, lease)
    read = RequestOp(request_range=RangeRequest(key))
    write = RequestOp(request_put=PutRequest(key, value, lease))
    is_absent = compare_create_revision(key, 0)
    return TxnRequest(compare=(is_absent,), success=(write, read), failure=(read,))


def key_from_join_response(joined: TxnResponse) -> KeyValue:
    """The client's key, from the response to `join`."""
    response = joined.responses[-1].response_range
    assert response is not None, "both branches end with a range"
    return response.kvs[0]


def compare_create_revision(key: bytes, revision: int) -> Compare:
    """The condition that a key was created at this revision; with 0, that it does not exist."""
    return Compare(target=CompareTarget.CREATE, key=key, create_revision=revision)


def read_queue(name: bytes, limit: int = 0, order: SortOrder = SortOrder.ASCEND) -> RangeRequest:
    """Read the queue, by default with the oldest key first."""
    prefix = name + b"/"
    return RangeRequest(
        prefix, end_of_prefix(prefix), limit, sort_order=order, sort_target=SortTarget.CREATE
    )


def predecessor(name: bytes, own_kv: KeyValue) -> RangeRequest:
    """Read the key just ahead of a client's own. If there is none, the client is first."""
    last = read_queue(name, limit=1, order=SortOrder.DESCEND)
    return replace(last, max_create_revision=own_kv.create_revision - 1)


class Candidates:
    """An observer's copy of an election queue."""

    def __init__(self, kvs: Iterable[KeyValue]) -> None:
        """Start with the result of `read_queue`."""
        self._by_key = {kv.key: kv for kv in kvs}
        """The oldest key first: a dictionary keeps a key in place when its value changes."""

    @property
    def leader(self) -> KeyValue | None:
        """The leader's key, with the value that it last published (in etcd's terms, proclaimed)."""
        return next(iter(self._by_key.values()), None)

    def follow(self, events: Iterable[Event]) -> Iterator[tuple[int, KeyValue]]:
        """Apply watch events. Yield each new leader and each proclamation, with its revision."""
        changes = ((event.type, event.kv) for event in events if event.kv is not None)
        # A revision is atomic: if it deletes two candidates, the second one never led.
        for revision, same_revision in groupby(changes, lambda change: change[1].mod_revision):
            before = self.leader
            for kind, kv in same_revision:
                if kind is EventType.DELETE:
                    self._by_key.pop(kv.key, None)
                else:
                    self._by_key[kv.key] = kv
            if self.leader is not None and self.leader != before:
                yield revision, self.leader
