"""A client's blocking connection to a simulated cluster, without faults.

Each request goes to the leader, and runs the cluster until the response arrives. The other clients
in a scenario use this connection as it is. `connection` adds the faults for a learner's program.
"""

from collections.abc import Callable

from learnetcd.errors import RequestRejectedError
from learnetcd.etcd.member.request import KeyRequest, Method, Request
from learnetcd.hooks.common.request import LIMIT_MS
from learnetcd.stepping.cluster import leaders
from learnetcd.stepping.cluster.client import submit
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.simulator import calls, world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.step_sizes import StepSize, plan_local_work

SAVED = "saved"
"""The v2 key that represents the lock-protected storage in a run, with values like `7:elm`."""


class DirectConnection:
    """Sends a named client's requests to the leader."""

    def __init__(self, runner: Runner, name: str) -> None:
        self.runner = runner
        self.name = name

    def call(self, request: Request) -> ClientRecord:
        """Send a request, and return its record once it has a response or has timed out."""
        return self.wait_for_response(self.submit(self.wait_for_leader(), request))

    def sleep(self, seconds: float) -> None:
        """Let time pass."""
        if (milliseconds := round(seconds * 1000)) > 0:
            self.wait_until(lambda: False, milliseconds)

    def write_to_storage(self, text: str, token: int) -> None:
        """Write to the storage outside etcd. A token of 0 makes the write unconditional."""
        leader = self.wait_for_leader()
        highest_token = self._highest_token()
        is_stale = 0 < token < highest_token
        # A rejected write is part of the run too, as a request whose condition fails.
        condition = False if is_stale else None
        request = KeyRequest(Method.PUT, f"/{SAVED}", f"{token}:{text}", prev_exist=condition)
        self._send_to_storage(leader, request)
        if is_stale:
            raise RequestRejectedError(
                f"the storage has already seen fencing token {highest_token}"
            )

    def _highest_token(self) -> int:
        """The storage's fence, which a write without a token does not lower."""
        tokens = [0]
        for record in self.runner.world.clients.values():
            if isinstance(record.request, KeyRequest) and record.request.key == f"/{SAVED}":
                token, _, _ = record.request.value.partition(":")
                if token.isdecimal():
                    tokens.append(int(token))
        return max(tokens)

    def _send_to_storage(self, member: int, request: Request) -> None:
        self.wait_for_response(self.submit(member, request))

    def submit(self, member: int, request: Request) -> int:
        """Hand a request to a member, and return its ID once the member has done its own part."""
        with self.runner.move():
            request_id = submit(self.runner, member, request, self.name, may_run=True)
            if calls.is_up(self.runner.world, member):
                self.runner.execute(*plan_local_work(self.runner.world, member))
        return request_id

    def wait_for_response(self, request_id: int) -> ClientRecord:
        """Run the cluster until a request has a response, or until the client gives up."""
        if not self.wait_until(lambda: world_queries.has_response(self.runner.world, request_id)):
            self.cancel(request_id)
        return self.runner.world.clients[request_id]

    def cancel(self, request_id: int) -> None:
        """Give up on a request, or close a watch, unless it has ended."""
        if self.runner.world.clients.is_open(request_id):
            self.runner.execute(calls.cancel(self.runner.world, request_id))

    def wait_for_leader(self) -> int:
        """Run the cluster until it has a leader that is not about to be replaced."""
        with self.runner.move():
            return self.runner.run_until(
                lambda: leaders.lasting_leader(self.runner.world), LIMIT_MS, "There was no leader"
            )

    def wait_until(self, predicate: Callable[[], object], limit_ms: int = LIMIT_MS) -> bool:
        """Run the cluster until a predicate is true, and return whether that happened in time."""
        with self.runner.move():
            return bool(self.runner.run_to(self.runner.world.now + limit_ms, predicate))

    def execute(self, commands: str) -> None:
        """Run semicolon-separated scene commands, filling in `{index}` and `{revision}`."""
        for text in filter(None, commands.split("; ")):
            command = text
            if "{index}" in text:
                command = command.replace("{index}", str(self._latest_index()))
            if "{revision}" in text:
                command = command.replace("{revision}", str(self.latest_revision()))
            plan = scene_commands.parse(command).plan(self.runner.world, StepSize.MESSAGE)
            self.runner.execute(*plan)

    def latest_revision(self) -> int:
        """Return the highest revision of any running member."""
        members = world_queries.running_members(self.runner.world)
        return max((member.v3.store.keys.current_revision for member in members), default=0)

    def _latest_index(self) -> int:
        records = self.runner.world.clients.values()
        return max((record.answer.etcd_index for record in records if record.answer), default=0)
