"""The kubelet: it runs a container for each file in the manifests folder.

Source: kubernetes pkg/kubelet/config/file.go. `extractFromDir` reads every file whose name does not
start with a dot, in sorted order, and `replaceStore` keeps the last Pod of each name.

The real kubelet also reacts to single files, so there an edit of a shadowed manifest takes
effect, and a broken one is ignored, for up to 20 seconds until it next reads the whole folder.
Its delay before a restart doubles each time.

Left out: probes and images.
"""

from dataclasses import dataclass, field, replace
from hashlib import sha256
from posixpath import basename, dirname

from learnetcd.stepping.prompt.cluster import processes, startup
from learnetcd.stepping.prompt.kubeadm import manifest, pki, pod_checks
from learnetcd.stepping.prompt.kubeadm.manifest import (
    APISERVER,
    COMPONENTS,
    ETCD,
    NODE,
    ManifestError,
    Pod,
)
from learnetcd.stepping.prompt.kubeadm.pod_checks import TLS_FLAGS
from learnetcd.stepping.prompt.shell.arguments import UsageError
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import world_path
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, Transcript
from learnetcd.stepping.prompt.shell.utilities import format_time
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.incidents.node import MEMBER
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import ShellError

BACK_OFF_MS = 10_000
CONTAINER_FILES = "/run/containerd"


@dataclass(slots=True)
class Container:
    """One run of a Pod's command. Times are on the cluster's clock."""

    id: str
    pod: Pod
    attempt: int
    started_at: int
    exited_at: int | None = None
    log: list[tuple[int, str]] = field(default_factory=list)
    kubeconfig: pki.Credentials | None = None
    """A controller reads it only when it starts."""

    @property
    def is_running(self) -> bool:
        """Whether it has not exited."""
        return self.exited_at is None

    @property
    def data_dir(self) -> str:
        """Where etcd's data is on the node. Outside of the volumes, each container has its own."""
        path = self.pod.flag("data-dir") or f"{NODE}.etcd"
        return self.pod.host_path(path) or f"{CONTAINER_FILES}/{self.id}/rootfs/{path.strip('/')}"


def quiet(context: Context) -> Context:
    """A context that drops hints, which speak of members such as S1 and not of Pods."""
    transcript = Transcript()
    transcript.add("hint", "")  # `Context.hint` expects a previous line
    return replace(context, transcript=transcript)


class Kubelet:
    """The containers of the node, and the Pods that its manifests ask for."""

    def __init__(self, context: Context) -> None:
        """Take over a node on which all Pods have been running."""
        self._context = replace(quiet(context), stdout=Pipe(), stderr=Pipe())
        self._hint = context.hint_once
        self.is_active = True
        self.log: list[tuple[int, str]] = []
        self.files: dict[str, list[str]] = {}
        """The files that define each Pod. The last one counts."""
        self.pods: dict[str, Pod] = {}
        self.containers: dict[str, Container] = {}
        self._errors: list[str] = []
        self._containers_created = 0
        self._read_manifests()
        for pod in self.pods.values():
            container = self._create(pod)
            container.started_at = -3_600_000  # an hour before the run

    @property
    def world(self) -> World:
        """The cluster at this moment."""
        return self._context.scheduler.world

    @property
    def wall_ms(self) -> int:
        """The time since 1970."""
        return self.world.setup.wall_ms + self.world.now

    def read(self, path: str) -> str | None:
        """The text of one of the node's files."""
        inode = self._context.files.inodes.get(path)
        if inode and isinstance(inode.content, Pipe):
            return inode.content.text
        return None

    def running(self, name: str) -> Container | None:
        """A Pod's container, if it runs."""
        container = self.containers.get(name)
        is_up = name != ETCD or self.world.alive(MEMBER)
        if container and container.is_running and is_up:
            return container
        return None

    def credentials(self, pod: Pod, *flags: str) -> pki.Credentials:
        """Read a Pod's certificates. etcd and the apiserver do that for each new connection."""
        paths = map(pod.flag, flags or TLS_FLAGS[pod.name])
        return pki.load(lambda path: self.read(pod.host_path(path)), *paths)

    def write(self, log: list[tuple[int, str]], level: str, message: str) -> None:
        """Add a line in the format of klog, unless it repeats the last one."""
        line = f"{level}{format_time(self.wall_ms, '%m%d %T')} {message}"
        if log:
            _, last_line = log[-1]
            _date, _time, last_message = last_line.split(" ", 2)
            if message == last_message:
                return
        log.append((self.world.now, line))

    def stop_outdated(self) -> Steps[None]:
        """Remove the containers whose manifests have changed or are gone."""
        if (etcd := self.containers.get(ETCD)) and etcd.is_running and not self.running(ETCD):
            self.fail(etcd, "the process has died")
        if self.is_active:
            self._read_manifests()
            for name, container in list(self.containers.items()):
                if container.pod != self.pods.get(name):
                    self.write(self.log, "I", f'"SyncLoop REMOVE" source="file" {_label(name)}')
                    yield from self.stop(container)
                    self.containers.pop(name, None)

    def start_missing(self) -> Steps[None]:
        """Start the containers of new Pods, and those that have been down for long enough."""
        if not self.is_active:
            return
        for name, pod in list(self.pods.items()):
            old = self.containers.get(name)
            if old is None:
                self.write(self.log, "I", f'"SyncLoop ADD" source="file" {_label(name)}')
            elif old.exited_at is None or self.world.now < old.exited_at + BACK_OFF_MS:
                continue
            container = self._create(pod)
            if container.is_running and name == ETCD:
                yield from self._start_etcd(container)

    def stop(self, container: Container) -> Steps[None]:
        """End a container, which the kubelet may start again without a delay."""
        if container.is_running:
            if container.pod.name == ETCD:
                yield from processes.stop(self._context.scheduler, MEMBER)
            container.exited_at = self.world.now - BACK_OFF_MS  # backdated, so the delay is over

    def fail(self, container: Container, message: str) -> None:
        """Let a container exit with an error."""
        self.write(container.log, "F", message)
        container.exited_at = self.world.now
        name = container.pod.name
        reason = f"CrashLoopBackOff: back-off 10s restarting failed container={name}"
        self.write(self.log, "E", f'"Error syncing pod, skipping" err="{reason}" {_label(name)}')

    def _read_manifests(self) -> None:
        self.files = {}
        self.pods = {}
        errors = []
        paths = (path for path in self._context.files.inodes if dirname(path) == manifest.FOLDER)
        for path in sorted(paths):
            if (text := self.read(path)) is None or basename(path).startswith("."):
                continue
            try:
                pod = manifest.parse(text)
                if pod.name not in COMPONENTS:
                    raise ManifestError(f"a Pod named {pod.name} is not simulated")
            except ManifestError as error:
                errors.append(f'"Could not process manifest file" err="{path}: {error}"')
            else:
                self.pods[pod.name] = pod
                self.files.setdefault(pod.name, []).append(basename(path))
        for message in errors:
            if message not in self._errors:
                self.write(self.log, "E", message)
        self._errors = errors

    def _create(self, pod: Pod) -> Container:
        """Create a Pod's next container, which has already exited if its program cannot start."""

        def read(path: str) -> str | None:
            return self.read(pod.host_path(path))

        self._containers_created += 1
        container_id = sha256(str(self._containers_created).encode()).hexdigest()[:13]
        old = self.containers.get(pod.name)
        attempt = old.attempt + 1 if old else 0
        container = Container(container_id, pod, attempt, self.world.now)
        self.containers[pod.name] = container
        has_data = world_path(container.data_dir) in files.paths(self.world)
        if error := pod_checks.startup_error(pod, read, has_data=has_data):
            self.fail(container, error)
            return container
        if pod.name == ETCD:
            self._context.files.mounted = pod.volume_of(pod.flag("data-dir"))
        elif pod.name != APISERVER:
            container.kubeconfig = pki.load_kubeconfig(read, pod.flag("kubeconfig"))
        for edit in pod_checks.ignored_edits(pod):
            self._hint(f"In {pod.name}, a change of {edit} is not simulated, and has no effect.")
        return container

    def _start_etcd(self, container: Container) -> Steps[None]:
        """Start the member. It keeps earlier flags, so those that are gone must be reset."""
        flags = {"data-dir": container.data_dir} | pod_checks.member_flags(container.pod)
        for name, value in startup.default_flags(self.world, MEMBER).items():
            if startup.typed_flags(self.world, MEMBER).get(name, value) != value:
                flags.setdefault(name, value)
        arguments = [f"--{name}={value}" for name, value in flags.items()]
        try:
            yield from processes.control("start", self._context, [f"S{MEMBER}", *arguments])
        except (UsageError, ShellError) as error:
            self.fail(container, str(error).removeprefix(f"S{MEMBER} has exited: "))


def _label(name: str) -> str:
    return f'pod="kube-system/{name}-{NODE}"'
