"""Calling a verb's function: for real, or only to see whether it accepts its arguments."""

from collections.abc import Callable, Mapping, Sequence
from io import BytesIO
from typing import NoReturn, cast

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.host import CURRENT_HOST, host
from learnetcd.etcd.etcdctl.host.interface import Host
from learnetcd.etcd.etcdctl.settings import settings
from learnetcd.etcd.etcdctl.v3.line import execute_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import FILE_VERBS, Invocation
from learnetcd.util.text import text_to_bytes


def call_verb(invocation: Invocation) -> None:
    """Run a command on the current host, or raise `CommandEnded`."""
    verb, flags, arguments = invocation.verb, invocation.flags, invocation.arguments
    if invocation.api == 3:
        execute_verb(verb, flags, arguments, ETCDCTL)
        return
    # There is no sync, as with --no-sync, so that the selected member gets the request.
    options = settings(flags, {})
    handler = host().simulated_verb(verb.name) or verb.load_handler()
    handler(Call(options, flags, arguments, host().connect_v2(options), flags))


def first_request(invocation: Invocation, stdin: str = "") -> Request | None:
    """Return what a command would send first, or raise `UserError` if its arguments are wrong."""
    if invocation.verb.name in FILE_VERBS:
        return None
    try:
        with CURRENT_HOST.set(cast(Host, _Unplugged(stdin))):
            call_verb(invocation)
    except _Sending as sending:
        return sending.request
    except CommandEnded as error:
        raise UserError(error.text.strip().partition("\n")[0]) from None
    return None


class _Sending(BaseException):
    def __init__(self, request: Request) -> None:
        self.request = request


class _UnpluggedClient(EndpointClient):
    def send_request(self, request: Request) -> NoReturn:
        raise _Sending(request)

    stream_body = send_request


class _Unplugged:
    """As much of a host as a command needs up to its first request."""

    environment: Mapping[str, str] = {}
    connect = connect_v2 = staticmethod(_UnpluggedClient)

    def __init__(self, stdin: str) -> None:
        self.read_line = BytesIO(text_to_bytes(stdin)).readline

    def read_all(self) -> NoReturn:
        raise UserError("Expected a key and a value, as in: put x 1, or: set /x 1")

    def now(self) -> float:
        return 0

    def write_error(self, text: str) -> None:
        """The command itself will print any warning."""

    def simulated_verb(self, name: str) -> None:
        """No verb that has a stand-in is tried."""

    def run_all[Result](self, tasks: Sequence[Callable[[], Result]]) -> list[Result]:
        return [task() for task in tasks]
