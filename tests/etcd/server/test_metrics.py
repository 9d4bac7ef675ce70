"""`/metrics` of a running cluster has real values for etcd's dashboard and alert rules."""

from pathlib import Path

from tests.etcd.server.monitored import (
    DASHBOARD_METRICS,
    EXPECTED_AT_EVERY_MEMBER,
    EXPECTED_AT_FIRST_MEMBER,
    cluster_after_workload,
    samples_of,
    total,
    wait_for,
    wait_for_values,
)
from tests.support.processes import OURS


def test_metrics_follow_a_workload_and_the_loss_of_a_member(tmp_path: Path):
    with cluster_after_workload(tmp_path, OURS) as cluster:
        members = dict(cluster.processes)
        for member in members.values():
            wait_for_values(member, EXPECTED_AT_EVERY_MEMBER)
        wait_for_values(members[1], {**EXPECTED_AT_FIRST_MEMBER, "etcd_mvcc_range_total": 1})
        wait_for(
            members[1], lambda found: [name for name in DASHBOARD_METRICS if not total(found, name)]
        )

        leader = next(n for n in members if samples_of(members[n])["etcd_server_is_leader"])
        follower = next(n for n in members if n != leader)
        (name,) = (sample for sample in samples_of(members[follower]) if "server_id=" in sample)
        lost = name.split('"')[1]
        failures = f'etcd_network_peer_sent_failures_total{{To="{lost}"}}'
        before = samples_of(members[leader])[failures]
        cluster.kill(follower)
        wait_for(members[leader], lambda found: found[failures] <= before)
        wait_for(members[leader], lambda found: total(found, "etcd_network_active_peers") != 1)
        assert total(samples_of(members[leader]), "etcd_network_disconnected_peers_total") >= 1
