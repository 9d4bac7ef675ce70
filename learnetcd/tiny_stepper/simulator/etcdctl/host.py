"""The machine as etcdctl sees it: the cluster's clock, its members, and a terminal.

All of this runs in one of the command's threads, and waits through its `BlockingTask`.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from io import BytesIO
from threading import Event
from typing import TYPE_CHECKING, NoReturn

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.exchange import Request, Response, StreamedResponse
from learnetcd.etcd.etcdctl.host import CURRENT_HOST
from learnetcd.etcd.etcdctl.settings import Settings
from learnetcd.etcd.etcdctl.v3.balancer import without_retries
from learnetcd.etcd.etcdctl.v3.session import Session
from learnetcd.etcd.etcdctl.v3.supervision import has_lease_time_left
from learnetcd.tiny_stepper.simulator.etcdctl import backups
from learnetcd.tiny_stepper.simulator.etcdctl.client import ThreadClient
from learnetcd.tiny_stepper.simulator.etcdctl.programs import run_program
from learnetcd.tiny_stepper.simulator.etcdctl.thread import BlockingTask
from learnetcd.util.text import bytes_to_text, text_to_bytes

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.etcdctl.terminal import Terminal

SUPERVISION_S = 0.5
"""How often `lock` looks at its lease while its program sleeps."""


class _LeaseEndingError(Exception):
    """A lock's program must stop."""


class SimulatedHost:
    """The host of one thread."""

    environment: Mapping[str, str] = {}

    def __init__(self, terminal: Terminal) -> None:
        self.terminal = terminal
        self.task = BlockingTask()
        self.client = ThreadClient(terminal)
        self._stdin = BytesIO(text_to_bytes(terminal.line.stdin))

    async def run[Result](self, function: Callable[[], Result]) -> Result:
        """Call a function in a thread that has this host."""

        def main() -> Result:
            with CURRENT_HOST.set(self):
                return function()

        return await self.task.run(main)

    def now(self) -> float:
        """The cluster's clock."""
        return self.terminal.world.now_ms / 1000

    def sleep(self, seconds: float) -> None:
        """Let simulated time pass."""
        self.task.wait_for(partial(self.terminal.sleep, self.client, seconds))

    def read_line(self) -> bytes:
        """Read a line of a transaction."""
        return self._stdin.readline()

    def read_all(self) -> bytes:
        """Read the rest."""
        return self._stdin.read()

    def write(self, text: str) -> None:
        """Write to the terminal."""
        self.terminal.unshown += text
        if not self.client.open_operation:
            self.terminal.flush()

    def write_line(self, text: str) -> None:
        """Write a line."""
        self.write(f"{text}\n")

    def write_bytes(self, data: bytes) -> None:
        """Write binary data."""
        self.write(bytes_to_text(data))

    write_error = write

    def simulated_file(self, path: str) -> bytes:
        """The only files are the run's backups."""
        return self.terminal.read_backup(path).encode()

    def simulated_verb(self, name: str) -> Callable[[Call], None] | None:
        """The stand-in for a verb that would use a real file."""
        verb = backups.VERBS.get(name)
        return verb and partial(verb, self)

    def connect(self, settings: Settings) -> EndpointClient:
        """Return a client of simulated members."""
        return _SimulatedClient(settings, self)

    connect_v2 = connect

    def run_all[Result](self, tasks: Sequence[Callable[[], Result]]) -> list[Result]:
        """Run tasks in turn."""
        return [task() for task in tasks]

    def call_grpc(
        self, client: EndpointClient, name: str, request: object, response: type
    ) -> NoReturn:
        """No verb that can run here needs this."""
        raise UserError(f"the tiny edition does not support {name}")

    @contextmanager
    def keep_alive(self, lease_session: Session, call: Call) -> Iterator[Session]:
        """Renew a session in a second thread."""
        host = SimulatedHost(self.terminal)
        own_call = replace(call, client=host.connect(call.settings))
        renew = partial(lease_session.keep_alive, own_call, _NeverSet(host))
        scope = self.task.wait_for(partial(self.terminal.start_thread, host, renew))
        try:
            yield lease_session
        finally:
            self.task.wait_for(partial(self.terminal.stop_thread, scope))

    def start_command(self, command: Sequence[str], variables: Mapping[str, str]) -> None:
        """Run a simulated program in a second thread."""
        host = SimulatedHost(self.terminal)
        run = partial(run_program, command, variables, host.write_line, host.sleep)
        self.task.wait_for(partial(self.terminal.start_thread, host, run))

    def run_command(
        self, command: Sequence[str], variables: Mapping[str, str], lease_session: Session | None
    ) -> int | None:
        """Run a simulated program. Return None if the lease nearly expires first."""

        def sleep(seconds: float) -> None:
            end = self.now() + seconds
            while (left := round(end - self.now(), 3)) > 0:
                self.sleep(min(left, SUPERVISION_S))
                if lease_session and not has_lease_time_left(lease_session):
                    raise _LeaseEndingError

        try:
            return run_program(command, variables, self.write_line, sleep)
        except _LeaseEndingError:
            return None


class _NeverSet(Event):
    """A session's renewals wait for this. Here they end because their task is canceled."""

    def __init__(self, host: SimulatedHost) -> None:
        super().__init__()
        self._host = host

    def wait(self, timeout: float | None = None) -> bool:
        self._host.sleep(timeout or 0)
        return False


class _SimulatedClient(EndpointClient):
    def __init__(self, settings: Settings, host: SimulatedHost) -> None:
        super().__init__(settings)
        self._host = host

    def send_request(self, request: Request) -> Response:
        return super().send_request(without_retries(request))

    def probe(self, endpoint: Endpoint, request: Request) -> Response:
        with self._open_exchange(endpoint, request, None) as response:
            return response.read_all()

    def _deadline(self, request: Request) -> None:
        """`ThreadClient` keeps the time."""

    @contextmanager
    def _open_exchange(
        self, endpoint: Endpoint, request: Request, deadline: float | None
    ) -> Iterator[StreamedResponse]:
        task, client = self._host.task, self._host.client
        status, headers = task.wait_for(partial(client.send, endpoint, request, self.headers))
        chunks = iter(partial(task.wait_for, client.receive), b"")
        yield StreamedResponse(status, headers, chunks, endpoint)
