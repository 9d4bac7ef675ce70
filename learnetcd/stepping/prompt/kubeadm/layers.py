"""The health of the node, layer by layer, for an incident's goals and the film of its repair.

A *layer* is one thing that kubectl depends on: etcd's manifest, its volume and its data directory,
the certificates, the apiserver and so on. Each has a short state, and a problem if it is broken.
"""

from learnetcd.stepping.prompt.kubeadm import pki
from learnetcd.stepping.prompt.kubeadm.control_plane import UNAUTHORIZED, ControlPlane
from learnetcd.stepping.prompt.kubeadm.kubelet import Kubelet
from learnetcd.stepping.prompt.kubeadm.manifest import APISERVER, COMPONENTS, CONTROLLERS, ETCD
from learnetcd.stepping.prompt.shell.file_system import absolute
from learnetcd.stepping.simulator.incidents.node import (
    HEALTHY,
    MEMBER,
    NO_APISERVER,
    NO_ETCD,
    Layer,
    expired,
)

NO_POD = Layer("none", "etcd has no manifest.")
IN_CONTAINER = "etcd's --data-dir is in no volume, so its data is inside the container."
RENAMED = "etcd still uses the directory that was renamed, until its container restarts."
STALE = "The apiserver lists objects from its cache, which is from before the restore."


def measure(plane: ControlPlane) -> dict[str, Layer]:
    """All layers, by name."""
    kubelet = plane.kubelet
    layers = HEALTHY | {
        "manifest": _manifests(kubelet),
        "volume": _volume(kubelet),
        "directory": _directory(kubelet),
        "certificates": _certificates(kubelet),
    }
    if not plane.has_etcd:
        stopped = Layer("stopped", NO_APISERVER.problem)
        layers["apiserver"] = NO_ETCD if APISERVER in kubelet.containers else stopped
        return layers | dict.fromkeys(("cache", "controllers", "kubectl"), NO_APISERVER)
    if plane.cache != plane.stored():
        layers["cache"] = Layer("stale", STALE)
    return layers | {"controllers": _controllers(plane), "kubectl": _kubectl(plane)}


def _manifests(kubelet: Kubelet) -> Layer:
    state = kubelet.files.get(ETCD, ["none"])[-1]
    for name in COMPONENTS:
        files = kubelet.files.get(name, [])
        if len(files) > 1:
            return Layer(state, f"{files[-1]} overrides {files[0]}: the kubelet reads every file.")
    for name in COMPONENTS:
        if name not in kubelet.files:
            return Layer(state, f"The manifests folder has no valid file for {name}.")
    if not kubelet.is_active:
        return Layer(state, "The kubelet is stopped.")
    return Layer(state)


def _volume(kubelet: Kubelet) -> Layer:
    pod = kubelet.pods.get(ETCD)
    if pod is None:
        return NO_POD
    for inside, outside in pod.mounts:
        if not inside.startswith(pki.PKI):
            return Layer(outside)
    return Layer("none")


def _directory(kubelet: Kubelet) -> Layer:
    pod = kubelet.pods.get(ETCD)
    if pod is None:
        return NO_POD
    path = pod.host_path(pod.flag("data-dir"))
    if not path:
        return Layer("in the container", IN_CONTAINER)
    in_use = absolute(kubelet.world.machine(MEMBER).data_dir)
    etcd = kubelet.running(ETCD)
    if etcd and in_use != etcd.data_dir:
        return Layer(in_use, RENAMED)
    return Layer(path)


def _certificates(kubelet: Kubelet) -> Layer:
    leaves = [pki.find(kubelet.read, entry) for entry in pki.LEAVES.values()]
    invalid = [leaf for leaf in leaves if leaf is None or leaf.not_after < kubelet.wall_ms]
    if invalid:
        return expired(len(invalid))
    return HEALTHY["certificates"]


def _controllers(plane: ControlPlane) -> Layer:
    for name in reversed(CONTROLLERS):
        container = plane.kubelet.running(name)
        if container is None:
            return Layer("stopped", f"{name} is not running.")
        if plane.api_error(container.kubeconfig):
            problem = f"{name} is rejected. It reads its kubeconfig only when it starts."
            return Layer("rejected", problem)
    return HEALTHY["controllers"]


def _kubectl(plane: ControlPlane) -> Layer:
    try:
        error = plane.api_error(pki.load_kubeconfig(plane.kubelet.read, pki.KUBECONFIG))
    except pki.TlsError as missing:
        error = str(missing)
    if error == UNAUTHORIZED:
        return Layer("rejected", "The certificate in ~/.kube/config has expired.")
    if error:
        return Layer("cannot connect", "kubectl cannot connect. Its error says why.")
    return HEALTHY["kubectl"]
