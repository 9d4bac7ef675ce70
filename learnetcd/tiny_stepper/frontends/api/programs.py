"""trio programs on a `TinyCluster`: its `run_program`, and its `client`.

The program runs outside the world. Each of its requests becomes a command like any other, so a run
can be rewound, forked and drawn without it.
"""

from collections.abc import Awaitable, Callable, Sequence
from typing import TYPE_CHECKING, Literal

from learnetcd.client import v3
from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.hooks import arguments
from learnetcd.hooks.programs.program import CommonProgram
from learnetcd.hooks.programs.transport import URL_PREFIX, CommonTransport, check_name
from learnetcd.tiny_stepper.frontends.api.gateway import TinyCall
from learnetcd.tiny_stepper.frontends.api.handles import TinyMember
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.faults import Link

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.base import TinyBase

type ClientStatus = Literal["running", "paused", "crashed"]


class TinyProgram(CommonProgram):
    """One call of `TinyCluster.run_program`."""

    def __init__(self, cluster: TinyBase, limit_ms: int) -> None:
        self._cluster = cluster
        super().__init__(limit_ms)

    def run[Value](self, function: Callable[[], Awaitable[Value]]) -> Value:
        """Run the function, and return its result."""
        cluster = self._cluster
        outer, cluster._program = cluster._program, self
        try:
            return self.run_seeded(function, f"{cluster._run.seed} {cluster._run.number}")
        finally:
            cluster._program = outer

    @property
    def now_ms(self) -> int:
        """The time on the cluster's clock."""
        return self._cluster.now_ms

    def step(self, until_ms: int) -> bool:
        """Run until something other than a heartbeat happens, but not beyond this time."""
        if self.now_ms >= until_ms:
            return False
        self._cluster._perform(Command("next", until_ms=until_ms))
        return True

    def describe_obstacles(self) -> list[str]:
        """Who leads, and the faults of the clients."""
        cluster = self._cluster
        sentences = [f"{cluster.leader or 'No member'} leads.{cluster._failure_note()}"]
        for client in cluster._clients.values():
            if client.status != "running":
                sentences.append(f"{client} is {client.status}.")
            elif client.cuts:
                members = {end for link in client.cuts for end in link} - {client.name}
                sentences.append(f"{client} is cut off from {', '.join(sorted(members))}.")
        return sentences


class TinyClient(v3.Client):
    """A `learnetcd.client.v3.Client` that can be paused or crashed."""

    def __init__(
        self,
        cluster: TinyBase,
        name: str,
        members: Sequence[TinyMember],
        latency_ms: arguments.Duration,
    ) -> None:
        """Start a client that tries these members in order."""
        self.name = check_name(name)
        self.status: ClientStatus = "running"
        self.cuts: set[Link] = set()
        """The links between it and the members that are cut."""
        urls = [URL_PREFIX + member.name.removeprefix("S") for member in members]
        latency = arguments.duration_range("latency_ms", latency_ms)
        self._transport = TinyTransport(cluster, self, latency)
        super().__init__(urls, self._transport)

    def pause(self) -> None:
        """Stop the tasks that have used the client, and those that they have started."""
        self._become("paused")

    def resume(self) -> None:
        """Continue after a pause."""
        self._become("running")

    def crash(self) -> None:
        """Stop for good, so that no cleanup arrives. Its tasks wait until they are cancelled."""
        self._become("crashed")

    def _become(self, status: ClientStatus) -> None:
        if self.status == "crashed":
            raise UserError(
                f"{self.name} has crashed. To start it again, call cluster.client({self.name!r})."
            )
        self.status = status
        self._transport.follow_status()

    def __str__(self) -> str:
        return self.name

    def __repr__(self) -> str:
        return f"<Client {self.name}: {self.status}>"


class TinyTransport(CommonTransport):
    """The network between one client and the members."""

    def __init__(self, cluster: TinyBase, client: TinyClient, latency_ms: tuple[int, int]) -> None:
        super().__init__(client.name, latency_ms)
        self.cluster = cluster
        self._client = client

    @property
    def cluster_program(self) -> CommonProgram | None:
        """The program that the cluster is running, if any."""
        return self.cluster._program

    @property
    def is_running(self) -> bool:
        """Whether the client is neither paused nor crashed."""
        return self._client.status == "running"

    def can_send(self, member: int) -> bool:
        """Whether a request would reach a member now."""
        return self.is_running and (self.name, f"S{member}") not in self._client.cuts

    def can_receive(self, member: int) -> bool:
        """Whether a member's response would reach the client now."""
        return self.is_running and (f"S{member}", self.name) not in self._client.cuts

    def new_call(self, member: int, request: HttpRequest) -> TinyCall:
        """Prepare a request."""
        return TinyCall(self, member, request)
