"""An observer's copy of an election queue."""

from learnetcd.etcd.api_v3.lock_queue import Candidates
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue


def put(key, value, revision):
    return Event(EventType.PUT, KeyValue(key, mod_revision=revision, value=value))


def delete(key, revision):
    return Event(EventType.DELETE, KeyValue(key, mod_revision=revision))


def observed(*events):
    return [(revision, kv.value) for revision, kv in Candidates(()).follow(events)]


def test_observer_sees_every_leader_value_and_no_waiter_value():
    assert observed(
        put(b"e/b", b"1", 2),
        put(b"e/a", b"waits", 3),
        put(b"e/b", b"2", 4),
        put(b"e/b", b"2", 5),
        put(b"e/a", b"next", 6),
        delete(b"e/b", 7),
        delete(b"e/a", 8),
    ) == [(2, b"1"), (4, b"2"), (5, b"2"), (7, b"next")]


def test_candidate_deleted_together_with_the_leader_is_not_observed_as_leader():
    joins = [put(b"e/%d" % number, b"%d" % number, number) for number in (2, 3, 4)]
    assert observed(*joins, delete(b"e/2", 5), delete(b"e/3", 5)) == [(2, b"2"), (5, b"4")]
