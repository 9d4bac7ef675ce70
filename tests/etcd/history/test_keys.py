"""etcd's fixes to watches, compaction, transactions and the quota."""

import random

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.inputs import DatabaseMeasured, RequestCancelled
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.revision import Revision
from learnetcd.etcd.wire.rpcpb.errors import COMPACTED, NO_SPACE
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType
from tests.etcd.history.clusters import V3Cluster, txn

PUT, DELETE = PutRequest(b"k", b"v"), DeleteRangeRequest(b"k")
SMALL_LOG = {"snapshot_entries": 3, "keep_entries": 0}


def compacted_at_a_delete(**settings):
    cluster = V3Cluster(**settings)
    for request in (PUT, DELETE, CompactionRequest(3)):
        cluster.call(request)
    return cluster


def database_of(store):
    """The buckets of a database that contains a store."""
    database = {}
    for bucket, key, value in buckets.changes(store):
        database.setdefault(bucket, {})[key] = value
    return database


def load(database):
    return buckets.load({name: sorted(bucket.items()) for name, bucket in database.items()})


def test_a_watcher_that_starts_at_the_compact_revision_sees_its_delete():
    """3.4.34, #18475; robustness #18089."""
    cluster = compacted_at_a_delete()
    assert cluster.events(cluster.watch(2, b"k", 3)) == [("DELETE", 3)]


def test_a_recording_made_without_the_fix_still_misses_the_delete():
    cluster = compacted_at_a_delete(keep_tombstones=False)
    assert cluster.events(cluster.watch(2, b"k", 3)) == []


@pytest.mark.parametrize("is_finished", [True, False])
def test_the_delete_at_the_compact_revision_survives_a_restart_but_not_the_next_compaction(
    is_finished,
):
    """3.4.36, #19251; robustness #19179."""
    database = database_of(compacted_at_a_delete().store(1))
    if not is_finished:
        del database[buckets.META][buckets.FINISHED_COMPACTION]
    keys = load(database).keys
    assert [record.is_tombstone for record in keys.changes(3)] == [True]
    keys.put(b"other", b"")
    keys.finish()
    keys.compact(4)
    assert [record.kv.key for record in keys.changes(0)] == [b"other"]


@pytest.mark.parametrize("seed", range(20))
def test_keeping_tombstones_changes_no_hash_and_loses_no_event(seed):
    """3.4.34, #18475: members that keep tombstones and members that do not must agree."""
    generator, new, old, complete = random.Random(seed), KeySpace(), KeySpace(), KeySpace()
    old.drop_tombstones()
    for _ in range(60):
        changes = [(generator.choice([b"a", b"b"]), generator.random() < 0.6) for _ in range(2)]
        for keys in (new, old, complete):
            for key, is_delete in dict(changes).items():
                keys.delete(key) if is_delete and keys.get(key) else keys.put(key, b"v")
            keys.finish()
        if generator.random() < 0.4:
            revision = generator.randint(max(new.compact_revision + 1, 1), new.revision)
            new.begin_compaction(revision)
            old.compact(revision)
        new.sweep(generator.randint(1, 4))
        start = max(new.compact_revision, 1)
        assert [r.kv for r in new.changes(start)] == [r.kv for r in complete.changes(start)]
        for revision in (0, start, generator.randint(start, new.revision)):
            assert hash_kv(new, revision) == hash_kv(old, revision)
        assert [r.kv for r in new.after_compaction().changes(0, start - 1) if r.is_tombstone] == []


def test_the_compact_revision_itself_can_be_hashed():
    """3.4.27, #16047."""
    keys = compacted_at_a_delete().store(1).keys
    assert hash_kv(keys, 3) == hash_kv(keys)


def test_the_revision_does_not_decrease_after_a_crash_during_a_compaction():
    """3.4.32, #17864; robustness #17780. An older etcd has removed the newest record."""
    database = database_of(compacted_at_a_delete(keep_tombstones=False).store(1))
    del database[buckets.META][buckets.FINISHED_COMPACTION]
    assert database[buckets.META][buckets.SCHEDULED_COMPACTION] == Revision(3).encode()
    assert load(database).revision == 3


def test_a_watcher_does_not_go_back_in_time_when_its_member_installs_a_snapshot():
    """3.4.25, #15520; robustness #15271."""
    cluster = V3Cluster(**SMALL_LOG)
    watch_id = cluster.watch(3, b"k", 1)
    cluster.call(PUT)
    cluster.isolate_until_snapshot(3, PUT, DELETE)
    cluster.heartbeat(3)
    assert cluster.events(watch_id) == [("PUT", 2), ("PUT", 3), ("DELETE", 4)]


def test_a_watcher_of_a_future_revision_gets_no_older_events():
    """3.4.38, #20291; robustness #20221."""
    cluster = V3Cluster(**SMALL_LOG)
    watch_id = cluster.watch(3, b"k", 4)
    cluster.isolate_until_snapshot(3, PUT, PUT, DELETE)
    cluster.heartbeat(3)
    assert cluster.events(watch_id) == [("DELETE", 4)]


def test_a_watcher_whose_events_were_compacted_is_canceled():
    """3.4.31, #17610; robustness #17529."""
    cluster = V3Cluster(**SMALL_LOG)
    watch_id = cluster.watch(3, b"k")
    cluster.isolate_until_snapshot(3, PUT, PUT, CompactionRequest(3))
    cluster.heartbeat(3)
    [notice] = [notice for notice in cluster.v3_notices if notice.request_id == watch_id]
    assert (notice.response.canceled, notice.response.compact_revision) == (True, 3)


def test_a_transaction_produces_each_event_once():
    """3.5.12, #17230; robustness #17247."""
    cluster = V3Cluster()
    watch_id = cluster.watch(2, b"k")
    cluster.call(PUT)
    response = cluster.call(txn(DELETE, DELETE, RangeRequest(b"k")))
    assert not response.responses[2].response_range.kvs
    expected = [("PUT", 2), ("DELETE", 3)]
    assert cluster.events(watch_id) == cluster.events(cluster.watch(2, b"k", 1)) == expected


def test_members_agree_about_a_transaction_that_reads_a_compacted_revision():
    """3.7.0, #21432; robustness #18667."""
    cluster = compacted_at_a_delete()
    assert cluster.call(txn(PUT, RangeRequest(b"k", revision=2)), member=2) == COMPACTED
    assert {cluster.store(member).revision for member in (1, 2, 3)} == {3}


def test_a_transaction_is_applied_whole_even_if_its_client_leaves():
    """3.5.17, #18799; 3.5.5, #14110."""
    cluster = V3Cluster()
    request = txn(PutRequest(b"a"), RangeRequest(b"a"), PutRequest(b"b"))
    request_id = cluster.submit(2, V3Request(request))
    cluster.step(2, RequestCancelled(cluster.now, request_id))
    cluster.settle()
    assert [cluster.store(member).keys.key_count for member in (1, 2, 3)] == [2, 2, 2]


def test_a_nested_put_counts_against_the_quota():
    """3.5.33, #22167."""
    cluster = V3Cluster(quota_bytes=10_000)
    cluster.step(2, DatabaseMeasured(cluster.now, 9_900))
    assert cluster.call(txn(txn(PUT)), member=2) == NO_SPACE
    assert cluster.store(1).revision == 1


def test_nospace_stops_a_nested_put_before_the_log_and_allows_reads_and_deletes():
    """3.5.33, #22167; 3.5.7, #14884."""
    cluster = V3Cluster(quota_bytes=10_000)
    cluster.call(PUT)
    cluster.call(AlarmRequest(AlarmAction.ACTIVATE, 2, AlarmType.NOSPACE))
    last_index = cluster.leader.raft.log.last_index
    assert cluster.call(txn(txn(PUT))) == NO_SPACE
    assert cluster.leader.raft.log.last_index == last_index
    cluster.step(1, DatabaseMeasured(cluster.now, 20_000))
    assert cluster.call(txn(RangeRequest(b"k"), DELETE)).header.revision == 3
