"""A renewal is judged by its arrival, and its response survives a crash or a new leader."""

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.inputs import RequestCancelled, TimerFired
from learnetcd.etcd.raft.config import SERVER_SETTINGS
from learnetcd.etcd.wire.rpcpb.errors import NOT_LEADER
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseCheckpoint,
    LeaseCheckpointRequest,
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.old_files import engine_1
from tests.etcd.history.clusters import V3Cluster

LEASE, TTL = 7, 2
RENEWAL = LeaseKeepAliveRequest(LEASE)


def cluster_with_lease(**settings):
    """Its leader never steps down by itself, and its requests never time out."""
    patient = {"check_quorum": False, "request_timeout_ms": 60_000}
    cluster = V3Cluster(**SERVER_SETTINGS | patient | settings)
    cluster.call(LeaseGrantRequest(TTL, LEASE))
    return cluster


def run(cluster, ms):
    for _ in range(ms // 100):
        cluster.now += 100
        cluster.step(1, TimerFired(cluster.now))
        cluster.settle()


def test_a_late_renewal_fails_only_once_the_lease_is_revoked():
    cluster = cluster_with_lease()
    cluster.now += 1000 * TTL
    renewal = cluster.send(1, RENEWAL)
    assert renewal not in cluster.responses
    cluster.slow_disks = {2, 3}
    run(cluster, 1000)
    assert renewal not in cluster.responses
    cluster.slow_disks = set()
    cluster.settle()
    assert cluster.responses[renewal].response.TTL == 0
    assert LEASE not in cluster.store(1).leases


def test_an_old_recording_still_fails_a_late_renewal_at_once():
    cluster = cluster_with_lease(base=engine_1.profile("etcd-3.3"))
    cluster.now += 1000 * TTL
    assert cluster.call(RENEWAL).TTL == 0
    assert LEASE in cluster.store(1).leases


@pytest.mark.parametrize("is_confirmed", [True, False])
def test_a_deposed_leader_leaves_a_late_renewal_to_its_successor(is_confirmed):
    cluster = cluster_with_lease()
    cluster.now += 1000 * TTL
    cluster.isolated = set() if is_confirmed else {1}
    renewal = cluster.send(1, RENEWAL)
    cluster.isolated = set()
    cluster.elect(2)
    assert cluster.responses[renewal].refused.status == NOT_LEADER
    assert cluster.call(RENEWAL, member=2).TTL == TTL


@pytest.mark.parametrize("outage_ms", [1000, 5000])
def test_a_renewal_in_time_keeps_its_lease_however_long_it_waits(outage_ms):
    cluster = cluster_with_lease()
    run(cluster, 1500)
    cluster.isolated = {2, 3}
    renewal = cluster.send(1, RENEWAL)
    run(cluster, outage_ms)
    assert renewal not in cluster.responses
    cluster.isolated = set()
    run(cluster, 100)
    assert cluster.responses[renewal].response.TTL == TTL
    run(cluster, 1000 * TTL - 100)
    assert LEASE in cluster.store(1).leases
    run(cluster, 1000)
    assert LEASE not in cluster.store(1).leases


def test_a_renewal_in_time_counts_even_if_its_client_gives_up():
    cluster = cluster_with_lease()
    run(cluster, 1500)
    cluster.isolated = {2, 3}
    cluster.step(1, RequestCancelled(cluster.now, cluster.send(1, RENEWAL)))
    run(cluster, 1500)
    cluster.isolated = set()
    assert cluster.call(RENEWAL).TTL == TTL


def test_a_renewal_succeeds_only_once_its_checkpoint_is_cleared():
    cluster = cluster_with_lease()
    cluster.send(1, LeaseCheckpointRequest((LeaseCheckpoint(LEASE, 1),)))
    cluster.slow_stores = {1}
    renewal = cluster.submit(1, V3Request(RENEWAL))
    cluster.settle()
    assert renewal not in cluster.responses
    cluster.slow_stores = set()
    cluster.settle()
    assert cluster.responses[renewal].response.TTL == TTL
    assert cluster.store(1).leases.find(LEASE).RemainingTTL == 0


def test_a_deposed_leader_does_not_deny_a_lease_that_its_successor_granted():
    cluster = cluster_with_lease()
    query = LeaseTimeToLiveRequest(LEASE + 1)
    assert cluster.call(query).TTL == -1
    cluster.isolated = {1}
    cluster.elect(2)
    cluster.call(LeaseGrantRequest(600, query.ID), member=2)
    request_id = cluster.send(1, query)
    assert request_id not in cluster.responses
    cluster.isolated = set()
    run(cluster, 1000)
    cluster.step(2, TimerFired(cluster.now))
    run(cluster, 1000)
    assert cluster.responses[request_id].refused.status == NOT_LEADER
