"""The results that a v3 request can return, and the errors that it can raise.

    found = await etcd.get("/config/", prefix=True)
    found.revision               41: a watch after it misses nothing
    [pair.value for pair in found]

    found = await etcd.get("/config/color")
    found.value                  "green"; None if there is no such key

This client raises the same errors as the v2 client (`learnetcd.client.results`), plus
`LeaseNotFoundError` and `NoSpaceError`.

etcd stores keys and values as bytes, which this client decodes as UTF-8. Invalid bytes become lone
surrogates, as they do in Python file names, and `to_bytes` restores them.
"""

from collections.abc import Iterator
from typing import Self

from learnetcd.client.results import (
    ClientError,
    HistoryCompactedError,
    PermissionDeniedError,
    RequestRejectedError,
)
from learnetcd.errors import NoSpaceError
from learnetcd.etcd.wire.rpcpb.errors import (
    AUTH_FAILED,
    COMPACTED,
    LEASE_NOT_FOUND,
    NO_SPACE,
    PERMISSION_DENIED,
    USER_EMPTY,
    Status,
)
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import bytes_to_text, text_to_bytes


def to_bytes(text: object) -> bytes:
    """Encode a key or value as the bytes that etcd stores."""
    if isinstance(text, str):
        return text_to_bytes(text)
    if isinstance(text, bytes):
        return text
    raise TypeError(f"a key or value must be str or bytes, not {text!r}")


# --- results ------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Pair:
    """A key-value pair as of a particular revision."""

    key: str
    value: str = ""
    create_revision: int = 0
    """The revision at which the key was most recently created."""
    mod_revision: int = 0
    """The revision at which the key was last modified."""
    version: int = 0
    """The number of puts since the key was created."""
    lease: int = 0
    """The ID of the lease that the key is attached to, or 0 if there is none."""

    @classmethod
    def of(cls, message: KeyValue) -> Self:
        """Convert a protocol message to a `Pair`."""
        return cls(
            bytes_to_text(message.key),
            bytes_to_text(message.value),
            message.create_revision,
            message.mod_revision,
            message.version,
            message.lease,
        )


@fast_dataclass(frozen=True, slots=True)
class KeyValueResult:
    """An iterable of the pairs that a get found, or that a put or delete replaced."""

    revision: int
    """The revision of the store after the request."""
    pairs: tuple[Pair, ...] = ()
    count: int = 0
    """The number of keys that a get matched, ignoring its limit, or that a delete removed."""

    @property
    def pair(self) -> Pair | None:
        """The first pair, or None if there are no pairs."""
        return self.pairs[0] if self.pairs else None

    @property
    def value(self) -> str | None:
        """The value of the first pair, or None if there are no pairs."""
        return self.pairs[0].value if self.pairs else None

    def __iter__(self) -> Iterator[Pair]:
        """Iterate over the pairs."""
        return iter(self.pairs)

    def __len__(self) -> int:
        """Count the pairs."""
        return len(self.pairs)

    def __bool__(self) -> bool:
        """Whether the request returned a pair, or deleted a key."""
        return bool(self.pairs or self.count)


@fast_dataclass(frozen=True, slots=True)
class TxnResult:
    """The result of a transaction."""

    succeeded: bool
    """Whether all of the transaction's conditions held."""
    revision: int
    """The revision of the store after the transaction."""
    results: tuple[KeyValueResult, ...]
    """The results of the operations in `then` or `otherwise`, in order."""

    def __bool__(self) -> bool:
        """Whether all of the transaction's conditions held."""
        return self.succeeded


@fast_dataclass(frozen=True, slots=True)
class Change:
    """A watch event for a single key."""

    pair: Pair
    """The pair after the change. For a deletion, only the key and revision are set."""
    previous: Pair | None
    """The pair before the change, if the watch requested it."""
    is_removal: bool


# --- errors -------------------------------------------------------------------------------------


class V3RejectedError(RequestRejectedError):
    """The cluster rejected a v3 request."""

    def __init__(self, message: str, status: Status) -> None:
        """Store a message for the user, along with etcd's original `code` and `cause`."""
        # Skip the parent class, which would format the message as a v2 error.
        ClientError.__init__(self, message)
        self.code = status.code
        self.cause = status.message
        self.etcd_index = 0


class LeaseNotFoundError(V3RejectedError):
    """The lease has expired or been revoked, or `Lease.keep_alive` has to assume so."""


class RevisionCompactedError(V3RejectedError, HistoryCompactedError):
    """The requested revision has been compacted."""


class V3PermissionDeniedError(V3RejectedError, PermissionDeniedError):
    """The user does not have permission for this operation."""


class V3NoSpaceError(V3RejectedError, NoSpaceError):
    """The database is full. The write may have been applied nevertheless."""


V3_ERROR_CLASSES: dict[str, tuple[type[V3RejectedError], str]] = {
    LEASE_NOT_FOUND.message: (LeaseNotFoundError, "the lease does not exist; it may have expired"),
    COMPACTED.message: (
        RevisionCompactedError,
        "this revision has been compacted; read a later one",
    ),
    NO_SPACE.message: (V3NoSpaceError, "database space exceeded; the write may have been applied"),
    PERMISSION_DENIED.message: (V3PermissionDeniedError, "the user does not have permission"),
    USER_EMPTY.message: (V3PermissionDeniedError, "the cluster requires a user name and password"),
    AUTH_FAILED.message: (V3PermissionDeniedError, "the user name or password is incorrect"),
}
"""The errors that have their own class or explanation, indexed by etcd's error message."""


def error_for_status(status: Status) -> RequestRejectedError:
    """Return the exception for an error that retrying can't fix."""
    if status.message in V3_ERROR_CLASSES:
        error_class, message = V3_ERROR_CLASSES[status.message]
        return error_class(message, status)
    reason = status.message.removeprefix("etcdserver: ").removeprefix("mvcc: ")
    return V3RejectedError(f"the cluster rejected the request: {reason}", status)
