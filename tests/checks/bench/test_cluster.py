"""`learnetcd bench cluster` measures clusters of processes; here ours alone, for a moment."""

from argparse import Namespace
from pathlib import Path

import pytest

from learnetcd.checks.bench import cluster, servers
from learnetcd.errors import UserError
from tests.etcd.conformance.clusters import STABLE_LEADER
from tests.support.processes import OURS


def test_every_cluster_benchmark_is_measured(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(cluster, "IDLE_S", 0.2)
    monkeypatch.setattr(cluster, "ROUNDS", 1)
    monkeypatch.setattr(cluster, "ROUND_S", 0.3)
    monkeypatch.setattr(cluster, "MISSED_WRITES", 50)
    monkeypatch.setitem(servers.PROGRAMS, "learnetcd", (*OURS, STABLE_LEADER))
    with cluster.running_cluster("learnetcd", tmp_path) as ours:
        (idle,) = cluster.measure_idle_cpu(ours, ours)
        puts, *_ = cluster.measure_puts(ours, ours)
        (late,) = cluster.measure_catch_up(ours, ours)
        leader = ours.leader()
        seconds = cluster.measure_failover(ours, "/kill")
        assert ours.servers[leader].process.poll() is None  # it was started again
    assert idle.value.endswith(" %")
    assert puts.value == "1.00 x"
    assert late.name == "Catching up on 50 missed writes"
    assert seconds > 0.1


def test_a_missing_etcd_is_reported(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(servers, "etcd_has_v2", lambda: False)
    with pytest.raises(UserError, match="`learnetcd bench cluster` compares with the real etcd"):
        cluster.run(Namespace(kills=1))
