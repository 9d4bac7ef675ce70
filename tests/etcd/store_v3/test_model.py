"""The key space against the simplest model: a list of everything that ever happened.

The model answers a read by going through the list from its beginning. Then come forks, the buckets
of the file and a watcher of everything: all of them must say the same as the list.
"""

from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.etcd.store_v3 import Mvcc, WatcherHub
from learnetcd.etcd.store_v3.buckets import changes, load
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    DeleteRangeRequest,
    PutRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest

KEYS = [b"a", b"a\0", b"ab", b"b", b"\xff"]
EVERYTHING = key_range(b"\0", b"\0")

PUT = st.builds(
    PutRequest,
    key=st.sampled_from(KEYS),
    value=st.sampled_from([b"", b"1", b"2"]),
    lease=st.sampled_from([0, 0, 7, 8]),
)
DELETE = st.builds(
    DeleteRangeRequest,
    key=st.sampled_from(KEYS),
    range_end=st.sampled_from([b"", b"", b"b", b"\0"]),
)
TXN = st.lists(
    st.one_of(
        st.builds(RequestOp, request_put=PUT), st.builds(RequestOp, request_delete_range=DELETE)
    ),
    max_size=4,
).map(lambda operations: TxnRequest(success=tuple(operations)))
REQUEST = st.one_of(
    st.builds(InternalRaftRequest, put=PUT),
    st.builds(InternalRaftRequest, put=PUT),
    st.builds(InternalRaftRequest, delete_range=DELETE),
    st.builds(InternalRaftRequest, txn=TXN),
    st.sampled_from([7, 8]).map(
        lambda lease_id: InternalRaftRequest(lease_grant=LeaseGrantRequest(60, lease_id))
    ),
    st.sampled_from([7, 8]).map(
        lambda lease_id: InternalRaftRequest(lease_revoke=LeaseRevokeRequest(lease_id))
    ),
    st.integers(0, 12).map(
        lambda revision: InternalRaftRequest(compaction=CompactionRequest(revision))
    ),
)


class History:
    """Everything that happened, as the requests say it."""

    def __init__(self):
        self.events = []
        self.revision = 1
        self.leases = set()

    def state_at(self, revision):
        """All keys as they were, by going through all events."""
        key_values = {}
        for event in self.events:
            if event.kv.mod_revision > revision:
                break
            if event.type == EventType.PUT:
                key_values[event.kv.key] = event.kv
            else:
                del key_values[event.kv.key]
        return key_values

    def apply(self, request):
        before = len(self.events)
        if request.lease_grant is not None:
            self.leases.add(request.lease_grant.ID)
        elif request.lease_revoke is not None and request.lease_revoke.ID in self.leases:
            lease = request.lease_revoke.ID
            now = self.state_at(self.revision + 1)
            for key in sorted(key for key, kv in now.items() if kv.lease == lease):
                self.delete(key_range(key, b""))
            self.leases.remove(lease)
        elif request.txn is not None:
            puts = [
                operation.request_put for operation in request.txn.success if operation.request_put
            ]
            if all(put.lease in {0, *self.leases} for put in puts):
                for operation in request.txn.success:
                    self.execute(operation.request_put, operation.request_delete_range)
        else:
            self.execute(request.put, request.delete_range)
        self.revision += len(self.events) > before

    def execute(self, put, delete):
        if put is not None and put.lease in {0, *self.leases}:
            old = self.state_at(self.revision + 1).get(put.key)
            new = self.revision + 1
            created, version = (old.create_revision, old.version) if old else (new, 0)
            kv = KeyValue(put.key, created, new, version + 1, put.value, put.lease)
            self.events.append(Event(EventType.PUT, kv))
        if delete is not None:
            self.delete(key_range(delete.key, delete.range_end))

    def delete(self, keys):
        for key in sorted(self.state_at(self.revision + 1)):
            if key in keys:
                kv = KeyValue(key, mod_revision=self.revision + 1)
                self.events.append(Event(EventType.DELETE, kv))


@settings(max_examples=4 * settings.default.max_examples)
@given(st.lists(REQUEST, max_size=20))
def test_store_forks_file_and_watchers_match_the_model(requests):
    store, history = Mvcc(), History()
    hub = WatcherHub(store.revision)
    hub.watch(1, WatchCreateRequest(b"", b"\0"), store.keys)
    forks, received, saved, file = [], [], None, {}
    for index, request in enumerate(requests, 1):
        store.apply(request, index)
        history.apply(request)
        received += [event for notice in hub.notify(store.keys) for event in notice.events]
        forks.append((store.fork(), store.digest(), history.revision))
        if index % 3 == 0:
            write(file, changes(store, saved))
            saved = store.fork()
    write(file, changes(store, saved))
    assert store.revision == history.revision
    assert received == history.events
    check_reads(store, history)
    for fork, digest, revision in forks:
        assert (fork.digest(), fork.revision) == (digest, revision)
    written_at_once = {}
    write(written_at_once, changes(store))
    assert file == written_at_once
    check_loaded(load(buckets(file)), store)


def write(file, writes):
    for bucket, key, value in writes:
        if value is None:
            del file[bucket, key]
        else:
            file[bucket, key] = value


def buckets(file):
    grouped = {}
    for (bucket, key), value in sorted(file.items()):
        grouped.setdefault(bucket, []).append((key, value))
    return grouped


def check_reads(store, history):
    """Every revision that is kept reads as the list says; so do the keys of the leases."""
    first = max(0, store.keys.compact_revision)
    for revision in range(first, store.revision + 1):
        key_values = history.state_at(revision)
        assert store.keys.in_range(EVERYTHING, revision) == [
            key_values[key] for key in sorted(key_values)
        ]
    now = history.state_at(store.revision)
    for lease in history.leases:
        with_lease = sorted(key for key, kv in now.items() if kv.lease == lease)
        assert store.leases.keys_of(lease) == with_lease


def check_loaded(loaded, store):
    assert loaded.digest() == store.digest()
    assert loaded.revision == store.revision
    assert loaded.consistent_index == store.consistent_index
    assert hash_kv(loaded.keys) == hash_kv(store.keys)
    for lease in store.leases.all():
        assert loaded.leases.keys_of(lease.ID) == store.leases.keys_of(lease.ID)
