"""The outage's advice, on real etcd under a real control plane.

etcd 3.4.23 lacks the flags, so our etcdutl writes the directories.
"""

import shutil
import subprocess
import sys
from contextlib import ExitStack

import pytest

from learnetcd.etcd.server.local.control_plane import CONTROLLER_MANAGER, ControlPlane
from tests.etcd.conformance.clusters import Cluster
from tests.real_kubernetes.programs import Kubectl
from tests.real_kubernetes.record_outage import REPAIR
from tests.support.processes import REAL
from tests.support.waiting import wait_until


def etcdctl(cluster, *arguments):
    command = "etcdctl", f"--endpoints={cluster.clients[0]}", *arguments
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def restore(cluster, file, *flags):
    cluster.kill_all()
    peers = ",".join(f"{spec.name}={spec.peer_url}" for spec in cluster.specs)
    for spec in cluster.specs:
        shutil.rmtree(spec.data)
        command = [sys.executable, "-m", "learnetcd", "etcdutl", "snapshot", "restore", file]
        command += [f"--name={spec.name}", f"--data-dir={spec.data}", f"--initial-cluster={peers}"]
        command += [f"--initial-advertise-peer-urls={spec.peer_url}"]
        command += [f"--initial-cluster-token={file.stem}", *flags]
        subprocess.run(command, check=True, capture_output=True)
    for number in cluster.numbers:
        cluster.start(number)
    cluster.wait_until_they_serve()


@pytest.mark.parametrize("elects", ["false", "true"])
def test_a_bumped_restore_repairs_the_controllers_without_a_restart(tmp_path, elects):
    with ExitStack() as stack:
        cluster = Cluster(tmp_path / "etcd", [REAL] * 3)
        stack.callback(cluster.kill_all)
        plane = ControlPlane(tmp_path, cluster.clients)
        stack.callback(plane.stop)
        plane.start()
        plane._run(
            CONTROLLER_MANAGER,
            f"--kubeconfig={plane.kubeconfig}",
            "--secure-port=0",
            "--controllers=deployment,replicaset",
            "--flex-volume-plugin-dir=flex",
            f"--leader-elect={elects}",
            "--leader-elect-lease-duration=11m",  # it must not exit on a slow machine
            "--leader-elect-renew-deadline=10m",
        )
        kubectl = Kubectl(plane.kubectl)

        def stored_pods():
            keys = etcdctl(cluster, "get", "/registry/pods/", "--prefix", "--keys-only")
            return len(keys.split())

        def scale(replicas):
            arguments = "scale", "deployment", "web", f"--replicas={replicas}"
            wait_until(lambda: kubectl.attempt(*arguments).returncode == 0)

        kubectl("create", "deployment", "web", "--image=nginx")
        wait_until(lambda: stored_pods() == 1)
        etcdctl(cluster, "snapshot", "save", tmp_path / "old.db")
        for number in range(200):  # more revisions than the Lease's renewals will make up for
            etcdctl(cluster, "put", "padding", str(number))
        scale(3)
        wait_until(lambda: len(kubectl("get", "pods", "-o", "name").split()) == 3)

        cluster.kill(2)
        cluster.kill(3)
        assert etcdctl(cluster, "get", "padding", "--consistency=s") == "padding\n199\n"
        etcdctl(cluster, "snapshot", "save", tmp_path / "survivor.db")

        restore(cluster, tmp_path / "old.db")
        scale(2)
        etcdctl(cluster, "snapshot", "save", tmp_path / "new.db")
        assert stored_pods() == 1

        restore(cluster, tmp_path / "new.db", *REPAIR.split())
        wait_until(lambda: stored_pods() == 2)
        plane.check()
