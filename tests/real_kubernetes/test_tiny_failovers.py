"""Kubernetes and `etcdctl lease keep-alive` on `learnetcd tiny --v3`, as leaders die and pause."""

import json
import signal
import subprocess
from base64 import b64encode
from contextlib import closing
from http.client import HTTPConnection
from itertools import count

from tests.etcd.etcdctl.running import run_program
from tests.real_kubernetes.programs import apiserver
from tests.support.processes import environment
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tiny.cluster import TinyCluster

KILLS = 10
TTL_S = 20
"""Long enough for a stall of the machine, but shorter than the test."""


def read_at_replaced_leader(cluster, value):
    """Pause the leader, write through its successor, and return whether the first has the write."""
    leader = cluster.leader()
    others = ",".join(member.url for member in cluster.members if member is not leader)
    with closing(HTTPConnection("127.0.0.1", leader.port, timeout=TIMEOUT_S)) as reader:
        leader.process.send_signal(signal.SIGSTOP)
        try:
            wait_until(
                lambda: run_program("etcdctl", f"--endpoints={others}", "put", "n", value).out
            )
            # The read waits in the socket, so the leader wakes up to it.
            reader.request("POST", "/v3/kv/range", json.dumps({"key": b64encode(b"n").decode()}))
        finally:
            leader.process.send_signal(signal.SIGCONT)
        response = json.load(reader.getresponse())
    if "error" in response:
        return False
    assert response["kvs"][0]["value"] == b64encode(value.encode()).decode()
    return True


def test_no_read_is_stale_and_neither_a_write_nor_a_lease_is_lost(tmp_path):
    acknowledged = set()
    names = (f"map-{number}" for number in count())
    with (
        TinyCluster(tmp_path, options=["--v3"]) as cluster,
        apiserver(tmp_path, [member.url for member in cluster.members]) as kubectl,
    ):
        endpoints = "--endpoints=" + ",".join(member.url for member in cluster.members)

        def etcdctl(*args):
            return wait_until(lambda: run_program("etcdctl", endpoints, *args).out)

        def create():
            name = next(names)
            if kubectl.attempt("create", "configmap", name).returncode == 0:
                acknowledged.add(f"configmap/{name}")
            return f"configmap/{name}" in acknowledged

        wait_until(create)
        lease = etcdctl("lease", "grant", str(TTL_S)).split()[1]
        command = ["etcdctl", endpoints, "lease", "keep-alive", lease]
        variables = environment() | {"ETCDCTL_API": "3"}
        with subprocess.Popen(command, env=variables, stdout=subprocess.DEVNULL) as keep_alive:
            try:
                etcdctl("put", "held", "yes", f"--lease={lease}")
                reads = []
                for number in range(KILLS):
                    reads.append(read_at_replaced_leader(cluster, str(number)))
                    leader = cluster.leader()
                    leader.kill()
                    wait_until(create)
                    cluster.start(leader)
                    wait_until(create)
                assert any(reads)
                assert keep_alive.poll() is None
                assert etcdctl("get", "held") == "held\nyes\n"
            finally:
                keep_alive.kill()
        stored = wait_until(lambda: kubectl.attempt("get", "configmaps", "-o", "name").stdout)
        assert acknowledged <= set(stored.split())
        assert len(acknowledged) == 1 + 2 * KILLS
