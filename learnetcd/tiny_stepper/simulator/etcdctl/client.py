"""The requests of one thread of etcdctl, each of which is sent in a step of its own."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.exchange import Request as HttpRequest
from learnetcd.etcd.etcdctl.failures import ConnectionFailedError, DeadlineExceededError
from learnetcd.tiny.member import REQUEST_TIMEOUT_SECONDS
from learnetcd.tiny.raft import CHANGE
from learnetcd.tiny_stepper.simulator.client import CONNECTION_LOST, Request, Response
from learnetcd.tiny_stepper.simulator.etcdctl import requests
from learnetcd.tiny_stepper.simulator.etcdctl.connection import Connection
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import machine_at
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import MAX_SIZE
from learnetcd.tiny_stepper.simulator.machine import Gate, Machine
from learnetcd.view_model.code import Call

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.etcdctl.terminal import Terminal
    from learnetcd.tiny_stepper.simulator.world import World

HANDLERS = ("handle_client", "handle", "handle_health", "take")
"""The functions that prepare an operation's response."""
NO_ROOM = f"the picture has room only for S1 to S{MAX_SIZE}"


class ThreadClient:
    """It has one request at a time. Sending another gives up on the previous one."""

    def __init__(self, terminal: Terminal) -> None:
        self.request: Request | None = None
        """The latest one, or the operation to which that belongs."""
        self.is_at_gate = False
        self.has_waited_unseen = True
        """Whether no step would show what it does next, because only a timer has led to that."""
        self.backup: str | None = None
        """What its operation has fetched."""
        self._terminal = terminal
        self._world = terminal.world
        self._connections: list[Connection] = []
        """Those of its request."""
        self._deadline = inf
        self._limit_s = inf
        self._has_own_limit = False

    @property
    def is_busy(self) -> bool:
        """Whether it is about to take a step, or expects a response."""
        return self.is_at_gate or bool(self.request and self.request.expects_response)

    @property
    def open_operation(self) -> Request | None:
        """The operation that it has begun, and not yet ended."""
        return self.request if self.request and self.request.operation else None

    async def send(
        self, endpoint: Endpoint, http: HttpRequest, headers: Mapping[str, str]
    ) -> tuple[int, dict[str, str]]:
        """Return the status and the headers of the response, or raise `RequestError`."""
        http = requests.without_filters(http)
        request = requests.describe(http, self._terminal.invocation)
        if request.operation and self.open_operation:
            connection = Connection(self._reach(endpoint), self.open_operation, http, headers)
            connection.machine.spawn(connection.serve)
        else:
            connection = await self._begin(request, endpoint, http, headers)
        self._connections.append(connection)
        self._has_own_limit = bool(http.limit_s)
        self._limit_s = http.limit_s or (inf if http.waits else REQUEST_TIMEOUT_SECONDS)
        self._deadline = trio.current_time() + self._limit_s
        response_headers = await self._in_time(connection.receive_head)
        return connection.status, response_headers

    async def receive(self) -> bytes:
        """Wait for more of the response. Return b"" at its end."""
        return await self._in_time(self._connections[-1].receive_chunk)

    async def finish(self) -> None:
        """Let an operation's response take its step, or give up on any other request."""
        if not (operation := self.open_operation):
            self.hang_up()
            return
        machine = self._world.machines[operation.name]
        if operation.response.state == "waiting":
            calls = _calls_for(operation, machine)
            await self.wait_at(Gate("response", machine.name, request=operation, calls=calls))
        if operation.response.state == "waiting":
            operation.response = replace(self._outcome(operation), value=self.backup)
        elif operation.response == CONNECTION_LOST:  # its last response has not arrived after all
            self._terminal.fail("Error: unexpected EOF\n")
        self.request = None

    def hang_up(self) -> None:
        """Give up on the request, unless it has its response."""
        if self.request and self.request.response.state == "waiting":
            self._world.hang_up(self.request)
        self.request = None

    async def wait_at(self, gate: Gate) -> None:
        """Wait for a step, which comes before all others."""
        pending = self._world.pending
        pending.insert(0, gate)
        self.is_at_gate = True
        try:
            await gate.opened.wait()
        finally:
            self.is_at_gate = False
            if gate in pending:
                pending.remove(gate)

    async def _begin(
        self, request: Request, endpoint: Endpoint, http: HttpRequest, headers: Mapping[str, str]
    ) -> Connection:
        previous, terminal = self.request, self._terminal
        await self.finish()
        terminal.flush()
        machine = self._reach(endpoint)
        is_v2_watch = request.typed_verb and request.verb == "watch"
        if is_v2_watch and previous and previous.response.state == "ok":
            # v2 needs a request for each event, but the picture shows one watch that goes on.
            previous.response = replace(previous.response, state="waiting")
            previous.options = request.options
            request = previous
        else:
            await self.wait_at(Gate("request", machine.name))
            machine = self._reach(endpoint)  # a crash opens the gate too
            request.name = machine.name
            terminal.sign(request)
            self._world.register(request)
        self.request, self._connections = request, []
        self.has_waited_unseen = False
        if request.operation == "member add" and not _has_room(self._world, request):
            raise UserError(NO_ROOM)
        connection = Connection(machine, request, http, headers)
        self._world.connect(request, connection.serve)
        return connection

    def _reach(self, endpoint: Endpoint) -> Machine:
        machine = self._world.machines.get(machine_at(endpoint.text))
        if machine is None or machine.member is None:
            host, port = endpoint.address
            raise ConnectionFailedError(f"dial tcp {host}:{port}: connect: connection refused")
        return machine

    async def _in_time[Result](self, receive: Callable[[], Awaitable[Result]]) -> Result:
        while True:
            with trio.move_on_at(self._deadline):
                return await receive()
            if self._gives_up(self._connections[-1]):
                break
            self._deadline += self._limit_s
        if not self.open_operation:
            self.hang_up()
        self.has_waited_unseen = True
        raise DeadlineExceededError

    def _gives_up(self, connection: Connection) -> bool:
        """Differs: etcdctl gives up on any request at its deadline.

        Here a plain request waits, so that the steps show its member's own timeout. And a waiting
        lock keeps its watch while that member has a leader, which saves many steps.
        """
        if connection.machine.name in self._world.faults.paused:
            return True
        is_following = connection.request.verb == "watch" and connection.machine.state.leader
        return self._has_own_limit and not is_following

    def _outcome(self, operation: Request) -> Response:
        if not self._connections:
            return Response("failed", NO_ROOM)
        responses = [(each.status, each.body) for each in self._connections]
        return requests.outcome_of(operation.operation, responses, self._terminal.unshown)


def _calls_for(operation: Request, machine: Machine) -> list[Call]:
    """A change has a function of its own, while its last request may only list the members."""
    calls = machine.activity.calls
    in_members = (call for call in calls if file_name(call.path) == "cluster/members.py")
    own = [call for call in in_members if operation.operation == f"member {call.function}"]
    return own or [call for call in calls if call.function in HANDLERS]


def _has_room(world: World, addition: Request) -> bool:
    placed = {own.url for own in world.rosters.identities.values()}
    additions = (one for one in world.requests if one.operation == addition.operation)
    open_urls = {one.value for one in additions if _may_take_effect(one)}
    return len(world.machines) + len(open_urls - placed | {addition.value}) <= MAX_SIZE


def _may_take_effect(addition: Request) -> bool:
    """One that has timed out still may, if its change has been proposed."""
    is_proposed = addition.command.startswith(CHANGE)
    return addition.expects_response or (addition.response.state == "unknown" and is_proposed)
