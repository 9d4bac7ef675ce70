"""etcd's fixes to reads, leases, durability and membership."""

import json
from dataclasses import replace

import pytest

from learnetcd.etcd.api_v2.member_changes import build_change_request, check_add, check_promote
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.member import cluster as metadata
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.bootstrap import initial_stored_state
from learnetcd.etcd.member.cluster import ATTRIBUTES, ClusterMember, encode_attributes, key_of
from learnetcd.etcd.member.inputs import MessageReceived
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.member.standalone import configuration_after, force_new_cluster
from learnetcd.etcd.raft import Configuration, Snapshot, StoredState
from learnetcd.etcd.raft.configuration import ChangeKind
from learnetcd.etcd.raft.messages import HeartbeatReply, InstallSnapshot
from learnetcd.etcd.server.bootstrap.url_resolution import resolve_urls
from learnetcd.etcd.server.data_directory import commit_through_v3_index
from learnetcd.etcd.storage.backend import MEMBERS, cluster_records
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest
from tests.etcd.api_v2.in_memory_server import InMemoryServer
from tests.etcd.history.clusters import V3Cluster

LEASE = 7
LEARNER = ClusterMember(9, peer_urls=("http://learner:2380",), is_learner=True)

# --- reads ----------------------------------------------------------------------------------------


def test_paused_leader_does_not_serve_a_read_on_stale_heartbeat_replies():
    """3.4.42, #21423 and #21385; robustness #20418."""
    cluster = V3Cluster(ask_again_ms=500, request_timeout_ms=60_000)
    cluster.call(PutRequest(b"k", b"old"))
    cluster.submit(1, V3Request(RangeRequest(b"k")))
    cluster.deliver()
    cluster.deliver()
    delayed = list(cluster.messages)
    assert [type(message) for message in delayed] == [HeartbeatReply] * 2
    cluster.messages.clear()
    cluster.isolated = {1}
    cluster.elect(2)
    cluster.call(PutRequest(b"k", b"new"), member=2)
    read_id = cluster.send(1, RangeRequest(b"k"))
    cluster.members[1].raft.read(read_id - 2)  # the first read is retried
    for message in delayed:
        cluster.step(1, MessageReceived(cluster.now, message))
    assert cluster.responses[read_id - 2].response.kvs[0].value == b"old"
    assert read_id not in cluster.responses
    cluster.isolated = set()
    cluster.heartbeat()
    cluster.now += 500
    cluster.fire_timer(1)
    cluster.settle()
    assert cluster.responses[read_id].response.kvs[0].value == b"new"


# --- leases ---------------------------------------------------------------------------------------


def test_a_deposed_leader_does_not_revoke_a_lease_that_its_successor_has_renewed():
    """3.4.31, #17465."""
    cluster = V3Cluster()
    cluster.call(LeaseGrantRequest(3, LEASE))
    cluster.isolated = {1}
    cluster.elect(2)
    for _ in range(4):
        cluster.heartbeat(10)
        assert cluster.call(LeaseKeepAliveRequest(LEASE), member=2).TTL == 3
    last_index = cluster.members[1].raft.log.last_index
    cluster.isolated = set()
    for _ in range(3):
        cluster.fire_timer(1)
        cluster.heartbeat(3)
    assert cluster.members[1].raft.log.last_index > last_index
    assert all(LEASE in cluster.store(member).leases for member in (1, 2, 3))


def test_a_revoked_lease_is_not_renewed_even_if_the_leader_has_yet_to_apply_that():
    """3.4.38, #20813."""
    cluster = V3Cluster()
    cluster.call(LeaseGrantRequest(60, LEASE))
    cluster.slow_stores = {1}
    assert cluster.call(LeaseRevokeRequest(LEASE), member=2).header is not None
    renewal_id = cluster.send(1, LeaseKeepAliveRequest(LEASE))
    cluster.slow_stores = set()
    cluster.settle()
    assert cluster.responses[renewal_id].response.TTL == 0


def test_a_leader_that_is_deposed_during_a_ttl_request_reports_no_ttl():
    """3.4.32, #17705."""
    cluster = V3Cluster()
    cluster.slow_stores = {1}
    cluster.call(LeaseGrantRequest(60, LEASE), member=2)
    request_id = cluster.send(1, LeaseTimeToLiveRequest(LEASE))
    cluster.isolated = {1}
    cluster.elect(2)
    cluster.isolated = set()
    cluster.heartbeat()
    cluster.slow_stores = set()
    cluster.settle()
    assert cluster.responses[request_id].refused.status == errors.NOT_LEADER


# --- crashes and snapshots ------------------------------------------------------------------------


def test_a_single_member_acknowledges_a_write_only_when_it_is_durable():
    """3.5.5, #14424; robustness #14370."""
    cluster = V3Cluster((1,))
    cluster.slow_disks = {1}
    assert cluster.send(1, PutRequest(b"k")) not in cluster.responses


def test_a_member_restarts_after_listing_alarms():
    """3.5.5, #14429."""
    cluster = V3Cluster((1,), snapshot_entries=3, keep_entries=0)
    cluster.call(PutRequest(b"k"))
    for _ in range(8):
        cluster.call(AlarmRequest(AlarmAction.GET))
    snapshot = cluster.disks[1].recover().snapshot
    assert snapshot.v3.consistent_index == snapshot.index > 0
    cluster.start(1)
    cluster.elect(1)
    assert cluster.call(RangeRequest(b"k")).count == 1


def test_a_member_installs_two_snapshots_in_quick_succession():
    """Robustness #18055; 3.5.3, #13933."""
    cluster = V3Cluster(snapshot_entries=3, keep_entries=0)
    cluster.slow_disks = {3}
    for _ in range(2):
        cluster.isolate_until_snapshot(3, *[PutRequest(b"k")] * 6)
        cluster.heartbeat(3)
    received = [getattr(step, "message", None) for step, _ in cluster.history[3]]
    assert len({m.snapshot.index for m in received if isinstance(m, InstallSnapshot)}) == 2
    assert cluster.store(3).revision == 1
    cluster.slow_disks = set()
    cluster.heartbeat(3)
    assert cluster.store(3).digest() == cluster.store(1).digest()
    assert cluster.store(3).consistent_index == cluster.store(1).consistent_index


# --- membership -----------------------------------------------------------------------------------


def test_a_learner_whose_addition_is_not_applied_yet_is_not_promoted():
    """3.4.24, #15097."""
    cluster = V3Cluster()
    assert check_promote(cluster.leader, LEARNER.id) == errors.MEMBER_NOT_FOUND
    cluster.slow_stores = {1}
    cluster.submit(2, build_change_request(ChangeKind.ADD_LEARNER, LEARNER))
    cluster.settle()
    assert check_promote(cluster.leader, LEARNER.id) == errors.LEARNER_NOT_READY


@pytest.mark.parametrize(
    ("size", "running", "error"),
    [(1, 1, None), (3, 3, None), (3, 2, errors.UNHEALTHY), (5, 4, None), (5, 3, errors.UNHEALTHY)],
)
def test_a_member_can_be_added_while_another_is_down_if_the_rest_are_a_quorum(size, running, error):
    """3.5.30, #21669."""
    member = InMemoryServer(members=tuple(range(1, size + 1))).member
    for member_id in range(1, size + 1):
        attributes = encode_attributes(f"n{member_id}", ())
        metadata.publish(
            member.store, ClusterRequest(f"{key_of(member_id)}/{ATTRIBUTES}", attributes)
        )
    facts = ServerInfo("n1", 1, connected_for_s=lambda member_id: 60 if member_id <= running else 0)
    assert check_add(member, facts, ClusterMember(9)) == error


def test_updating_a_learner_does_not_promote_it():
    """3.5.31, #21737."""
    store = InMemoryServer().member.store
    moved = ClusterMember(LEARNER.id, peer_urls=("http://moved:2380",))
    metadata.write_change(store, build_change_request(ChangeKind.ADD_LEARNER, LEARNER).change)
    metadata.write_change(store, build_change_request(ChangeKind.UPDATE, moved).change)
    learner = metadata.members(store)[-1]
    assert (learner.peer_urls, learner.is_learner) == (moved.peer_urls, True)


def test_the_database_has_the_same_members_as_the_log():
    """3.5.1, #13348; 3.5.20, #19563; 3.5.26, #20995."""
    store = InMemoryServer(members=(1, 2)).member.store
    for request in (
        build_change_request(ChangeKind.ADD_LEARNER, LEARNER),
        build_change_request(ChangeKind.ADD_VOTER, LEARNER, is_promotion=True),
        build_change_request(ChangeKind.REMOVE, ClusterMember(2)),
    ):
        metadata.write_change(store, request.change)
    saved = [
        json.loads(value) for (name, _), value in cluster_records(store).items() if name == MEMBERS
    ]
    assert [(member["id"], "isLearner" in member) for member in saved] == [(1, False), (9, False)]


def test_forcing_a_new_cluster_removes_the_learners_of_a_snapshot():
    """3.5.25, #20896; 3.5.0, #12288."""
    configuration = Configuration((1, 2), learners=(3,))
    stored = force_new_cluster(StoredState(Snapshot(5, 1, configuration)), 1, ())
    assert configuration_after(configuration, stored.entries).members == (1,)


def test_forcing_a_new_cluster_keeps_the_entries_that_the_database_has_applied():
    """3.5.22, #20339. The commit index in the WAL can lag behind the database."""
    stored = initial_stored_state(
        ClusterMember(n, f"n{n}", (f"http://n{n}:2380",)) for n in (1, 2, 3)
    )
    database = Mvcc()
    database.consistent_index = 3
    lagging = StoredState(
        replace(stored.snapshot, v3=database),
        replace(stored.hard_state, commit_index=2),
        stored.entries,
    )
    alone = force_new_cluster(commit_through_v3_index(lagging), 1, ())
    assert alone.entries[:3] == stored.entries
    assert configuration_after(Configuration(()), alone.entries).members == (1,)


@pytest.mark.outside
def test_different_spellings_of_an_ipv6_address_are_the_same_url():
    """3.4.24, #15188."""
    assert resolve_urls(["http://[0:0:0:0:0:0:0:1]:2380"]) == resolve_urls(["http://[::1]:2380"])
