"""`learnetcd check swarm --scheduler SCHEDULER`: the workers of a scheduler run the seeds."""

import os
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from learnetcd.checks.jobs import runner, seeds, workers
from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.util.extras import install_command

distributed = pytest.importorskip("distributed")


LOOPBACK_OPTIONS = {"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}
"""On loopback, and at free ports."""


@pytest.fixture(autouse=True)
def long_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    """On a busy machine even a connection takes its time."""
    monkeypatch.setattr(workers, "CONNECT_TIMEOUT_S", 300)


@pytest.fixture(scope="module")
def cluster() -> Iterator[Any]:
    """A scheduler with two workers, which are processes of this machine."""
    with distributed.LocalCluster(n_workers=2, threads_per_worker=1, **LOOPBACK_OPTIONS) as cluster:
        yield cluster


def test_a_worker_that_is_killed_loses_no_seed(cluster: Any):
    tried = workers.run_seeds(cluster.scheduler_address, "swarm", range(1, 5))
    first = next(filter(None, tried))
    os.kill(cluster.workers[0].process.pid, signal.SIGKILL)
    reports = [first, *filter(None, tried)]
    assert sorted(report["seed"] for report in reports) == [1, 2, 3, 4]
    assert first == seeds.run_swarm_seed(first["seed"]), "a seed is the same run there and here"


def test_a_seed_that_kills_its_workers_is_named():
    class KilledFuture:
        def result(self) -> None:
            raise distributed.KilledWorker("swarm", None, 3)

    with pytest.raises(UserError, match="died while running seed 41"):
        workers.report_from_future(KilledFuture(), "swarm", 41)


def test_a_workers_finding_is_saved_as_a_local_recording(
    cluster: Any,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
):
    def swarm(seed: int) -> seeds.Report:
        report = {"seed": seed, "steps": 9, "entries": 1, "on_files": False}
        found = {"found": "G1", "sentence": "two", "recording": "it", "code": "LE1-abc"}
        return report | found if seed == 3 else report

    monkeypatch.chdir(tmp_path)
    monkeypatch.setitem(seeds.CHECKS, "swarm", swarm)
    assert main(["check", "swarm", "--scheduler", cluster.scheduler_address]) == 1
    assert "Seed 3 violated G1 at step 9" in capsys.readouterr().out
    assert Path("swarm-3.recording").read_text() == "it"


def test_short_searches_of_the_model_checker_add_up(cluster: Any):
    limits = {"members": 3, "depth": 1, "seconds": 0.5, "seed": 1}
    steps = [0]
    for explored in runner.run_model_search("sound", **limits, on=cluster.scheduler_address):
        if explored.searches == len(steps):
            assert explored.transitions > steps[-1]
            steps.append(explored.transitions)
    assert (explored.found, explored.spread["complete"]) == (None, 1)
    assert explored.random_walk["transitions"] > 0


def test_workers_find_the_run_that_a_broken_rule_allows(
    cluster: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(runner, "SHORT_S", 1.0)
    assert (
        main(["check", "model", "--broken", "own-term", "--scheduler", cluster.scheduler_address])
        == 0
    )
    assert "L1 current-term commit" in Path("search-own-term.recording").read_text()


@pytest.mark.parametrize("check", ["swarm", "model"])
def test_student_code_cannot_run_on_workers(check: str, capsys: pytest.CaptureFixture[str]):
    assert main(["check", check, "--impl", "mine.py", "--scheduler", "tcp://127.0.0.1:1"]) == 2
    assert "--impl cannot be used with --scheduler" in capsys.readouterr().err


def test_a_scheduler_without_workers_is_reported():
    raises = pytest.raises(UserError, match=r"no workers\. .*: dask worker .* tcp://here:1")
    with (
        distributed.LocalCluster(n_workers=0, **LOOPBACK_OPTIONS) as empty,
        empty.get_client() as client,
        raises,
    ):
        workers.wait_for_worker(client, "tcp://here:1", 0.1)


@pytest.mark.parametrize("address", ["tcp://127.0.0.1:1", "here"])
def test_an_unreachable_scheduler_is_reported(address: str, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(workers, "CONNECT_TIMEOUT_S", 0.1)
    with pytest.raises(UserError, match=f"No scheduler is responding at {address}"):
        next(workers.run_seeds(address, "swarm", range(1, 2)))


def test_a_lost_scheduler_is_reported(cluster: Any):
    raises = pytest.raises(UserError, match="has stopped responding")
    with raises, workers.connect(cluster.scheduler_address):
        raise distributed.CancelledError  # by it, the library tells of a lost connection


def test_a_missing_dask_is_reported_with_the_install_command(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.setitem(sys.modules, "distributed", None)  # as if it were not installed
    assert main(["check", "crashes", "--scheduler", "tcp://127.0.0.1:8786"]) == 2
    assert install_command("dask") in capsys.readouterr().err


@pytest.mark.parametrize(
    ("theirs", "expected"),
    [
        ("0.0.9", "w1 has learnetcd 0.0.9; install version 0.1.0"),
        (None, "w1 does not have learnetcd; install"),
    ],
)
def test_a_worker_with_another_version_is_rejected(theirs: str | None, expected: str):
    ours = {"packages": {"learnetcd": "0.1.0"}}
    versions = {
        "client": ours,
        "scheduler": ours,
        "workers": {"w0": ours, "w1": {"packages": {"learnetcd": theirs}}},
    }
    with pytest.raises(UserError, match=expected):
        workers.check_versions(versions)
