"""The network between one client and a `Cluster`. A watch gets no progress notifications."""

from dataclasses import replace

from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.hooks.programs.program import CommonProgram
from learnetcd.hooks.programs.transport import CommonTransport
from learnetcd.stepping.cluster.programs.call import Call
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.simulator.clients import ClientState


class SimulatedTransport(CommonTransport):
    """The client's faults are part of the cluster's run."""

    def __init__(self, runner: Runner, name: str, latency_ms: tuple[int, int]) -> None:
        super().__init__(name, latency_ms)
        self.runner = runner
        self._earlier_crashes = runner.world.clients.state_of(name).crashes

    @property
    def cluster_program(self) -> CommonProgram | None:
        """The program that the cluster is running, if any."""
        return self.runner.program

    @property
    def state(self) -> ClientState:
        """The client's faults. It stays crashed even if another client takes over its name."""
        state = self.runner.world.clients.state_of(self.name)
        if state.crashes > self._earlier_crashes:
            return replace(state, status="crashed")
        return state

    @property
    def is_running(self) -> bool:
        """Whether the client is neither paused nor crashed."""
        return self.state.status == "running"

    def can_send(self, member: int) -> bool:
        """Whether a request would reach a member now."""
        return self.state.can_send(member)

    def new_call(self, member: int, request: HttpRequest) -> Call:
        """Prepare a request."""
        return Call(self, member, request)
