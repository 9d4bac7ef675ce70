"""A kubeadm node, as far as goals and pictures need it: the state of each layer around etcd.

    manifest  ->  volume  ->  directory  ->  (the member)  ->  apiserver  ->  cache  ->  kubectl

The node itself is part of the prompt (`learnetcd.stepping.prompt.kubeadm`), whose kubelet reports
each change as a decision.
"""

from collections.abc import Mapping
from typing import TYPE_CHECKING, NamedTuple

from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.incidents.problem import Problem

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World

MEMBER = 1
"""The etcd member that runs on the node."""
DATA_DIR = "/var/lib/etcd"
EDITS = "edits"
"""The key in `World.node` that counts the operator's changes to files and processes."""


class Layer(NamedTuple):
    """The state of one layer in a few words for display, and a sentence if something is wrong."""

    state: str
    problem: str = ""


HEALTHY = {
    "manifest": Layer("etcd.yaml"),
    "volume": Layer(DATA_DIR),
    "directory": Layer(DATA_DIR),
    "certificates": Layer("valid"),
    "apiserver": Layer("serving"),
    "cache": Layer("same as etcd"),
    "controllers": Layer("running"),
    "kubectl": Layer("connects"),
}
SYMPTOMS = {
    "manifest": "The static Pods are not all managed through their own manifests.",
    "volume": "etcd is not running on the node's disk.",
    "directory": "etcd would not have the same data after its next start.",
    "certificates": "Some of the control plane's connections would be rejected.",
    "apiserver": "kubectl fails.",
    "cache": "What kubectl lists is not what etcd has. A real cluster does this too.",
    "controllers": "New Pods would not be created or not be scheduled.",
    "kubectl": "kubectl fails with its default configuration.",
}
"""How a problem in each layer shows. The layer's own sentence is the cause."""
NO_ETCD = Layer("cannot reach etcd", "The apiserver cannot reach etcd. Its log says why.")
NO_APISERVER = Layer("no apiserver", "The apiserver is not serving. See `crictl ps -a`.")


def expired(count: int) -> Layer:
    """The state of the certificates, if some are not valid."""
    return Layer(f"{count} not valid", f"`kubeadm certs check-expiration` finds {count} not valid.")


FIRST_BIRTHDAY = {
    "certificates": expired(11),
    "apiserver": NO_ETCD,
    "cache": NO_APISERVER,
    "controllers": NO_APISERVER,
    "kubectl": NO_APISERVER,
}
"""The layers that fail after one year, when kubeadm's certificates expire."""


def reports(layers: Mapping[str, Layer]) -> list[decisions.Decision]:
    """The decisions that record the states of some layers."""
    return [decisions.ReportLayer(name, *layer) for name, layer in layers.items()]


def plan_init(world: World) -> list[decisions.Decision]:
    """Return the decisions that restart the member as the static Pod of a node."""
    old_data_dir = world.machine(MEMBER).data_dir
    disk = world.disk(MEMBER)
    return [
        decisions.Crash(MEMBER, kept=disk.written - disk.synced, is_clean=True),
        decisions.CopyFile(old_data_dir, DATA_DIR),
        decisions.RemoveFile(old_data_dir),
        decisions.Configure(MEMBER, DATA_DIR),
        decisions.Restart(MEMBER),
        *reports(HEALTHY),
    ]


def check(world: World, layer: str) -> str:
    """What is wrong with a layer, or ""."""
    return world.node[layer].problem if layer in world.node else "There is no kubeadm node."


def find_problem(world: World, layer: str) -> Problem | None:
    """The symptom and the cause of what is wrong with a layer, if anything is."""
    cause = check(world, layer)
    if not cause:
        return None
    if layer not in world.node:
        return Problem(cause)
    if cause == NO_APISERVER.problem:
        # This layer fails only because the apiserver does, so report the root cause.
        return Problem(SYMPTOMS["apiserver"], check(world, "apiserver"))
    return Problem(SYMPTOMS[layer], cause)


def blocks_clients(world: World) -> bool:
    """Whether the load, which on a node goes through the apiserver, cannot reach etcd."""
    return bool(world.node and check(world, "apiserver"))
