"""Watchers: no event is missed or told twice, also after a snapshot."""

import pytest

from learnetcd.etcd.store_v3 import Mvcc, WatcherHub
from learnetcd.etcd.store_v3.watch import MAX_BATCH_REVISIONS
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    DeleteRangeRequest,
    PutRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest


def apply(store, **request):
    return store.apply(InternalRaftRequest(**request), store.consistent_index + 1).answer


def put_many(store, count):
    for number in range(count):
        apply(store, put=PutRequest(b"k", b"%d" % number))


def revisions(notices):
    return [event.kv.mod_revision for notice in notices for event in notice.events]


def test_watcher_catches_up_in_batches_and_then_gets_each_change():
    store = Mvcc()
    hub = WatcherHub(store.revision)
    put_many(store, MAX_BATCH_REVISIONS + 5)
    hub.notify(store.keys)
    hub.watch(1, WatchCreateRequest(b"k", start_revision=2), store.keys)
    parts = []
    while hub.has_unsynced:
        parts += hub.catch_up(store.keys)
    assert [len(notice.events) for notice in parts] == [MAX_BATCH_REVISIONS, 5]
    put_many(store, 1)
    parts += hub.notify(store.keys)
    assert revisions(parts) == list(range(2, store.revision + 1))


def test_a_watcher_of_a_future_revision_is_not_left_behind_by_a_snapshot():
    store = Mvcc()
    hub = WatcherHub(store.revision)
    hub.watch(1, WatchCreateRequest(b"k", start_revision=50), store.keys)
    put_many(store, 2)
    hub.notify(store.keys)
    assert hub.has_unsynced
    assert hub.catch_up(store.keys) == []
    assert not hub.has_unsynced


def test_watchers_resume_after_a_snapshot_replaces_the_store():
    store = Mvcc()
    hub = WatcherHub(store.revision)
    hub.watch(1, WatchCreateRequest(b"k"), store.keys)
    hub.watch(2, WatchCreateRequest(b"k", start_revision=6), store.keys)
    put_many(store, 2)
    received = hub.notify(store.fork().keys)  # of both revisions at once: as if they were missed
    received += hub.catch_up(store.keys)
    put_many(store, 5)
    assert hub.notify(store.keys) == []
    received += hub.catch_up(store.keys)
    assert revisions([notice for notice in received if notice.watcher_id == 1]) == [
        2,
        3,
        4,
        5,
        6,
        7,
        8,
    ]
    assert revisions([notice for notice in received if notice.watcher_id == 2]) == [6, 7, 8]


def test_watcher_of_a_compacted_revision_is_canceled_and_removed():
    store = Mvcc()
    hub = WatcherHub(store.revision)
    put_many(store, 5)
    hub.notify(store.keys)
    apply(store, compaction=CompactionRequest(4))
    hub.watch(1, WatchCreateRequest(b"k", start_revision=3), store.keys)
    hub.watch(2, WatchCreateRequest(b"k", start_revision=4), store.keys)
    canceled, served = hub.catch_up(store.keys)
    assert (canceled.watcher_id, canceled.compact_revision) == (1, 4)
    assert revisions([served]) == [4, 5, 6]
    assert 1 not in hub
    assert len(hub) == 1


def test_all_events_of_one_revision_come_together():
    store = Mvcc()
    hub = WatcherHub(store.revision)
    hub.watch(1, WatchCreateRequest(b"a", b"z", prev_kv=True), store.keys)
    apply(store, put=PutRequest(b"a", b"1"))
    hub.notify(store.keys)
    delete = RequestOp(request_delete_range=DeleteRangeRequest(b"a", b"\0"))
    apply(store, txn=TxnRequest(success=(delete, RequestOp(request_put=PutRequest(b"a", b"2")))))
    [notice] = hub.notify(store.keys)
    assert [event.type.name for event in notice.events] == ["DELETE", "PUT"]
    assert [event.prev_kv and event.prev_kv.value for event in notice.events] == [b"1", None]


def test_a_range_without_keys_cannot_be_watched():
    store = Mvcc()
    with pytest.raises(RpcError, match="watcher range is empty"):
        WatcherHub().watch(1, WatchCreateRequest(b"b", b"a"), store.keys)


def test_progress_is_reported_only_to_synced_watchers():
    store = Mvcc()
    hub = WatcherHub(store.revision)
    put_many(store, 3)
    hub.notify(store.keys)
    hub.watch(1, WatchCreateRequest(b"k", start_revision=2), store.keys)
    assert hub.progress(1, store.keys) is None
    hub.catch_up(store.keys)
    assert hub.progress(1, store.keys).revision == 4
