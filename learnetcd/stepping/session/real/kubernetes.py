"""A Kubernetes control plane on three stepped members: `kubectl create` waits for the user's steps.

session = KubernetesSession(wall_ms=...)
session.make_ready()             takes some seconds
session.plane.kubectl            the path of a kubectl for this cluster
session.close()
"""

from collections.abc import Sequence

from learnetcd.etcd.kubernetes.keys import key_of
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.server.local import control_plane
from learnetcd.etcd.server.local.control_plane import CONTROLLER_MANAGER, ControlPlane
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.real.filtered import FilteredSession
from learnetcd.stepping.simulator.setup import V3

CONTROLLED_KINDS = ("Deployment", "ReplicaSet", "Pod")
DEFAULT_PREFIXES = tuple(
    key_of(kind, "default").decode() for kind in ("ConfigMap", "Secret", *CONTROLLED_KINDS)
)


class KubernetesSession(FilteredSession):
    """Stepped members, and the kube-apiserver and controllers that use them."""

    client_name = "kube-apiserver"
    client_timeout_s = 34
    """A constant in k8s.io/apiserver (pkg/endpoints/handlers/rest.go), which no flag changes."""

    plane: ControlPlane | None = None

    def __init__(self, stop_at: Sequence[str] = (), *, seed: int = 1, wall_ms: int) -> None:
        """Start the members on free ports. `stop_at` replaces the usual prefixes."""
        control_plane.find_programs()  # if one is missing, fail before any member starts
        self._prefixes = tuple(stop_at) or DEFAULT_PREFIXES
        super().__init__(
            stop_at=(),
            seed=seed,
            default_ports=False,
            api=V3,
            picture="kubernetes",
            wall_ms=wall_ms,
        )

    def make_ready(self) -> None:
        """Start Kubernetes. Its own writes pass, and only later ones stop."""
        super().make_ready()
        self.plane = plane = ControlPlane(self.folder, self.client_urls, control_plane.QUIET_FLAGS)
        plane.start()
        plane.start_controllers()
        plane.wait_until(CONTROLLER_MANAGER, self._are_controllers_watching)
        with self.lock:
            self.stop_at = self._prefixes

    @locked
    def _are_controllers_watching(self) -> bool:
        self._stepper.raise_pending_error()
        clients = self._world.clients
        watched = set()
        for request_id in clients.watching:
            request = clients[request_id].request
            if isinstance(request, V3Request) and isinstance(request.message, WatchCreateRequest):
                watched.add(request.message.key)
        return watched.issuperset(map(key_of, CONTROLLED_KINDS))

    def _check_client(self) -> None:
        if self.plane is not None and self.stop_at:  # until then, `make_ready` checks
            self.plane.check()

    @locked
    def close(self) -> None:
        """Stop Kubernetes, and then the members."""
        if self.plane is not None:
            self.plane.stop()
        super().close()

    @property
    def example_commands(self) -> tuple[str, ...]:
        """Commands that write objects from another terminal."""
        commands = ("create configmap hello", "create deployment web --image=nginx --replicas=2")
        return tuple(f"{self.folder / control_plane.KUBECTL} {command}" for command in commands)

    @property
    def welcome_message(self) -> str:
        """How to send a write."""
        return f"Kubernetes is running. In another terminal: {self.example_commands[0]}"
