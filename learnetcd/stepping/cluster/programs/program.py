"""A trio program that takes turns with a `Cluster`."""

from collections.abc import Awaitable, Callable

from learnetcd.hooks.programs.program import CommonProgram
from learnetcd.stepping.cluster import leaders
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.simulator.programs import client_faults


class Program(CommonProgram):
    """One call of `Cluster.run_program`."""

    def __init__(self, runner: Runner, limit_ms: int) -> None:
        self._runner = runner
        super().__init__(limit_ms)

    def run[Value](self, function: Callable[[], Awaitable[Value]]) -> Value:
        """Run the function as one move, and return its result."""
        runner = self._runner
        runner.forbid_running()
        outer = runner.program  # it goes on after a nested call has been refused
        with runner.move():
            runner.program = self
            try:
                return self.run_seeded(function, f"{runner.world.setup.seed} {runner.world.step}")
            finally:
                runner.program = outer

    @property
    def now_ms(self) -> int:
        """The time on the cluster's clock."""
        return self._runner.world.now

    def step(self, until_ms: int) -> bool:
        """Execute the next decision, if there is one before this time."""
        decision = self._runner.next_decision(until_ms)
        if decision is not None:
            self._runner.stepper.execute(decision)
        return decision is not None

    def describe_obstacles(self) -> list[str]:
        """Who leads, and the faults of the clients."""
        world = self._runner.world
        sentences = [leaders.describe_leadership(world)]
        for client, state in world.clients.states.items():
            if state.status == "crashed":
                sentences.append(f"{client} has crashed, so its calls never return.")
            elif fault := client_faults.describe_fault(world, client):
                sentences.append(f"{client} is {fault}.")
        return sentences
