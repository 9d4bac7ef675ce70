"""A cluster after a known workload, and its `/metrics`: for ours and for the real etcd."""

import json
import re
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.support.openers import OPENER
from tests.support.processes import Process
from tests.support.waiting import TIMEOUT_S, wait_until

DASHBOARD_METRICS = """
etcd_debugging_mvcc_db_total_size_in_bytes  etcd_disk_backend_commit_duration_seconds_count
etcd_disk_wal_fsync_duration_seconds_count  etcd_mvcc_db_total_size_in_bytes
etcd_mvcc_db_total_size_in_use_in_bytes  etcd_network_client_grpc_received_bytes_total
etcd_network_client_grpc_sent_bytes_total  etcd_network_peer_received_bytes_total
etcd_network_peer_round_trip_time_seconds_count  etcd_network_peer_sent_bytes_total
etcd_server_has_leader  etcd_server_leader_changes_seen_total  etcd_server_proposals_applied_total
etcd_server_proposals_committed_total  etcd_server_quota_backend_bytes  grpc_server_handled_total
grpc_server_handling_seconds_count  grpc_server_started_total  process_resident_memory_bytes
""".split()  # noqa: SIM905
"""Samples that etcd's dashboard and alert rules read, and that the workload makes positive."""

PUT = 'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"'
RANGE = 'grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"'
WATCH = 'grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"'
EXPECTED_AT_EVERY_MEMBER = {
    "etcd_mvcc_put_total": 4,
    "etcd_debugging_mvcc_put_total": 4,
    "etcd_mvcc_delete_total": 1,
    "etcd_mvcc_txn_total": 1,
    "etcd_debugging_mvcc_keys_total": 3,
    "etcd_debugging_mvcc_current_revision": 5,
    "etcd_debugging_lease_granted_total": 1,
    "etcd_server_quota_backend_bytes": 1 << 31,
    "etcd_server_proposals_pending": 0,
}
EXPECTED_AT_FIRST_MEMBER = {
    f"grpc_server_started_total{{{PUT}}}": 2,
    f'grpc_server_handled_total{{grpc_code="OK",{PUT}}}': 2,
    f'grpc_server_handled_total{{grpc_code="Internal",{PUT}}}': 0,
    f'grpc_server_handled_total{{grpc_code="OutOfRange",{RANGE}}}': 1,
    f"grpc_server_handling_seconds_count{{{PUT}}}": 2,
    f"grpc_server_msg_received_total{{{RANGE}}}": 2,
    f"grpc_server_msg_sent_total{{{RANGE}}}": 1,
    f"grpc_server_started_total{{{WATCH}}}": 1,
    f'grpc_server_handled_total{{grpc_code="Canceled",{WATCH}}}': 0,
    "etcd_debugging_mvcc_watcher_total": 1,
    "etcd_debugging_mvcc_watch_stream_total": 1,
}

Samples = dict[str, float]


def fetch_metrics(member: Process) -> str:
    with OPENER.open(f"{member.url}/metrics", timeout=TIMEOUT_S) as response:
        text: str = response.read().decode()
    return text


def samples_of(member: Process) -> Samples:
    lines = (line.rsplit(" ", 1) for line in fetch_metrics(member).splitlines() if line[0] != "#")
    return {name: float(value) for name, value in lines}


def total(samples: Samples, name: str) -> float:
    """The sum over all labels."""
    return sum(value for sample, value in samples.items() if re.match(rf"{name}(\{{|$)", sample))


def wait_for(member: Process, find_mismatches: Callable[[Samples], Any]) -> None:
    """Scrape until `find_mismatches` returns nothing."""
    wait_until(
        lambda: not find_mismatches(samples_of(member)), lambda: find_mismatches(samples_of(member))
    )


def wait_for_values(member: Process, expected: dict[str, int]) -> None:
    def differing(found: Samples) -> dict[str, float | None]:
        return {name: found.get(name) for name in expected if found.get(name) != expected[name]}

    wait_for(member, differing)


def key(name: str, **fields: object) -> dict[str, object]:
    return {"key": b64encode(name.encode()).decode(), **fields}


@contextmanager
def cluster_after_workload(folder: Path, command: Sequence[str]) -> Iterator[Cluster]:
    """Three members; the first has served all requests, and still has a watcher."""
    cluster = Cluster(folder, [command] * 3, "--metrics=extensive", STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        address = ("127.0.0.1", cluster.processes[1].port)
        with closing(HTTPConnection(*address, timeout=TIMEOUT_S)) as client:
            for path, request, status in [
                ("kv/put", key("a"), 200),
                ("kv/put", key("b"), 200),
                ("kv/txn", {"success": [{"request_put": key(name)} for name in "cd"]}, 200),
                ("kv/deleterange", key("a"), 200),
                ("kv/range", key("b"), 200),
                ("kv/range", key("b", revision=99), 400),
                ("lease/grant", {"TTL": 1000}, 200),
            ]:
                client.request("POST", f"/v3/{path}", json.dumps(request))
                with client.getresponse() as response:
                    assert response.status == status, response.read()
                    response.read()
            client.request("POST", "/v3/watch", json.dumps({"create_request": key("a")}))
            with client.getresponse() as response:
                assert b"created" in response.readline()
                yield cluster
    finally:
        cluster.kill_all()
