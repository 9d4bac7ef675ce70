"""The error messages and exit codes of `ctl`, which match etcdctl's.

    $ learnetcd ctl get /nothing
    Error:  100: Key not found (/nothing) [7]         stderr
    $ echo $?
    4

    1  incorrect usage, or a failure of `member`, `user`, `role` or `auth`
    2  no endpoint responded to the request for the member list
    3  unknown verb
    4  the cluster rejected the request or did not respond
    5  `cluster-health` found an unhealthy member

Source: etcd 3.4 etcdctl/ctlv2/command/error.go; client/cluster_error.go, keys.go.
"""

from collections.abc import Sequence

from learnetcd.etcd.etcdctl.host import host
from learnetcd.util.text import escape_terminal_codes

BAD_USAGE = 1
NO_CONNECTION = 2
NO_SUCH_VERB = 3
REJECTED = 4
UNHEALTHY = 5


def print_error(text: str) -> None:
    """Print to stderr. The text may come from another program.

    Differs: `ctl` escapes terminal control characters in error messages; etcdctl prints them raw.
    Keys and values on stdout are left unchanged, for the benefit of scripts.
    """
    host().write_error(escape_terminal_codes(text))


class CommandEnded(Exception):
    """Raised to end a command with an exit code and a message on stderr."""

    def __init__(self, exit_code: int, text: str = "") -> None:
        super().__init__(text)
        self.exit_code = exit_code
        self.text = text


class RequestError(Exception):
    """A failed request. The verb determines the exit code."""

    is_connection_error = False
    """Whether there was no connection to any endpoint."""
    may_have_been_received = False
    """Whether the member may have received the request, and so may still execute it."""
    body = b""
    """The body of the member's response, if there was one."""
    detail = ""
    """More lines for the error, one for each endpoint."""


class ConnectionFailedError(RequestError):
    """The connection could not be established, or broke before the response arrived."""

    is_connection_error = True


class DeadlineExceededError(RequestError):
    """`--total-timeout` has expired."""

    is_connection_error = True

    def __init__(self) -> None:
        super().__init__("context deadline exceeded")


class AllEndpointsFailedError(RequestError):
    """Every endpoint failed, each with its own error."""

    def __init__(self, errors: Sequence[RequestError]) -> None:
        lines = [f"error #{number}: {error}\n" for number, error in enumerate(errors)]
        summary = "client: etcd cluster is unavailable or misconfigured"
        super().__init__("; ".join([summary, *lines]))
        self.detail = "".join(lines)
        self.errors = errors
        self.is_connection_error = all(error.is_connection_error for error in errors)


class NotEtcdServerError(RequestError):
    """The server that responded is not an etcd server."""

    def __init__(self) -> None:
        super().__init__(
            "client: response is invalid json. "
            "The endpoint is probably not valid etcd cluster endpoint"
        )


class V2ApiUnavailableError(RequestError):
    """The server is an etcd, but does not serve the v2 API.

    Differs: `ctl` says so if an etcd has no v2 API; etcdctl reports an invalid endpoint.
    """

    def __init__(self, endpoint: str) -> None:
        super().__init__(
            f"the etcd at {endpoint} does not serve the v2 API, which is off by default since "
            "etcd 3.4 and was removed in 3.6. Use `learnetcd etcdctl` for the v3 API."
        )


def error(failure: RequestError | str, exit_code: int = REJECTED) -> CommandEnded:
    """Return an error as the key commands format it: `Error:`, two spaces and the message."""
    text = f"Error:  {failure}\n"
    if isinstance(failure, RequestError) and failure.detail:
        text += f"{failure.detail}\n"
    return CommandEnded(exit_code, text)


def usage_error(text: str) -> CommandEnded:
    """Return the error for a missing argument."""
    return error(text, BAD_USAGE)


def plain_error(error: RequestError | str, exit_code: int = BAD_USAGE) -> CommandEnded:
    """Return an error without a prefix, as `member` and some other commands format it."""
    return CommandEnded(exit_code, f"{error}\n")
