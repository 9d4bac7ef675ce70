"""What a command needs from the machine that it runs on, whether real or simulated."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from learnetcd.etcd.etcdctl.call import Call
    from learnetcd.etcd.etcdctl.client import EndpointClient
    from learnetcd.etcd.etcdctl.settings import Settings
    from learnetcd.etcd.etcdctl.v3.session import Session
    from learnetcd.etcd.wire.proto3 import Message


class Host(Protocol):
    """A clock, the standard streams, connections to members, and child processes."""

    @property
    def environment(self) -> Mapping[str, str]:
        """The environment variables."""

    def now(self) -> float:
        """Read a monotonic clock, in seconds."""

    def sleep(self, seconds: float) -> None:
        """Let time pass."""

    def read_line(self) -> bytes:
        """Read a line of stdin, with its newline."""

    def read_all(self) -> bytes:
        """Read stdin to its end."""

    def write(self, text: str) -> None:
        """Write to stdout."""

    def write_line(self, text: str) -> None:
        """Write a line to stdout."""

    def write_bytes(self, data: bytes) -> None:
        """Write binary data to stdout."""

    def write_error(self, text: str) -> None:
        """Write to stderr."""

    def simulated_file(self, path: str) -> bytes | None:
        """The contents of a file, or None if this host has real files."""

    def simulated_verb(self, name: str) -> Callable[[Call], None] | None:
        """The stand-in for a verb that writes files, or None if the verb itself should run."""

    def connect(self, settings: Settings) -> EndpointClient:
        """Return a client for the v3 API of the endpoints in `settings`."""

    def connect_v2(self, settings: Settings) -> EndpointClient:
        """Return a client for the v2 API of the endpoints in `settings`."""

    def run_all[Result](self, tasks: Sequence[Callable[[], Result]]) -> list[Result]:
        """Run independent tasks, and return their results in order."""

    def call_grpc[MessageT: Message](
        self, client: EndpointClient, name: str, request: Message, response: type[MessageT]
    ) -> MessageT:
        """Call a method that the gateway does not expose."""

    def keep_alive(self, lease_session: Session, call: Call) -> AbstractContextManager[Session]:
        """Renew a session in the background until the block ends."""

    def start_command(self, command: Sequence[str], variables: Mapping[str, str]) -> None:
        """Start a command, without waiting for it."""

    def run_command(
        self, command: Sequence[str], variables: Mapping[str, str], lease_session: Session | None
    ) -> int | None:
        """Run a command and return its exit code, or None if it was stopped with its session."""
