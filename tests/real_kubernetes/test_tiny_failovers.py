"""Kubernetes and `etcdctl lease keep-alive` on `learnetcd tiny --v3`, through ten dead leaders."""

import subprocess
from itertools import count

from tests.etcd.etcdctl.running import run_program
from tests.real_kubernetes.programs import apiserver
from tests.support.processes import environment
from tests.support.waiting import wait_until
from tests.tiny.cluster import TinyCluster

KILLS = 10
TTL_S = 20
"""Long enough for a stall of the machine, but shorter than the test."""


def test_neither_a_write_nor_a_lease_is_lost(tmp_path):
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
                for _ in range(KILLS):
                    leader = cluster.leader()
                    leader.kill()
                    wait_until(create)
                    cluster.start(leader)
                    wait_until(create)
                assert keep_alive.poll() is None
                assert etcdctl("get", "held") == "held\nyes\n"
            finally:
                keep_alive.kill()
        stored = wait_until(lambda: kubectl.attempt("get", "configmaps", "-o", "name").stdout)
        assert acknowledged <= set(stored.split())
        assert len(acknowledged) == 1 + 2 * KILLS
