"""What monitoring sees at our server is what it sees at the real etcd."""

import json
import re
import subprocess
from pathlib import Path

import grpc
import pytest

from tests.etcd.server.monitored import (
    DASHBOARD_METRICS,
    EXPECTED_AT_EVERY_MEMBER,
    EXPECTED_AT_FIRST_MEMBER,
    cluster_after_workload,
    fetch_metrics,
    total,
    wait_for,
    wait_for_values,
)
from tests.support.openers import ANY_STATUS_OPENER
from tests.support.processes import OURS, REAL, Process, environment
from tests.support.waiting import TIMEOUT_S

LAZILY_CREATED_METRICS = re.compile(r"_sent_failures_|_disconnected_|_store_\w+_failed_|v3\w+pb")
"""etcd has no sample for these before the first event or call; ours has a zero."""


def metric_shapes(member: Process) -> set[str]:
    """Each family's type, and each sample's name and labels, without IDs and patch versions."""
    lines = [line for line in fetch_metrics(member).splitlines() if not line.startswith("# HELP")]
    named = [line if line[0] == "#" else line.rsplit(" ", 1)[0] for line in lines]
    return {re.sub(r'"([0-9a-f]{11,16}|3\.4\.\d+)"', '"ID"', line) for line in named}


def test_our_samples_have_the_names_labels_buckets_and_values_of_etcd(folder: Path):
    shapes = {}
    for command in (REAL, OURS):
        with cluster_after_workload(folder / Path(command[0]).name, command) as cluster:
            first = cluster.processes[1]
            for member in cluster.processes.values():
                wait_for_values(member, EXPECTED_AT_EVERY_MEMBER)
            wait_for_values(first, EXPECTED_AT_FIRST_MEMBER)
            wait_for(
                first, lambda found: [name for name in DASHBOARD_METRICS if not total(found, name)]
            )
            shapes[command] = metric_shapes(first)
    # AuthStatus is a method of etcd 3.5.
    only_ours = {shape for shape in shapes[OURS] - shapes[REAL] if "AuthStatus" not in shape}
    assert sorted(shape for shape in only_ours if not LAZILY_CREATED_METRICS.search(shape)) == []


@pytest.mark.parametrize("command", [REAL, OURS], ids=["etcd", "ours"])
def test_health_checks_under_an_alarm(command, folder: Path):
    server = Process(command, folder / "data", "--quota-backend-bytes=100000", name="n1")

    def health(query: str) -> tuple[int, str]:
        with ANY_STATUS_OPENER.open(f"{server.url}/health{query}", timeout=TIMEOUT_S) as response:
            return response.status, json.load(response)["health"]

    try:
        server.wait_until_serving()
        put = ["etcdctl", f"--endpoints={server.url}", "--command-timeout=60s", "put", "k"]
        env = {**environment(), "ETCDCTL_API": "3"}
        result = subprocess.run(
            put, input=b"x" * 200_000, capture_output=True, env=env, check=False
        )
        assert b"database space exceeded" in result.stderr
        wait_for(server, lambda _: health("") != (503, "false"))
        assert health("?exclude=CORRUPT") == (503, "false")
        assert health("?exclude=NOSPACE") == (200, "true")

        options = [("grpc.enable_http_proxy", 0)]
        with grpc.insecure_channel(f"127.0.0.1:{server.port}", options) as channel:
            check = channel.unary_unary("/grpc.health.v1.Health/Check")
            watch = channel.unary_stream("/grpc.health.v1.Health/Watch")
            assert check(b"", timeout=TIMEOUT_S) == b"\x08\x01"  # SERVING
            with pytest.raises(grpc.RpcError, match=r"(?s)NOT_FOUND.*unknown service"):
                check(b"\n\x01x", timeout=TIMEOUT_S)
            for request, status in [(b"", b"\x08\x01"), (b"\n\x01x", b"\x08\x03")]:
                stream = watch(request, timeout=TIMEOUT_S)
                assert next(stream) == status
                assert stream.cancel()  # it was still open
    finally:
        server.kill()
