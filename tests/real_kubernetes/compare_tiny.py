"""Time Kubernetes on three members of the tiny edition, and on three of etcd.

    python -m tests.real_kubernetes.compare_tiny [PODS ...]        default: 50 500

Both run the control plane of `learnetcd kubernetes --tiny`. It needs an idle machine.
"""

import json
import sys
import time
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.etcd.server.local.control_plane import ControlPlane
from learnetcd.etcd.server.local.tiny_kubernetes import FLAGS
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd.util.edits import FOLDER
from tests.etcd.conformance.clusters import Cluster
from tests.real_kubernetes.programs import Kubectl
from tests.support.processes import REAL
from tests.support.waiting import wait_until

DEPLOYMENT = "/apis/apps/v1/namespaces/default/deployments/web"
POLL_S = 0.25
"""Each poll starts a kubectl, which competes with the programs that are measured."""


def start_etcd(folder, stack):
    cluster = Cluster(folder / "etcd", [REAL] * 3)
    stack.callback(cluster.kill_all)
    return cluster.clients


def start_tiny(folder, stack):
    members = TinyMembers(FOLDER, folder, v3=True)
    stack.callback(members.close)
    members.start()
    return list(members.urls.values())


def scale(kubectl, pods):
    """Return once the Deployment's status counts that many Pods."""

    def is_done():
        time.sleep(POLL_S)
        text = kubectl.attempt("get", "--raw", DEPLOYMENT).stdout
        return text and json.loads(text)["status"].get("replicas") == pods

    kubectl("scale", "deployment", "web", f"--replicas={pods}")
    wait_until(is_done, timeout_s=600)


def measure(start_members, sizes):
    """Return the seconds that each phase took."""
    seconds = {}
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))
        began = time.monotonic()
        plane = ControlPlane(folder, start_members(folder, stack), FLAGS)
        stack.callback(plane.stop)
        plane.start()
        seconds["until the apiserver is ready"] = time.monotonic() - began
        plane.start_controllers()
        kubectl = Kubectl(plane.kubectl)
        kubectl("create", "deployment", "web", "--image=nginx")
        scale(kubectl, 1)  # the controllers have started
        for pods in sizes:
            began = time.monotonic()
            scale(kubectl, pods)
            seconds[f"to scale to {pods} Pods"] = time.monotonic() - began
    return seconds


def main():
    sizes = [int(word) for word in sys.argv[1:]] or [50, 500]
    etcd, tiny = measure(start_etcd, sizes), measure(start_tiny, sizes)
    print("| seconds | etcd | tiny | ratio |\n|---|---|---|---|")
    for phase, baseline in etcd.items():
        print(f"| {phase} | {baseline:.1f} | {tiny[phase]:.1f} | {tiny[phase] / baseline:.1f} |")


if __name__ == "__main__":
    main()
