"""The errors of the Kubernetes API, each with its HTTP status code.

Source: k8s.io/apimachinery pkg/api/errors.
"""

from learnetcd.etcd.member.proposals import TIMED_OUT
from learnetcd.etcd.wire.rpcpb.errors import RpcError


class ApiError(Exception):
    """A request failed."""

    code = 500

    def __str__(self) -> str:
        """`409 Conflict: ...`."""
        return f"{self.code} {type(self).__name__}: {self.args[0]}"


class NotFound(ApiError):
    """The object does not exist."""

    code = 404


class AlreadyExists(ApiError):
    """A create failed, because the name is taken."""

    code = 409


class Conflict(ApiError):
    """An update failed, because the object has changed since the given resourceVersion."""

    code = 409


class Gone(ApiError):
    """A watch failed, because the changes after the given resourceVersion were compacted."""

    code = 410


class InternalError(ApiError):
    """etcd rejected the request, for example because its database is full."""


class Timeout(ApiError):
    """etcd did not respond. A write may or may not have taken effect."""

    code = 504


def from_etcd_error(error: Exception) -> ApiError:
    """The error of an API call whose request etcd has rejected, or has not responded to in time."""
    if isinstance(error, RpcError) and not error.status.message.startswith(TIMED_OUT):
        return InternalError(str(error))
    return Timeout(TIMED_OUT)
