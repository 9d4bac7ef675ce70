"""The v3 store in a member: its requests, their answers, and what a crash leaves."""

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.command import decode_command, decode_uncached
from learnetcd.etcd.member.inputs import DatabaseMeasured, RequestCancelled
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.store_v3.leases import MIN_TTL
from learnetcd.etcd.tracing import discard
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseCheckpoint,
    LeaseCheckpointRequest,
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchProgressRequest


@pytest.fixture
def cluster(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    return cluster


def call(cluster, member, message):
    """Ask, let all happen that follows, and give the answer."""
    request_id = cluster.submit(member, V3Request(message))
    cluster.settle()
    return cluster.responses[request_id]


def local_key_values(cluster, member):
    """What a member has, without asking the others."""
    request = RangeRequest(b"\0", b"\0", serializable=True)
    return {kv.key: kv.value for kv in call(cluster, member, request).response.kvs}


def assert_stores_agree(cluster):
    """All members have the same v3 store."""
    stores = {member.v3.store.digest() for member in cluster.members.values()}
    assert len(stores) == 1


def put_op(key, value):
    return RequestOp(request_put=PutRequest(key, value))


# --- keys ---------------------------------------------------------------------------------------


def test_a_put_at_one_member_is_read_at_another(cluster):
    put = call(cluster, 2, PutRequest(b"a", b"1"))
    assert put.outcome is Outcome.DONE
    header = put.response.header
    assert (header.member_id, header.revision, header.raft_term) == (2, 2, 1)
    got = call(cluster, 3, RangeRequest(b"a"))
    assert [(kv.key, kv.value) for kv in got.response.kvs] == [(b"a", b"1")]


def test_invalid_request_is_rejected_without_a_log_entry(cluster):
    last = cluster.members[1].raft.log.last_index
    rejected = call(cluster, 1, PutRequest(b"", b"1"))
    assert rejected.outcome is Outcome.REFUSED
    assert rejected.refused.status == errors.KEY_NOT_PROVIDED
    assert cluster.members[1].raft.log.last_index == last


def test_one_log_orders_the_writes_of_both_stores(cluster):
    call(cluster, 1, PutRequest(b"a", b"1"))
    cluster.submit(2, KeyRequest(Method.PUT, "/a", "2"))
    cluster.settle()
    call(cluster, 3, PutRequest(b"a", b"3"))
    for member in cluster.members.values():
        assert member.node_at("/a").value == "2"
    assert local_key_values(cluster, 2) == {b"a": b"3"}
    assert_stores_agree(cluster)


def test_a_fork_shares_the_store_until_one_of_the_two_writes(cluster):
    call(cluster, 1, PutRequest(b"a", b"1"))
    fork = cluster.members[2].fork(discard)
    assert fork.v3.store is cluster.members[2].v3.store
    call(cluster, 1, PutRequest(b"a", b"2"))
    assert local_key_values(cluster, 2) == {b"a": b"2"}
    assert fork.v3.store.keys.get(b"a").value == b"1"


def test_read_needs_the_leader_unless_it_is_serializable(cluster):
    call(cluster, 1, PutRequest(b"a", b"1"))
    cluster.isolated = {3}
    call(cluster, 1, PutRequest(b"a", b"2"))
    assert local_key_values(cluster, 3) == {b"a": b"1"}
    request_id = cluster.submit(3, V3Request(RangeRequest(b"a")))
    cluster.settle()
    assert request_id not in cluster.responses


def test_read_only_txn_appends_no_entry(cluster):
    last = cluster.members[1].raft.log.last_index
    response = call(cluster, 1, TxnRequest(success=(RequestOp(request_range=RangeRequest(b"a")),)))
    assert response.response.succeeded
    assert cluster.members[1].raft.log.last_index == last


def test_txn_has_the_same_result_on_all_members(cluster):
    is_free = Compare(target=CompareTarget.VERSION, key=b"lock", version=0)
    for member, owner in ((2, b"me"), (3, b"you")):
        request = TxnRequest((is_free,), (put_op(b"lock", owner),), ())
        assert call(cluster, member, request).response.succeeded == (owner == b"me")
    assert local_key_values(cluster, 1) == {b"lock": b"me"}
    assert_stores_agree(cluster)


def test_txn_that_reads_a_future_revision_is_rejected_before_it_is_proposed(cluster):
    # In etcd 3.4, the member that was asked refuses it, and all others write x.
    read = RequestOp(request_range=RangeRequest(b"y", revision=1_000_000))
    last = cluster.members[1].raft.log.last_index
    response = call(cluster, 2, TxnRequest(success=(put_op(b"x", b"1"), read)))
    assert response.refused.status == errors.FUTURE_REVISION
    assert cluster.members[1].raft.log.last_index == last


def test_txn_that_reads_an_existing_revision_succeeds(cluster):
    call(cluster, 1, PutRequest(b"y", b"1"))
    read = RequestOp(request_range=RangeRequest(b"y", revision=2))
    response = call(cluster, 2, TxnRequest(success=(put_op(b"x", b"1"), read)))
    assert response.response.responses[1].response_range.kvs[0].value == b"1"
    assert_stores_agree(cluster)


def test_compaction_removes_old_revisions_on_all_members(cluster):
    for value in (b"1", b"2", b"3"):
        call(cluster, 1, PutRequest(b"a", value))
    assert call(cluster, 1, CompactionRequest(4)).outcome is Outcome.DONE
    for member in (1, 2, 3):
        rejected = call(cluster, member, RangeRequest(b"a", revision=2))
        assert rejected.refused.status == errors.COMPACTED
    assert_stores_agree(cluster)


def test_a_request_that_is_too_large_is_rejected(cluster):
    response = call(cluster, 1, PutRequest(b"a", b"x" * (1536 * 1024)))
    assert response.refused.status == errors.REQUEST_TOO_LARGE


# --- entries ------------------------------------------------------------------------------------


def test_entry_is_encoded_as_in_etcd():
    # As etcd 3.4.23 wrote them for `etcdctl put a 1`.
    data = bytes.fromhex("22060a0161120131a2060a0887c8daa39dd1e8f73e")
    command = V3Command(4535022062644143111, V3Request(PutRequest(b"a", b"1")))
    assert command.encode() == data
    assert decode_command(data) == command


# --- watching -----------------------------------------------------------------------------------


def watch_events(cluster, request_id):
    """The events that a watcher got, as (key, value, revision)."""
    responses = [
        notice.response for notice in cluster.v3_notices if notice.request_id == request_id
    ]
    events = [event for response in responses for event in response.events]
    return [(event.kv.key, event.kv.value, event.kv.mod_revision) for event in events]


def test_watcher_receives_past_events_and_then_new_ones(cluster):
    for value in (b"1", b"2"):
        call(cluster, 1, PutRequest(b"a", value))
    request_id = cluster.submit(3, V3Request(WatchCreateRequest(b"a", start_revision=3)))
    created = cluster.responses[request_id]
    assert created.outcome is Outcome.WAITING
    assert created.response.created
    assert created.response.header.revision == 3
    assert watch_events(cluster, request_id) == [(b"a", b"2", 3)]
    call(cluster, 2, DeleteRangeRequest(b"a"))
    assert watch_events(cluster, request_id) == [(b"a", b"2", 3), (b"a", b"", 4)]
    cluster.step(3, RequestCancelled(cluster.now, request_id))
    call(cluster, 2, PutRequest(b"a", b"3"))
    assert len(watch_events(cluster, request_id)) == 2


def test_watch_from_a_compacted_revision_is_canceled(cluster):
    for value in (b"1", b"2", b"3"):
        call(cluster, 1, PutRequest(b"a", value))
    call(cluster, 1, CompactionRequest(4))
    request_id = cluster.submit(1, V3Request(WatchCreateRequest(b"a", start_revision=2)))
    assert cluster.responses[request_id].response.created
    (notice,) = cluster.v3_notices
    assert notice.done
    assert notice.response.canceled
    assert notice.response.compact_revision == 4


def test_watch_of_an_empty_range_is_rejected_and_progress_is_reported(cluster):
    rejected = call(cluster, 1, WatchCreateRequest(b"b", b"a"))
    assert str(rejected.refused) == "mvcc: watcher range is empty"
    call(cluster, 1, PutRequest(b"a", b"1"))
    assert call(cluster, 1, WatchProgressRequest()).response.header.revision == 2


# --- leases -------------------------------------------------------------------------------------


def grant(cluster, member, ttl, lease_id=0):
    return call(cluster, member, LeaseGrantRequest(ttl, lease_id)).response.ID


def advance_time(cluster, ms):
    """Let the leader's timers fire for so long."""
    end = cluster.now + ms
    while cluster.leader.deadline() <= end:
        cluster.fire_timer(cluster.leader.id)
        cluster.settle()
    cluster.now = end


def test_expired_lease_is_revoked_with_its_keys(cluster):
    lease = grant(cluster, 2, 3)
    assert lease > 0
    call(cluster, 2, PutRequest(b"a", b"1", lease=lease))
    advance_time(cluster, 2_900)
    assert local_key_values(cluster, 3) == {b"a": b"1"}
    advance_time(cluster, 700)
    assert local_key_values(cluster, 3) == {}
    assert call(cluster, 1, LeaseLeasesRequest()).response.leases == ()
    assert_stores_agree(cluster)


def test_a_lease_lives_as_long_as_a_client_keeps_it_alive(cluster):
    lease = grant(cluster, 1, 3)
    for _ in range(5):
        advance_time(cluster, 2_000)
        assert call(cluster, 1, LeaseKeepAliveRequest(lease)).response.TTL == 3
    assert call(cluster, 1, LeaseTimeToLiveRequest(lease)).response.TTL == 3
    assert call(cluster, 1, LeaseKeepAliveRequest(99)).response.TTL == 0
    assert call(cluster, 1, LeaseTimeToLiveRequest(99)).response.TTL == -1


def test_a_deposed_leader_does_not_renew_a_lease(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    lease = grant(cluster, 1, 30)
    assert call(cluster, 1, LeaseKeepAliveRequest(lease)).response.TTL == 30
    cluster.isolated = {1}
    cluster.elect(2)
    request_id = cluster.submit(1, V3Request(LeaseKeepAliveRequest(lease)))
    cluster.settle()
    assert request_id not in cluster.responses


def test_a_renewed_lease_outlives_an_entry_that_takes_longer_than_its_ttl_to_apply(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    lease = grant(cluster, 1, 2)
    cluster.slow_stores = {1}
    call(cluster, 2, PutRequest(b"slow"))
    for _ in range(16):
        advance_time(cluster, 250)
        assert call(cluster, 1, LeaseKeepAliveRequest(lease)).response.TTL == 2
    assert cluster.members[1].applied_index < cluster.members[2].applied_index
    cluster.slow_stores = set()
    cluster.settle()
    assert all(lease in member.v3.store.leases for member in cluster.members.values())


def test_a_renewal_waits_for_a_committed_grant_or_revocation_of_its_own_lease(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    revoked = grant(cluster, 1, 30)
    cluster.slow_stores = {1}
    call(cluster, 2, LeaseRevokeRequest(revoked))
    granted = grant(cluster, 2, 30)
    ids = [
        cluster.submit(1, V3Request(LeaseKeepAliveRequest(lease))) for lease in (revoked, granted)
    ]
    cluster.settle()
    assert not cluster.responses.keys() & ids
    cluster.slow_stores = set()
    cluster.settle()
    assert [cluster.responses[request_id].response.TTL for request_id in ids] == [0, 30]


def test_follower_rejects_keep_alive_and_ttl_requests(cluster):
    lease = grant(cluster, 1, 3)
    for message in (LeaseKeepAliveRequest(lease), LeaseTimeToLiveRequest(lease)):
        assert call(cluster, 2, message).refused.status == errors.NOT_LEADER


def test_a_lease_may_be_kept_alive_before_the_leader_has_applied_its_grant(cluster):
    cluster.slow_stores = {1}
    lease = grant(cluster, 2, 3)
    request_id = cluster.submit(1, V3Request(LeaseKeepAliveRequest(lease)))
    assert request_id not in cluster.responses
    cluster.slow_stores = set()
    cluster.settle()
    assert cluster.responses[request_id].response.TTL == 3


def test_new_leader_restarts_every_lease_ttl(cluster):
    lease = grant(cluster, 1, 5)
    advance_time(cluster, 4_000)
    cluster.elect(2)
    assert cluster.members[1].v3.lease_clock is None
    advance_time(cluster, 5_800)  # its time, and an election timeout
    assert call(cluster, 2, LeaseTimeToLiveRequest(lease)).response.TTL == 0
    advance_time(cluster, 1_000)
    assert call(cluster, 2, LeaseTimeToLiveRequest(lease)).response.TTL == -1


def test_keep_alive_clears_the_lease_checkpoint(cluster):
    lease = grant(cluster, 1, 900)
    checkpoint = LeaseCheckpointRequest((LeaseCheckpoint(lease, 400),))
    cluster.members[1].raft.propose(V3Command(0, V3Request(checkpoint)).encode())
    cluster.heartbeat()
    assert cluster.members[3].v3.store.leases.find(lease).RemainingTTL == 400
    call(cluster, 1, LeaseKeepAliveRequest(lease))
    assert cluster.members[3].v3.store.leases.find(lease).RemainingTTL == 0


def test_lease_revocation_is_not_proposed_repeatedly_without_a_quorum(cluster):
    grant(cluster, 1, 2)
    cluster.isolated = {2, 3}
    last = cluster.members[1].raft.log.last_index
    for _ in range(40):
        if cluster.members[1].v3.lease_clock is None:
            break  # it has stepped down
        cluster.fire_timer(1)
        cluster.settle()
    assert cluster.members[1].raft.log.last_index <= last + 1


# --- space --------------------------------------------------------------------------------------


def test_a_full_database_stops_writes_until_the_alarm_is_disarmed(make_cluster):
    cluster = make_cluster(quota_bytes=10_000)
    cluster.elect(1)
    call(cluster, 2, PutRequest(b"a", b"1"))
    cluster.step(2, DatabaseMeasured(cluster.now, 9_900))
    assert call(cluster, 2, PutRequest(b"b", b"1")).refused.status == errors.NO_SPACE
    # Now all members refuse it, also those that have room.
    assert call(cluster, 3, PutRequest(b"b", b"1")).refused.status == errors.NO_SPACE
    assert call(cluster, 2, DeleteRangeRequest(b"a")).response.deleted == 1
    cluster.step(2, DatabaseMeasured(cluster.now, 100))
    disarm = AlarmRequest(AlarmAction.DEACTIVATE, 2, AlarmType.NOSPACE)
    assert call(cluster, 1, disarm).response.alarms
    assert call(cluster, 2, PutRequest(b"b", b"1")).outcome is Outcome.DONE
    assert_stores_agree(cluster)


def test_write_that_exceeds_the_quota_on_apply_is_still_stored(make_cluster):
    cluster = make_cluster(quota_bytes=10_000)
    cluster.elect(1)
    request_id = cluster.submit(2, V3Request(PutRequest(b"a", b"1")))
    cluster.step(2, DatabaseMeasured(cluster.now, 9_900))
    cluster.settle()
    assert cluster.responses[request_id].refused.status == errors.NO_SPACE
    assert local_key_values(cluster, 1) == {b"a": b"1"}
    cluster.heartbeat()
    assert call(cluster, 3, PutRequest(b"b", b"1")).refused.status == errors.NO_SPACE


# --- crashes and snapshots ----------------------------------------------------------------------


def test_restarted_member_rebuilds_its_store_from_the_log(cluster):
    call(cluster, 1, PutRequest(b"a", b"1"))
    cluster.crash(2)
    cluster.start(2)
    cluster.heartbeat(2)
    assert_stores_agree(cluster)
    assert local_key_values(cluster, 2) == {b"a": b"1"}


def test_restart_from_a_snapshot_applies_no_entry_twice(make_cluster):
    cluster = make_cluster(snapshot_entries=4, keep_entries=1)
    cluster.elect(1)
    for number in range(20):
        call(cluster, 1, PutRequest(b"a", b"%d" % number))
    cluster.crash(2)
    cluster.start(2)
    assert cluster.members[2].v3.store.consistent_index > 0
    cluster.heartbeat(2)
    assert_stores_agree(cluster)
    (kv,) = call(cluster, 2, RangeRequest(b"a")).response.kvs
    assert kv.version == 20


@pytest.mark.parametrize("restarts", [True, False], ids=["restart", "leader's snapshot"])
def test_the_minimum_ttl_holds_with_a_store_that_was_read_from_a_database(make_cluster, restarts):
    cluster = make_cluster(election_ticks=50, snapshot_entries=4, keep_entries=1)
    cluster.elect(1)
    cluster.isolated = set() if restarts else {2}
    for lease in range(1, 11):
        assert call(cluster, 1, LeaseGrantRequest(1, lease)).response.TTL == 8
    # A database does not hold the setting, so a store that is read from one has the default.
    for member in cluster.members.values():
        if member.raft.log.snapshot.v3 is not None:
            member.raft.log.snapshot.v3.leases.shortest_ttl = MIN_TTL
    if restarts:
        cluster.crash(2)
        cluster.start(2)
    cluster.isolated = set()
    cluster.heartbeat(3)
    assert call(cluster, 2, LeaseGrantRequest(1)).response.TTL == 8
    assert_stores_agree(cluster)


def test_entries_already_in_the_database_are_skipped(cluster):
    call(cluster, 1, PutRequest(b"a", b"1"))
    # The database was written after the snapshot: it is further than that.
    newer_store = cluster.members[2].v3.store.fork()
    cluster.crash(2)
    cluster.start(2)
    cluster.members[2].v3.store = newer_store
    cluster.heartbeat(2)
    assert_stores_agree(cluster)
    assert call(cluster, 2, RangeRequest(b"a")).response.kvs[0].version == 1


def test_watcher_resumes_after_a_snapshot_is_installed(make_cluster):
    cluster = make_cluster(snapshot_entries=4, keep_entries=1)
    cluster.elect(1)
    call(cluster, 1, PutRequest(b"a", b"0"))
    request_id = cluster.submit(3, V3Request(WatchCreateRequest(b"a")))
    cluster.isolated = {3}
    for number in range(1, 21):
        call(cluster, 1, PutRequest(b"a", b"%d" % number))
    assert watch_events(cluster, request_id) == []
    cluster.isolated = set()
    cluster.heartbeat(3)
    assert_stores_agree(cluster)
    assert [value for _, value, _ in watch_events(cluster, request_id)] == [
        b"%d" % n for n in range(1, 21)
    ]


def test_v2_only_cluster_saves_no_v3_store(make_cluster):
    cluster = make_cluster(snapshot_entries=4, keep_entries=1)
    cluster.elect(1)
    for number in range(10):
        cluster.put(1, "/a", str(number))
        cluster.settle()
    assert cluster.members[1].snapshot_index > 0
    assert cluster.members[1].raft.log.snapshot.v3 is None


@pytest.mark.parametrize("lease", [0, -1, 1 << 63])
@pytest.mark.parametrize("name", ["", "alice", "\udcc3\udca9"])
def test_cached_put_command_equals_the_decoded_command(cluster, lease, name):
    request = V3Request(PutRequest(b"a", b"1", lease), Caller(name, 1))
    payload = V3Command(cluster.submit(1, request), request).encode()
    assert decode_command(payload) == decode_uncached(payload)
