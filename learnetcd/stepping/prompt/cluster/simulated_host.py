"""The machine as etcdctl's code sees it at the prompt: simulated time, streams and members.

That code blocks, so it runs with a `Journal`: it is run again from its start after each wait. Reads
and effects go through `journal.once`, so that a rerun sees the same values and prints nothing
twice.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from typing import cast

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.failures import CommandEnded, DeadlineExceededError, RequestError
from learnetcd.etcd.etcdctl.host import CURRENT_HOST
from learnetcd.etcd.etcdctl.settings import Settings
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.v3.session import FIRST_LIMIT_S, Session
from learnetcd.etcd.etcdctl.v3.supervision import GRACE
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
)
from learnetcd.stepping.prompt.cluster import backups, endpoints, etcdctl_lines
from learnetcd.stepping.prompt.cluster.connection import Connection
from learnetcd.stepping.prompt.cluster.simulated_clients import SimulatedClient, SimulatedV2Client
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.journal import RESTART, Journal
from learnetcd.stepping.prompt.shell.scheduler import Interrupted, Steps, Wait
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.util.text import bytes_to_text, text_to_bytes

ACTORS = ("watch", "exec-watch", "lock", "elect", "lease keep-alive")
"""The verbs that keep running. Each such command is a client of its own in the pictures."""
TRANSACTION_PARTS = ("compares> ", "success> ", "failure> ")
VARIABLES = (
    "ENDPOINTS",
    "WRITE_OUT",
    "HEX",
    "DEBUG",
    "COMMAND_TIMEOUT",
    "DIAL_TIMEOUT",
    "WATCH_KEY",
    "WATCH_RANGE_END",
)
"""The `ETCDCTL_` variables that have an effect here. The others name files or users."""


class SimulatedHost:
    """The host of one command, with the journal of what it has asked for."""

    def __init__(self, context: Context, arguments: Sequence[str]) -> None:
        """Prepare to run a command in the scheduler's current task."""
        self.context = context
        scheduler = context.scheduler
        self._scheduler = scheduler
        self._verb, _ = split_verb(ETCDCTL, arguments)
        is_actor = self._verb in ACTORS and "--once" not in arguments
        job = scheduler.current.job
        default_name = f"Job {job.number}" if is_actor else YOU
        self.connection = Connection(scheduler, job.terminal or default_name, context.hint)
        self.was_interrupted = False
        self.address_hint = ""
        """Advice if an endpoint belongs to no member."""
        self._environment = {
            f"ETCDCTL_{name}": context.variables.get(f"ETCDCTL_{name}", "") for name in VARIABLES
        }
        has_flag = any(re.match(r"(--?(endpoints?|peers)|-C)(=|$)", word) for word in arguments)
        self.has_endpoints = has_flag or bool(self._environment["ETCDCTL_ENDPOINTS"])
        asks_only_first = etcdctl_lines.asks_only_first(scheduler.world, self._verb)
        self.has_default_endpoints = not (self.has_endpoints or asks_only_first)
        """Whether all voters are endpoints, instead of etcdctl's own default, which is S1."""
        if self.has_default_endpoints:
            urls = map(endpoints.client_url, endpoints.current_voters(scheduler.world))
            self._environment["ETCDCTL_ENDPOINTS"] = ",".join(urls)
        self.journal = Journal(RequestError, UserError, OSError, Interrupted)
        self._empty_lines = 0
        """How many parts of a transaction have been read; an empty line ends each."""

    def run(self, command: Callable[[], None]) -> Steps[CommandEnded]:
        """Run the command until it ends."""
        return self.journal.run(partial(self._run_from_start, command))

    def _run_from_start(self, command: Callable[[], None]) -> CommandEnded:
        token = CURRENT_HOST.set(self)
        try:
            command()
        except CommandEnded as ended:
            return ended
        except KeyboardInterrupt:
            if not self.was_interrupted:
                raise
        finally:
            CURRENT_HOST.reset(token)
        return CommandEnded(0)

    def perform[Result](self, action: Callable[[], Steps[Result]]) -> Result:
        """Return the result of an action that takes time. The command expects Python's Ctrl+C."""
        try:
            return self.journal.perform(action)
        except Interrupted:
            self.was_interrupted = True
            raise KeyboardInterrupt from None

    # -- time and streams -----------------------------------------------------------------------

    @property
    def environment(self) -> Mapping[str, str]:
        """The shell's variables. Without endpoints among them, all voters are endpoints."""
        return self._environment

    def now(self) -> float:
        """The cluster's clock."""
        return self.journal.once(lambda: self._scheduler.world.now / 1000)

    def sleep(self, seconds: float) -> None:
        """Let simulated time pass."""
        if self._verb == "lease keep-alive":
            self.perform(lambda: self._sleep_and_restart(seconds))
        else:
            self.perform(lambda: self._scheduler.sleep(seconds))

    def _sleep_and_restart(self, seconds: float) -> Steps[object]:
        """Each round of `keep-alive` is like its first, so its journal need not grow."""
        yield from self._scheduler.sleep(seconds, is_idle=True)
        return RESTART

    def read_line(self) -> bytes:
        """Read a line of a transaction."""

        def read() -> Steps[str]:
            stdin = self.context.stdin
            if stdin.is_terminal and not stdin.label:
                self.context.hint(etcdctl_lines.READS_TRANSACTION)
            stdin.label = TRANSACTION_PARTS[self._empty_lines]
            text = yield from stdin.read_line()
            if not text.strip():
                self._empty_lines += 1
            return text

        return text_to_bytes(self.perform(read))

    def read_all(self) -> bytes:
        """Read a value from a pipe. A value that is missing at the terminal is a mistake."""
        stdin = self.context.stdin
        if stdin.is_terminal:
            return b""
        return text_to_bytes(self.perform(stdin.read_all))

    def write(self, text: str) -> None:
        """Write to stdout."""
        self.journal.once(lambda: self.context.stdout.write(text))

    def write_line(self, text: str) -> None:
        """Write a line to stdout."""
        self.write(f"{text}\n")

    def write_bytes(self, data: bytes) -> None:
        """Write binary data to stdout."""
        self.write(bytes_to_text(data))

    def write_error(self, text: str) -> None:
        """Write to stderr."""
        self.journal.once(lambda: self.context.stderr.write(text))

    def simulated_file(self, path: str) -> bytes:
        """Read a file of the run."""
        return self.journal.once(lambda: backups.read(self.context, path))

    def simulated_verb(self, name: str) -> Callable[[Call], None] | None:
        """Return the replacement for a verb that writes files, such as `snapshot save`."""
        if name in backups.VERBS:
            return partial(backups.VERBS[name], self)
        return None

    # -- the cluster ----------------------------------------------------------------------------

    def connect(self, settings: Settings) -> EndpointClient:
        """Return a client for simulated members."""
        world = self._scheduler.world
        for endpoint in settings.endpoints:
            if endpoints.member_at(endpoint) not in world.member_ids:
                self.address_hint = etcdctl_lines.address_hint(world, endpoint.text)
            elif endpoint.scheme == "https":
                self.context.hint_once(etcdctl_lines.NO_TLS)
        return SimulatedClient(settings, self)

    def connect_v2(self, settings: Settings) -> EndpointClient:
        """Return a client for the v2 API of simulated members."""
        return SimulatedV2Client(settings, self)

    def run_all[Result](self, tasks: Sequence[Callable[[], Result]]) -> list[Result]:
        """Run tasks in turn, because the journal has one order."""
        return [task() for task in tasks]

    def preferred_member(self) -> int:
        """The member to try first: the leader, unless the user has chosen the endpoints."""
        leader = world_queries.leader_of_latest_term(self._scheduler.world)
        return leader if self.has_default_endpoints else 0

    def is_alive(self, member: int) -> bool:
        """Whether a member's process exists at this point of the command."""
        return self.journal.once(lambda: self._scheduler.world.alive(member))

    def not_ready(self, members: Sequence[int]) -> list[int]:
        """The members that a client passes over, because they complete no handshake yet."""
        world = self._scheduler.world
        running = [member for member in members if world.alive(member)]
        return [member for member in running if not world.machine(member).is_ready]

    def call_grpc[MessageT: Message](
        self, client: EndpointClient, name: str, request: Message, response: type[MessageT]
    ) -> MessageT:
        """Call a method of the first endpoint."""
        member = endpoints.member_at(client.endpoints[0])
        deadline = round((self.now() + client.settings.total_timeout) * 1000)

        def call() -> Steps[Message]:
            if self._scheduler.world.setup.follows_etcd:
                is_in_time = yield from self.connection.wait_for_any([member], deadline)
                if not is_in_time:
                    raise DeadlineExceededError
            try:
                return (yield from self.connection.call(member, request, deadline))
            except RpcError as error:
                raise RequestError(error.status.message) from None

        return cast("MessageT", self.perform(call))

    # -- sessions and commands ------------------------------------------------------------------

    @contextmanager
    def keep_alive(self, lease_session: Session, call: Call) -> Iterator[Session]:
        """Renew a session in a task of its own."""
        members = [endpoints.member_at(endpoint) for endpoint in call.client.endpoints]

        def start() -> Session:
            renewed = _RenewedSession(lease_session, self)
            task = self._scheduler.start_subtask(self._renew(renewed, members))
            task.is_daemon = True
            self._scheduler.current.renewals = task
            return renewed

        try:
            yield self.journal.once(start)
        finally:
            self.journal.once(self._stop_renewals)

    def _stop_renewals(self) -> None:
        """End the task that renews the command's session, if it has one."""
        if task := self._scheduler.current.renewals:
            self._scheduler.end(task, 0)

    def _renew(self, session: Session, members: list[int]) -> Steps[int]:
        scheduler = self._scheduler
        connection = Connection(scheduler, self.connection.client_name, self.context.hint)
        limit_ms = round(1000 * min(FIRST_LIMIT_S, session.ttl_s / 5))
        while not session.has_ended:
            yield from scheduler.sleep(session.seconds_until_renewal(scheduler.world.now / 1000))
            member = self.preferred_member() or members[0]
            sent_at = scheduler.world.now
            members = [*members[1:], members[0]]  # the next renewal tries the next endpoint
            with suppress(RequestError, RpcError):
                request = LeaseKeepAliveRequest(session.lease)
                response = yield from connection.call(member, request, sent_at + limit_ms)
                ttl = cast("LeaseKeepAliveResponse", response).TTL
                session.valid_until = sent_at / 1000 + ttl
                session.has_ended = ttl <= 0
        return 0

    def seconds_left(self, session: Session) -> float:
        """How much longer a lease is certain to exist, at this moment of the simulation."""
        return session.valid_until - self._scheduler.world.now / 1000

    def start_command(self, command: Sequence[str], variables: Mapping[str, str]) -> None:
        """Start a command of the prompt's shell, without waiting for it."""
        context = self.context.with_variables(variables)
        self.journal.once(lambda: self._scheduler.start_subtask(context.run(command)))

    def run_command(
        self, command: Sequence[str], variables: Mapping[str, str], lease_session: Session | None
    ) -> int | None:
        """Run a command of the prompt's shell. Return None if the lease nearly expires first."""

        def is_expiring() -> bool:
            session = lease_session
            return session is not None and self.seconds_left(session) <= GRACE * session.ttl_s

        def supervise() -> Steps[int | None]:
            context = self.context.with_variables(variables)
            child = self._scheduler.start_subtask(context.run(command))
            child.is_child = True
            yield Wait(lambda: child.exit_code is not None or is_expiring(), is_idle=True)
            child.is_interrupted = True
            return child.exit_code

        return self.perform(supervise)


class _RenewedSession(Session):
    """A session that another task renews, so what the command reads of it goes in the journal."""

    def __init__(self, session: Session, host: SimulatedHost) -> None:
        super().__init__(LeaseGrantResponse(ID=session.lease, TTL=session.ttl_s), 0)
        self.valid_until = session.valid_until
        self._host = host

    @property
    def seconds_left(self) -> float:
        return self._host.journal.once(lambda: self._host.seconds_left(self))

    def wait_until_invalid(self) -> None:
        def wait() -> Steps[None]:
            yield Wait(lambda: self._host.seconds_left(self) <= 0, is_idle=True)

        self._host.perform(wait)
