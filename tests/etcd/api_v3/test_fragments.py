"""A large response to a watcher comes in parts that clients join again."""

from learnetcd.etcd.api_v3.fragments import split_into_fragments
from learnetcd.etcd.wire.rpcpb.values import Event, KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse


def test_fragments_are_small_and_all_but_the_last_are_flagged():
    events = tuple(Event(kv=KeyValue(b"%d" % n, value=b"x" * 100)) for n in range(20))
    parts = list(split_into_fragments(WatchResponse(watch_id=7, events=events), 500))
    assert sum((part.events for part in parts), ()) == events
    assert [part.fragment for part in parts] == [True] * (len(parts) - 1) + [False]
    assert all(len(part.encode()) < 520 and part.watch_id == 7 for part in parts)
    assert len(parts) == 5


def test_response_that_cannot_be_split_is_sent_whole():
    large = WatchResponse(events=(Event(kv=KeyValue(b"a", value=b"x" * 1000)),))
    assert list(split_into_fragments(large, 500)) == [large]
    assert list(split_into_fragments(WatchResponse(created=True), 500)) == [
        WatchResponse(created=True)
    ]
