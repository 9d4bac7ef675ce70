"""No v3 operation grows faster than its work, and sizes have limits."""

import sys

import pytest

from learnetcd.etcd.wire.rpcpb import errors, kv, lease
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny.v3.watch import Stream
from learnetcd.tiny_grpc import limits


def store_with(size, value=""):
    """A store with this many keys, all on one lease."""
    store = Store()
    store.apply(api.Grant(60, 7))
    store.revision += size
    store.history = [
        api.Event(api.KeyValue(str(number), value, 1, number + 2, number + 2, 7))
        for number in range(size)
    ]
    return store


def serve_watchers(store, size):
    stream = Stream(store)
    for number in range(size):
        stream.handle(api.Watch(api.only(str(number))))
    store.apply(api.Put("0", "new"))
    assert len(stream.poll()) == 1


OPERATIONS = {
    "put": lambda store, _: store.apply(api.Put("a", "1")),
    "list": lambda store, _: store.apply(api.Range(api.Keys())),
    "delete": lambda store, _: store.apply(api.Delete(api.Keys())),
    "compact": lambda store, _: store.apply(api.Compact(store.revision)),
    "revoke": lambda store, _: store.apply(api.Revoke(7)),
    "watchers": serve_watchers,
    "backlog": lambda store, _: Stream(store).handle(api.Watch(api.Keys(), 1)),
    "snapshot": lambda store, _: store.restore(store.snapshot()),
}


def lines_run(operation, size):
    store = store_with(size)
    return count_lines(lambda: operation(store, size))


def count_lines(function):
    lines = 0

    def trace(*_):
        nonlocal lines
        lines += 1
        return trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        function()
    finally:
        sys.settrace(before)
    return lines


@pytest.mark.parametrize("name", OPERATIONS)
def test_ten_times_the_size_runs_about_ten_times_the_lines(name):
    assert lines_run(OPERATIONS[name], 400) < 13 * lines_run(OPERATIONS[name], 40)


def backlog_of(store):
    _, notice = Stream(store).handle(api.Watch(api.Keys(), 1))
    parts = list(limits.split(notice))
    assert [event for part in parts for event in part.events] == notice.events
    return [len(part.events) for part in parts]


def test_a_backlog_is_split_by_revisions_and_by_bytes():
    assert backlog_of(store_with(1200)) == [1000, 200]
    assert backlog_of(store_with(5, "v" * 600_000)) == [2, 2, 1]


def test_a_revision_is_never_split():
    store = store_with(1200)
    store.apply(api.Revoke(7))
    assert backlog_of(store) == [1000, 1400]


def test_an_empty_store_has_a_size():
    assert limits.size_of(Store()) > 0


def test_a_full_store_refuses_only_what_would_add_to_it():
    store = store_with(16, "v" * 2**20)
    put = kv.PutRequest(b"a")
    growing = (
        put,
        kv.TxnRequest(failure=(kv.RequestOp(request_put=put),)),
        lease.LeaseGrantRequest(),
    )
    for request in growing:
        with pytest.raises(RpcError) as refusal:
            limits.check(request, store)
        assert refusal.value.status == errors.NO_SPACE
    for request in kv.RangeRequest(b"a"), kv.DeleteRangeRequest(b"a"), kv.CompactionRequest(2):
        limits.check(request, store)

    store.apply(api.Delete(api.only("0")))
    store.apply(api.Delete(api.only("1")))
    store.apply(api.Compact(store.revision))
    limits.check(put, store)
