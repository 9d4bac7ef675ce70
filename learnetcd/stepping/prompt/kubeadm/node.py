"""The node: its files, the task that runs its kubelet, and its own commands."""

import re
from collections.abc import Callable, Sequence
from functools import partial
from posixpath import dirname

from learnetcd.stepping.prompt.cluster import etcdctl_lines
from learnetcd.stepping.prompt.kubeadm import (
    certificate_tools,
    clients,
    editing,
    layers,
    manifest,
    node_kubectl,
    node_tools,
    pki,
    sed,
)
from learnetcd.stepping.prompt.kubeadm.control_plane import ControlPlane
from learnetcd.stepping.prompt.kubeadm.kubelet import Kubelet
from learnetcd.stepping.prompt.shell.context import Builtin, Context, run_builtin
from learnetcd.stepping.prompt.shell.file_system import HOME, Inode, absolute
from learnetcd.stepping.prompt.shell.interpreter import BUILTINS
from learnetcd.stepping.prompt.shell.scheduler import Steps, Wait
from learnetcd.stepping.prompt.shell.streams import Pipe
from learnetcd.stepping.simulator.decisions import ReportLayer
from learnetcd.stepping.simulator.incidents import node as reported
from learnetcd.util.shell.pasted import Unwrapped
from learnetcd.util.shell.syntax import UnsupportedError

SYNC_S = 1
HELP = """\
You are root on cp1, the only control plane node. kubeadm has set it up.
Files: /etc/kubernetes/manifests    /etc/kubernetes/pki    /var/lib/etcd
  ls    cat    grep    cp    mv    rm    sed -i    nano FILE
Containers: crictl ps -a    crictl logs ID    crictl stop ID
  journalctl -u kubelet    systemctl restart kubelet
Kubernetes: kubectl get deploy    kubectl -n kube-system get pods    kubectl help
etcd: etcdctl --cacert=FILE --cert=FILE --key=FILE ...    etcdutl snapshot ...
Certificates: kubeadm certs check-expiration    kubeadm certs renew NAME
  openssl x509 -noout -dates -in FILE
`sleep 5` passes simulated time. The kubelet needs a few seconds for a change.
"""
ADVICE = {
    "etcd|start|stop|restart|logs|docker|nerdctl|ctr": node_tools.STATIC_POD,
    "service|pkill|killall|pgrep|reboot": "Use `crictl` or `systemctl`.",
    "ssh|hostname": f"You are on {manifest.NODE}, the only node.",
}
"""What to do instead of a command that the node lacks, by a pattern for its name."""


def _help(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    if arguments:
        return (yield from context.run([*arguments, "--help"]))
    context.stdout.write(HELP)
    return 0


def _cp(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Add `-i`, with which kubeadm's instructions copy admin.conf."""
    match arguments:
        case ["-i", source, target] if not context.tree().is_folder(target):
            arguments = [source, target]
            if context.tree().find(target):
                context.stdin.label = f"cp: overwrite '{target}'? "
                reply = yield from context.stdin.read_line()
                if not reply.lower().startswith("y"):
                    return 0
    return (yield from run_builtin(BUILTINS["cp"], context, arguments))


def _id(node: Node, context: Context, arguments: list[str]) -> int:
    if arguments not in (["-u"], ["-g"]):
        raise UnsupportedError("this form of `id`", "You are root.")
    context.stdout.write("0\n")
    return 0


COMMANDS: dict[str, Callable[[Node, Context, list[str]], Steps[int] | int]] = {
    "etcdutl": clients.run_etcdutl,
    "kubectl": node_kubectl.run,
    "curl": clients.run_curl,
    "crictl": node_tools.crictl,
    "systemctl": node_tools.systemctl,
    "journalctl": node_tools.journalctl,
    "ps": node_tools.ps,
    "kubeadm": certificate_tools.kubeadm,
    "openssl": certificate_tools.openssl,
    "sed": sed.run,
    "nano": partial(editing.edit, "nano"),
    "vi": partial(editing.edit, "vi"),
    "vim": partial(editing.edit, "vim"),
    "help": _help,
    "cp": _cp,
    "id": _id,
}


class Node:
    """The node of one shell."""

    def __init__(self, context: Context) -> None:
        """Write the node's files, and start its kubelet."""
        _write_files(context)
        self._context = context
        self.kubelet = Kubelet(context)
        self.plane = ControlPlane(self.kubelet)
        self.plane.run()
        self.open_file: editing.OpenFile | None = None
        self.edits = 0
        """How often the operator has changed the node's configuration or its processes."""
        context.scheduler.start_service(self._count_edits(self._configuration()), context.report)
        context.scheduler.start_service(self._run(), context.report)

    def read(self, context: Context, name: str) -> str | None:
        """The text of a file by its typed name, or None."""
        return self.kubelet.read(absolute(name, context.variables.get("PWD", HOME)))

    def command(self, typed: Sequence[str], command: Unwrapped) -> Builtin | None:
        """The node's own version of a command, if it has one."""
        words = command.words
        if command.container_tool:
            return lambda context, _: self._exec(context, typed, command)
        for pattern, advice in ADVICE.items():
            if re.fullmatch(pattern, words[0]):
                raise UnsupportedError(f"`{words[0]}` on this node", advice)
        all_words = set(" ".join(words).split())  # including those of a quoted command
        if words[0] == "watch" and all_words & {"crictl", "kubectl", "k"}:
            raise UnsupportedError("`watch` for commands", "Type `sleep 5`, and look again.")
        if words[0] in COMMANDS:
            return partial(COMMANDS[words[0]], self)
        if words[0] in BUILTINS:
            return None
        if (arguments := etcdctl_lines.etcdctl_arguments(words)) is not None:
            return lambda context, _: clients.run_etcdctl(self, context, list(arguments))
        return None

    def _exec(self, context: Context, typed: Sequence[str], command: Unwrapped) -> Steps[int]:
        if command.container_tool == "kubectl":
            is_connected = yield from node_kubectl.connect(self, context, list(typed))
            if not is_connected:
                return 1
        return (yield from context.run(clients.in_container(self, command.words)))

    def _run(self) -> Steps[int]:
        """Run the kubelet every `SYNC_S`, and record each layer whose health has changed."""
        known = layers.measure(self.plane)
        while True:
            yield from self._context.scheduler.sleep(SYNC_S)
            for act in (self.kubelet.stop_outdated, self.kubelet.start_missing):
                yield from act()
                self.plane.run()
                old = known
                known = layers.measure(self.plane)
                changed = {name: layer for name, layer in known.items() if layer != old[name]}
                for decision in reported.reports(changed):
                    yield Wait(decision=decision)

    def _count_edits(self, texts: dict[str, str | None]) -> Steps[int]:
        """Record the number of edits in the run, for the review of an incident.

        This is a task of its own, so that an edit is recorded during the line that made it even
        while the kubelet is busy.
        """
        count = 0
        while True:
            yield from self._context.scheduler.sleep(SYNC_S)
            old = texts
            texts = self._configuration()
            if texts != old:
                self.edits += 1
            if count != self.edits:
                count = self.edits
                yield Wait(decision=ReportLayer(reported.EDITS, str(count)))

    def _configuration(self) -> dict[str, str | None]:
        folders = (pki.KUBERNETES, pki.KUBECONFIG)
        paths = self._context.files.inodes
        return {path: self.kubelet.read(path) for path in paths if path.startswith(folders)}


def _write_files(context: Context) -> None:
    """Write the certificates and manifests, as `kubeadm init` did some time before the run."""
    world = context.scheduler.world
    age_ms = 200 * pki.DAY_MS
    if reported.check(world, "certificates"):
        age_ms = pki.YEAR_MS + pki.DAY_MS // 8  # they expired three hours ago
    texts = pki.create(world.setup.wall_ms - age_ms)
    for name in manifest.COMPONENTS:
        texts[f"{manifest.FOLDER}/{name}.yaml"] = manifest.original(name)
    for path, text in texts.items():
        mode = 0o644 if path.endswith(".crt") else 0o600
        context.files.inodes[path] = Inode(Pipe(text, is_closed=True), mode)
        context.files.inodes.setdefault(dirname(path), Inode())
