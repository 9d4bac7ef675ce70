"""The Python client on a simulated cluster, where it has a name and can fail."""

from collections.abc import Sequence

from learnetcd.client import v3
from learnetcd.errors import UserError
from learnetcd.hooks import arguments
from learnetcd.hooks.arguments import Duration
from learnetcd.hooks.programs.transport import URL_PREFIX, check_name
from learnetcd.stepping.cluster.programs.links import NamedClient
from learnetcd.stepping.cluster.programs.transport import SimulatedTransport
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator.decisions import (
    ClientDecision,
    CrashClient,
    PauseClient,
    ResumeClient,
    StartClient,
)


class SimulatedClient(v3.Client, NamedClient):
    """A `learnetcd.client.v3.Client` that can be paused or crashed. `Cluster.client` creates it."""

    def __init__(
        self, runner: Runner, name: str, members: Sequence[int], latency_ms: Duration
    ) -> None:
        """Start a client that tries these members in order."""
        self.name = check_name(name, load.CLIENT)
        self._runner = runner
        latency = arguments.duration_range("latency_ms", latency_ms)
        self._transport = SimulatedTransport(runner, name, latency)
        super().__init__([f"{URL_PREFIX}{member}" for member in members], self._transport)
        state = runner.world.clients.states.get(name)
        if state is None or state.status == "crashed":
            runner.execute(StartClient(name))

    def pause(self) -> None:
        """Stop the tasks that have used the client, and those that they have started."""
        self._execute(PauseClient(self.name))

    def resume(self) -> None:
        """Continue after a pause."""
        self._execute(ResumeClient(self.name))

    def crash(self) -> None:
        """Stop for good, so that no cleanup arrives. Its tasks wait until they are cancelled."""
        self._execute(CrashClient(self.name))

    def _execute(self, decision: ClientDecision) -> None:
        if self._transport.state.status == "crashed":
            raise UserError(
                f"{self.name} has crashed. To start it again, call cluster.client({self.name!r})."
            )
        self._runner.execute(decision)
        self._transport.follow_status()

    def __str__(self) -> str:
        return self.name

    def __repr__(self) -> str:
        return f"<Client {self.name}: {self._transport.state.status}>"
