"""A short ordeal of real processes; `learnetcd check cluster` is the long one."""

import shutil
import tempfile

from learnetcd.checks.fault_injection.fault_test import (
    FaultTestResult,
    MinimumActivity,
    run_fault_test,
)
from learnetcd.cli import check_cluster, main


def test_cluster_survives_a_leader_kill_and_another_fault(tmp_path):
    outcome = run_fault_test(tmp_path, 3, 1.0, MinimumActivity(1, 20), print)
    assert outcome.findings == ()
    assert outcome.unknown == 0
    assert outcome.leader_kills >= 1
    assert sum(outcome.faults.values()) >= 2
    assert outcome.watched > outcome.acknowledged >= 20
    shutil.rmtree(tmp_path)  # three times 64 MB


def test_run_with_too_few_faults_is_inconclusive(capsys, monkeypatch):
    def run_with_few_faults(*_):
        return FaultTestResult(leader_kills=4, acknowledged=10_000)

    monkeypatch.setattr(check_cluster, "run_fault_test", run_with_few_faults)
    assert main(["check", "cluster", "--minutes", "1", "--seed", "5"]) == 1
    output = capsys.readouterr().out
    assert "seed 5" in output
    assert "inconclusive" in output


def test_findings_are_printed_and_server_logs_are_kept(capsys, monkeypatch, tmp_path):
    def run_with_lost_write(folder, *_):
        return FaultTestResult(
            leader_kills=40, acknowledged=10_000, unknown=1, findings=("lost: x",)
        )

    monkeypatch.setattr(check_cluster, "run_fault_test", run_with_lost_write)
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    assert main(["check", "cluster"]) == 1
    output = capsys.readouterr().out
    assert "1 of 0 histories are undecided" in output
    assert "lost: x" in output
    assert "No acknowledged write was lost" not in output
    assert len(list(tmp_path.glob("learnetcd-fault-test-*"))) == 1


def test_etcd_option_requires_an_installed_etcd(capsys, monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    assert main(["check", "cluster", "--etcd", "1"]) == 2
    assert "requires the `etcd` program, which is not installed" in capsys.readouterr().err
