"""`learnetcd check cluster --etcd 1`: a real etcd among the members, the same judgement."""

from learnetcd.checks.fault_injection.fault_test import MinimumActivity, run_fault_test


def test_mixed_cluster_survives_a_leader_kill_and_another_fault(folder):
    outcome = run_fault_test(folder, 1, 1.0, MinimumActivity(1, 20), print, etcds=1)
    assert outcome.findings == ()
    assert outcome.unknown == 0
    assert outcome.leader_kills >= 1
    assert sum(outcome.faults.values()) >= 2
    assert outcome.watched > outcome.acknowledged >= 20
