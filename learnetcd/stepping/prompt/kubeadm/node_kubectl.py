"""kubectl on the node. It adds the node and its static Pods to the prompt's own kubectl."""

from typing import TYPE_CHECKING

from learnetcd.stepping.prompt.cluster import kubectl
from learnetcd.stepping.prompt.cluster.api_calls import TIMEOUT_MS, Caller
from learnetcd.stepping.prompt.cluster.kubectl_output import KINDS, table
from learnetcd.stepping.prompt.kubeadm import node_tools, pki
from learnetcd.stepping.prompt.kubeadm.clients import take_flag
from learnetcd.stepping.prompt.kubeadm.kubelet import Container
from learnetcd.stepping.prompt.kubeadm.manifest import ADDRESS, NODE
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps, Wait
from learnetcd.stepping.prompt.shell.streams import join_lines
from learnetcd.stepping.simulator.kubernetes.objects import NAMESPACE, ApiObject, decode, key_of
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node

SYSTEM = "kube-system"
VERSION = "v1.34.3"
ALL_NAMESPACES = ("-A", "--all-namespaces")
ADVICE = "In kube-system, it has `get pods`, and `describe pod`, `logs` and `delete pod` by name."
MIRROR = "That deleted only the mirror Pod. The container of a static Pod keeps running."
SHORTENED = "A real description also has labels, probes, resources, conditions and events."
NO_STATIC_PODS = "This list leaves out the static Pods. Type `kubectl -n kube-system get pods`."


class _CachingCaller(Caller):
    """The apiserver serves lists from its cache, and everything else from etcd."""

    def __init__(self, node: Node, context: Context) -> None:
        super().__init__(context, context.scheduler.current.job.terminal or YOU)
        self.node_name = NODE
        self._plane = node.plane

    def list_objects(self, kind: str) -> Steps[list[ApiObject]]:
        yield from ()  # the cache responds at once
        return self.cached(kind)

    def cached(self, kind: str) -> list[ApiObject]:
        self._plane.run()
        items = sorted(self._plane.cache.items())
        return [decode(kv) for key, kv in items if key.startswith(key_of(kind))]


def run(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Serve what is about the node itself, and pass the rest on."""
    if not arguments or any(word in ("help", "-h", "--help") for word in arguments):
        context.stdout.write(f"{kubectl.HELP}  get nodes\n{ADVICE}\n")
        return 0
    is_connected = yield from connect(node, context, arguments)
    if not is_connected:
        return 1
    words = [word for word in arguments if word not in ALL_NAMESPACES]
    is_for_all = words != arguments
    namespace = take_flag(words, "-n", "--namespace")
    output = take_flag(words, "-o", "--output")
    is_table = output in ("", "wide")
    caller = _CachingCaller(node, context)
    match words:
        case ["get", "nodes" | "node" | "no"] if is_table:
            context.stdout.write(_node_table(node, output))
        case ["cluster-info"]:
            context.stdout.write(f"Kubernetes control plane is running at https://{ADDRESS}:6443\n")
        case ["get", "--raw=/readyz" | "--raw=/livez"] | ["get", "--raw", "/readyz" | "/livez"]:
            context.stdout.write("ok\n")
        case ["get", kind] if KINDS.get(kind) == "Pod" and is_table and is_for_all:
            context.stdout.write(table(_pod_rows(node, caller.cached("Pod"), output)))
        case ["get", kind] if KINDS.get(kind) == "Pod" and is_table and namespace == SYSTEM:
            without_namespace = [row[1:] for row in _pod_rows(node, [], output)]
            context.stdout.write(table(without_namespace))
        case _ if namespace == SYSTEM:
            if output or is_for_all:
                raise UnsupportedError("this command of `kubectl`", ADVICE)
            return _run_on_static_pod(node, context, words)
        case _:
            kinds = ",".join(words).split(",")
            if is_for_all and any(kind == "all" or KINDS.get(kind) == "Pod" for kind in kinds):
                context.hint(NO_STATIC_PODS)
            return (yield from kubectl.run_as(caller, arguments))
    return 0


def connect(node: Node, context: Context, arguments: list[str]) -> Steps[bool]:
    """Return whether kubectl can use the apiserver, and print the reason if not.

    The apiserver waits a while for etcd. `--kubeconfig` is removed from `arguments`.
    """
    plane = node.plane
    deadline = context.scheduler.world.now + TIMEOUT_MS
    yield Wait(lambda: plane.has_etcd or not plane.is_serving, deadline)
    path = take_flag(arguments, "--kubeconfig") or context.variables.get("KUBECONFIG", "")
    try:
        client = pki.load_kubeconfig(lambda name: node.read(context, name), path or pki.KUBECONFIG)
        error = plane.api_error(client)
    except pki.TlsError as missing:
        error = f"error: {missing}"
    if error:
        context.stderr.write(f"{error}\n")
    return not error


def _node_table(node: Node, output: str) -> str:
    status = "Ready" if node.kubelet.is_active else "NotReady"
    columns = {"NAME": NODE, "STATUS": status, "ROLES": "control-plane"}
    if output == "wide":
        columns |= {"VERSION": VERSION, "INTERNAL-IP": ADDRESS, "EXTERNAL-IP": "<none>"}
    return table([list(columns), list(columns.values())])


def _pod_rows(node: Node, pods: list[ApiObject], output: str) -> list[list[str]]:
    """A header, and a row for each of some stored Pods and for each static Pod."""
    header = ["NAMESPACE", "NAME", "READY", "STATUS", "RESTARTS", "IP", "NODE"]
    rows = [header]
    for pod in pods:
        rows.append([NAMESPACE, pod.name, "1/1", "Running", "0", "<none>", NODE])
    for name, container in sorted(node.kubelet.containers.items()):
        state = ["1/1", "Running"] if container.is_running else ["0/1", "CrashLoopBackOff"]
        rows.append([SYSTEM, f"{name}-{NODE}", *state, str(container.attempt), ADDRESS, NODE])
    if output == "wide":
        return rows
    return [row[: header.index("IP")] for row in rows]


def _run_on_static_pod(node: Node, context: Context, words: list[str]) -> int:
    counts = []
    if words[:1] == ["logs"] and (count := take_flag(words, "--tail")):
        counts.append(count)
    match "/".join(words).split("/"):  # `pod/NAME` is the same as `pod NAME`
        case ["logs" as verb, name] | ["describe" | "delete" as verb, "pod" | "pods" | "po", name]:
            container = node.kubelet.containers.get(name.removesuffix(f"-{NODE}"))
        case _:
            raise UnsupportedError("this command of `kubectl`", ADVICE)
    if container is None or not name.endswith(NODE):
        context.stderr.write(f'Error from server (NotFound): pods "{name}" not found\n')
        return 1
    if verb == "logs":
        context.stdout.write(node_tools.last(node_tools.log_of(context, container), counts))
    elif verb == "delete":
        context.hint(MIRROR)
        context.stdout.write(f'pod "{name}" deleted from kube-system namespace\n')
    else:
        context.stdout.write(join_lines(_describe(container)))
        context.hint_once(SHORTENED)
    return 0


def _describe(container: Container) -> list[str]:
    pod = container.pod
    state = "Running" if container.is_running else "Waiting"
    mounts = []
    volumes = []
    for name, (inside, outside) in zip(pod.volume_names, pod.mounts, strict=True):
        mounts.append(f"      {inside} from {name}")
        volumes.append(f"  {name}:")
        volumes.append("    Type:  HostPath (bare host directory volume)")
        volumes.append(f"    Path:  {outside}")
    return [
        f"Name:           {pod.name}-{NODE}",
        f"Namespace:      {SYSTEM}",
        f"Node:           {NODE}/{ADDRESS}",
        "Status:         Running",
        f"IP:             {ADDRESS}",
        f"Controlled By:  Node/{NODE}",
        "Containers:",
        f"  {pod.name}:",
        f"    Container ID:  containerd://{container.id}",
        f"    Image:         {pod.image}",
        "    Command:",
        *(f"      {word}" for word in pod.command),
        f"    State:          {state}",
        f"    Ready:          {container.is_running}",
        f"    Restart Count:  {container.attempt}",
        "    Mounts:",
        *mounts,
        "Volumes:",
        *volumes,
    ]
