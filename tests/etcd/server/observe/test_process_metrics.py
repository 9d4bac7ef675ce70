"""What a server tells of itself while it runs."""

import json
import signal
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.request import Request

import pytest

from learnetcd.etcd.server.observe import process_metrics
from tests.support.openers import OPENER
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S


@pytest.fixture
def server(tmp_path: Path) -> Iterator[Process]:
    started = Process(OURS, tmp_path / "data").wait_until_ready()
    yield started
    started.stop(signal.SIGKILL)


def get_text(server: Process, path: str) -> str:
    with OPENER.open(f"{server.url}{path}", timeout=TIMEOUT_S) as response:
        body: str = response.read().decode()
        return body


def test_process_usage_is_nonzero():
    usage = process_metrics.usage()
    assert usage.cpu_seconds > 0
    assert usage.max_open_files > 3


def test_usage_without_proc_still_reports_cpu_time(monkeypatch: pytest.MonkeyPatch, tmp_path: Path):
    monkeypatch.setattr(process_metrics, "PROC", tmp_path)
    usage = process_metrics.usage()
    assert (usage.resident_bytes, usage.virtual_bytes, usage.open_files) == (0, 0, 0)
    assert usage.cpu_seconds > 0


def test_a_server_measures_its_disk_its_requests_and_itself(server: Process):
    server.put("/x", "1")
    lines = [line for line in get_text(server, "/metrics").splitlines() if line[0] != "#"]
    samples = {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines)}
    assert samples["etcd_disk_wal_fsync_duration_seconds_count"] >= 1
    assert samples["etcd_disk_wal_fsync_duration_seconds_sum"] > 0
    assert samples['etcd_http_successful_duration_seconds_sum{method="PUT"}'] > 0
    assert samples["etcd_server_leader_changes_seen_total"] == 1
    assert abs(samples["process_start_time_seconds"] - time.time()) < 60


def test_log_level_can_be_changed_at_runtime(server: Process):
    body = json.dumps({"Level": "ERROR"}).encode()
    request = Request(f"{server.url}/config/local/log", body, method="PUT")
    with OPENER.open(request, timeout=TIMEOUT_S) as response:
        assert response.status == 204
    server.stop(signal.SIGTERM)
    assert "stopping" not in server.server_log()
