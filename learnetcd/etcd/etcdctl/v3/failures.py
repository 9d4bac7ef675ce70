"""Failures: the error texts and exit codes of the v3 verbs, which are etcdctl's.

    $ learnetcd etcdctl put /k v --lease=7
    Error: etcdserver: requested lease not found          stderr
    $ echo $?
    1

Source: etcd 3.4 etcdctl/ctlv3/command/error.go.
"""

from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError

REJECTED = 1
"""The cluster rejected the request or did not respond, or a flag was invalid."""
NO_CONNECTION = 2
BAD_INPUT = 3
"""The input on stdin cannot be parsed."""
BAD_FEATURE = 4
"""A flag has an unsupported value."""
INTERRUPTED = 5
BAD_ARGUMENTS = 128

CONNECTION_CLOSED_HINT = (
    "The member closed the connection. If it uses TLS, prefix its address with https:// and set "
    "--cacert; otherwise, use http://.\n"
)
"""A hint printed after `EOF`, which usually means that only one side uses TLS."""


def error(failure: RequestError | str, exit_code: int = REJECTED) -> CommandEnded:
    """Return the exception that ends a failed command."""
    detail = ""
    if isinstance(failure, RequestError):
        detail = CONNECTION_CLOSED_HINT if str(failure) == "EOF" else failure.detail
    return CommandEnded(exit_code, f"Error: {failure}\n{detail}")


def bad_arguments_error(text: str) -> CommandEnded:
    """Return the exception that ends a command with invalid arguments."""
    return error(text, BAD_ARGUMENTS)
