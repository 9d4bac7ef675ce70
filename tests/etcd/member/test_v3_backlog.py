"""A member with `step_work` does little in each step, and ends where one without it ends."""

import random

import pytest

from learnetcd.etcd.member.api_v3 import v3_backlog
from learnetcd.etcd.member.api_v3.v3_execution import execute
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.member.inputs import ApplyDue
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.store_v3 import Mvcc, buckets, work
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.tracing import discard
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.old_files import engine_1

STEP_WORK = 20
KEYS = [b"k%03d" % number for number in range(100)]
FULL_RANGE = b"k", b"l"


def single_member_cluster(make_cluster, **settings):
    single = make_cluster((1,), **settings)
    single.elect(1)
    return single


@pytest.fixture
def filled_cluster(make_cluster):
    """One member whose revisions 2 to 101 each put a key."""
    single = single_member_cluster(make_cluster, step_work=STEP_WORK)
    for key in KEYS:
        submit(single, PutRequest(key, b"v"))
    return single


def submit(single, message):
    request_id = single.submit(1, V3Request(message))
    single.settle()
    return request_id


def run_batches(single):
    """Fire the timer as long as there is a backlog, and pause after each batch."""
    while v3_backlog.is_pending(single.leader):
        assert single.leader.deadline() <= single.now
        single.fire_timer(1)
        yield


def responses(single, watcher):
    return [notice.response for notice in single.v3_notices if notice.request_id == watcher]


def events(single, watcher):
    return [event for response in responses(single, watcher) for event in response.events]


def test_watchers_that_resume_get_all_events_in_small_batches(filled_cluster):
    watchers = [
        submit(filled_cluster, WatchCreateRequest(*FULL_RANGE, start_revision=2)) for _ in range(3)
    ]
    delivered = 0
    for _ in run_batches(filled_cluster):
        total = sum(len(notice.response.events) for notice in filled_cluster.v3_notices)
        assert total - delivered <= STEP_WORK
        delivered = total
    for watcher in watchers:
        assert [event.kv.key for event in events(filled_cluster, watcher)] == KEYS


def test_slightly_lagging_watcher_does_not_wait_for_far_lagging_ones(filled_cluster):
    for _ in range(10):
        submit(filled_cluster, WatchCreateRequest(b"other", start_revision=2))
    resumed = submit(filled_cluster, WatchCreateRequest(*FULL_RANGE, start_revision=101))
    for _ in range(3):
        filled_cluster.fire_timer(1)
    assert [event.kv.key for event in events(filled_cluster, resumed)] == KEYS[-1:]


def test_a_watcher_catches_up_while_older_and_newer_watchers_keep_arriving(filled_cluster):
    watcher = submit(filled_cluster, WatchCreateRequest(KEYS[-1], start_revision=40))
    for _ in range(60):
        for start in (2, 75):
            submit(filled_cluster, WatchCreateRequest(b"other", start_revision=start))
        filled_cluster.fire_timer(1)
    assert [event.kv.key for event in events(filled_cluster, watcher)] == KEYS[-1:]


def test_a_watcher_catches_up_while_recent_changes_always_exceed_the_budget(filled_cluster):
    submit(filled_cluster, WatchCreateRequest(*FULL_RANGE))
    watcher = submit(filled_cluster, WatchCreateRequest(KEYS[-1], start_revision=2))
    puts = tuple(RequestOp(request_put=PutRequest(key)) for key in KEYS[:50])
    for _ in range(30):
        submit(filled_cluster, TxnRequest((), puts))
        filled_cluster.fire_timer(1)
    assert [event.kv.key for event in events(filled_cluster, watcher)] == KEYS[-1:]


def test_a_write_does_no_work_for_a_watcher_that_is_catching_up(filled_cluster):
    submit(filled_cluster, WatchCreateRequest(*FULL_RANGE, start_revision=2))
    submit(filled_cluster, PutRequest(b"other"))
    assert not filled_cluster.v3_notices


def test_a_large_delete_arrives_in_one_response_even_if_it_is_compacted_at_once(filled_cluster):
    watcher = submit(filled_cluster, WatchCreateRequest(*FULL_RANGE))
    submit(filled_cluster, DeleteRangeRequest(*FULL_RANGE))
    submit(filled_cluster, PutRequest(b"k"))
    submit(filled_cluster, CompactionRequest(103))
    assert not filled_cluster.v3_notices
    assert len(list(run_batches(filled_cluster))) > 5
    assert [event.kv.key for event in responses(filled_cluster, watcher)[0].events][:100] == KEYS
    assert events(filled_cluster, watcher)[100].kv.mod_revision == 103
    assert len(filled_cluster.leader.v3.store.keys) == 1


def test_compaction_takes_effect_immediately_and_removes_records_in_batches(filled_cluster):
    submit(filled_cluster, DeleteRangeRequest(*FULL_RANGE))
    expected = filled_cluster.leader.v3.store.keys.fork()
    expected.compact(102)
    submit(filled_cluster, CompactionRequest(102))
    old_read = submit(filled_cluster, RangeRequest(KEYS[0], revision=101))
    assert filled_cluster.responses[old_read].refused.status == errors.COMPACTED
    late = submit(filled_cluster, WatchCreateRequest(*FULL_RANGE, start_revision=101))
    keys, remaining = filled_cluster.leader.v3.store.keys, 200
    for _ in run_batches(filled_cluster):
        assert remaining - len(keys) <= 2 * STEP_WORK
        remaining = len(keys)
        assert (keys.digest(), hash_kv(keys)) == (expected.digest(), hash_kv(expected))
    assert remaining == len(KEYS), "only the deletes at the compacted revision stay"
    assert [response.compact_revision for response in responses(filled_cluster, late)] == [102]


def test_a_restart_finishes_a_compaction_from_any_batch(filled_cluster):
    submit(filled_cluster, DeleteRangeRequest(KEYS[10], b"l"))
    submit(filled_cluster, CompactionRequest(102))
    store, saved, file = filled_cluster.leader.v3.store, None, {}
    for _ in run_batches(filled_cluster):
        for bucket, key, value in buckets.changes(store, since=saved):
            file.setdefault(bucket, {})[key] = value
        saved = store.fork()
        items = {
            name: sorted(pair for pair in bucket.items() if pair[1] is not None)
            for name, bucket in file.items()
        }
        loaded = buckets.load(items).keys
        assert (len(loaded), loaded.key_count, loaded.digest()) == (100, 10, store.keys.digest())
        is_finished = buckets.FINISHED_COMPACTION in file[buckets.META]
        assert is_finished == (not store.keys.is_compacting)
    assert saved is not None


def test_applying_a_precomputed_result_has_the_same_effects_as_executing(filled_cluster):
    submit(filled_cluster, WatchCreateRequest(KEYS[0]))
    filled_cluster.slow_stores.add(1)
    submit(filled_cluster, DeleteRangeRequest(*FULL_RANGE, prev_kv=True))
    member, index = filled_cluster.leader, filled_cluster.applies[1]
    twin = member.fork(discard)
    command = decode_command(member.apply_queue[index].payload)
    prepared = execute(member.v3.store.fork(), index, command)
    assert member.v3.store.keys.key_count == 100
    effects = member.step(ApplyDue(filled_cluster.now, index, prepared))
    assert effects == twin.step(ApplyDue(filled_cluster.now, index))
    assert member.v3.store is prepared.store
    assert member.v3.store.digest() == twin.v3.store.digest()


@pytest.mark.parametrize(
    "base", [PROFILES["etcd-3.3"], engine_1.profile("etcd-3.3")], ids=["fair", "old"]
)
@pytest.mark.parametrize("seed", range(10))
def test_watchers_get_the_same_events_with_any_limit(make_cluster, seed, base):
    rng = random.Random(seed)
    limited = single_member_cluster(make_cluster, step_work=rng.choice([1, 7, 30]), base=base)
    unlimited = single_member_cluster(make_cluster)
    watchers = []
    for _ in range(150):
        low, high = sorted(rng.sample(KEYS[:20], 2))
        revision = unlimited.leader.v3.store.revision
        puts = tuple(RequestOp(request_put=PutRequest(key)) for key in rng.sample(KEYS[:20], 8))
        watch = WatchCreateRequest(low, high, rng.randrange(revision + 3), prev_kv=seed < 5)
        message = rng.choice(
            [PutRequest(low), TxnRequest((), puts), DeleteRangeRequest(low, high), watch]
        )
        request_id, _ = submit(limited, message), submit(unlimited, message)
        watchers += [request_id] * (message is watch)
        if rng.random() < 0.5:
            next(run_batches(limited), None)
    list(run_batches(limited))
    for watcher in watchers:
        assert events(limited, watcher) == events(unlimited, watcher)
        revisions = [
            {e.kv.mod_revision for e in response.events} for response in responses(limited, watcher)
        ]
        assert sum(map(len, revisions)) == len(set().union(*revisions)), "no revision is split"


@pytest.mark.parametrize(
    ("message", "is_large"),
    [
        (RangeRequest(b"k0000"), False),
        (RangeRequest(b"k0300", b"k0310"), False),
        (RangeRequest(b"z", b"a"), False),
        (RangeRequest(b"k0200", b"k0800", limit=1), True),
        (RangeRequest(b"k0000", revision=2), True),
        (DeleteRangeRequest(b"k", b"\0"), True),
        (LeaseRevokeRequest(7), True),
        (LeaseRevokeRequest(8), False),
        (TxnRequest((Compare(key=b"k", range_end=b"l"),)), True),
        (TxnRequest(failure=(RequestOp(request_range=RangeRequest(b"a")),) * 128), True),
    ],
)
def test_work_estimate_recognizes_large_requests(message, is_large):
    store = Mvcc()
    store.grant(LeaseGrantRequest(60, 7))
    for number in range(1000):
        store.put(PutRequest(b"k%04d" % number, lease=7))
    assert (work.estimate(store, message, 500) > 500) == is_large
