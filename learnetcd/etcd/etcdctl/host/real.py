"""The real machine, as the host of a command."""

import os
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING

from learnetcd.util.platforms import uptime_s
from learnetcd.util.text import text_to_bytes

if TYPE_CHECKING:
    from learnetcd.etcd.etcdctl.call import Call
    from learnetcd.etcd.etcdctl.client import EndpointClient
    from learnetcd.etcd.etcdctl.settings import Settings
    from learnetcd.etcd.etcdctl.v3.session import Session
    from learnetcd.etcd.wire.proto3 import Message


class RealHost:
    """This machine. The imports are lazy, because most commands need few of them."""

    @property
    def environment(self) -> Mapping[str, str]:
        """The environment variables."""
        return os.environ

    def now(self) -> float:
        """Read a clock that keeps running while this machine is suspended, like the cluster's."""
        return uptime_s()

    def sleep(self, seconds: float) -> None:
        """Let time pass."""
        time.sleep(seconds)

    def read_line(self) -> bytes:
        """Read a line of stdin, with its newline."""
        return sys.stdin.buffer.readline()

    def read_all(self) -> bytes:
        """Read stdin to its end."""
        return sys.stdin.buffer.read()

    def write(self, text: str) -> None:
        """Write to stdout at once, because another program may be reading a watch."""
        sys.stdout.write(text)
        sys.stdout.flush()

    def write_line(self, text: str) -> None:
        """Write a line to stdout at once."""
        print(text, flush=True)

    def write_bytes(self, data: bytes) -> None:
        """Write binary data to stdout."""
        sys.stdout.flush()
        sys.stdout.buffer.write(data)
        sys.stdout.flush()

    def write_error(self, text: str) -> None:
        """Write to stderr."""
        sys.stdout.flush()
        sys.stderr.write(text)

    def simulated_file(self, path: str) -> bytes | None:
        """Return None, because the files are real."""
        return None

    def simulated_verb(self, name: str) -> Callable[[Call], None] | None:
        """Return None, because every verb can run here."""
        return None

    def connect(self, settings: Settings) -> EndpointClient:
        """Return a client for the v3 API of the endpoints in `settings`."""
        from learnetcd.etcd.etcdctl.v3.balancer import BalancingClient

        return BalancingClient(settings)

    def connect_v2(self, settings: Settings) -> EndpointClient:
        """Return a client for the v2 API of the endpoints in `settings`."""
        from learnetcd.etcd.etcdctl.client import EndpointClient

        return EndpointClient(settings)

    def run_all[Result](self, tasks: Sequence[Callable[[], Result]]) -> list[Result]:
        """Run tasks concurrently, so that their timeouts do not add up."""
        from concurrent.futures import ThreadPoolExecutor

        with ThreadPoolExecutor(len(tasks) or 1) as threads:
            return list(threads.map(lambda task: task(), tasks))

    def call_grpc[MessageT: Message](
        self, client: EndpointClient, name: str, request: Message, response: type[MessageT]
    ) -> MessageT:
        """Call a method that the gateway does not expose."""
        from learnetcd.etcd.etcdctl.v3 import grpc

        return grpc.send_request(client, name, request, response)

    def keep_alive(self, lease_session: Session, call: Call) -> AbstractContextManager[Session]:
        """Renew a session in the background until the block ends."""
        return lease_session.renew_in_thread(call)

    def start_command(self, command: Sequence[str], variables: Mapping[str, str]) -> None:
        """Start a command, without waiting for it."""
        import subprocess
        from threading import Thread

        words = [text_to_bytes(word) for word in command]
        process = subprocess.Popen(words, env={**os.environ, **variables})
        Thread(target=process.wait, daemon=True).start()  # collects the exit code

    def run_command(
        self, command: Sequence[str], variables: Mapping[str, str], lease_session: Session | None
    ) -> int | None:
        """Run a command and return its exit code, or None if it was stopped with its session."""
        from learnetcd.etcd.etcdctl.v3 import supervision

        return supervision.run_command(command, variables, lease_session)
