"""Requests and responses: what clients send to a member, and what they get back.

A request is a plain value, and only the driver knows where it came from (HTTP, a key press in the
TUI, or a scenario). Writes are replicated through the log as bytes (`command`), so every member
applies exactly the same request.

    GET  local      served immediately from this member's store; may be stale
    GET  quorum     goes through the log, like a write
    GET  index      uses ReadIndex: no log entry, one round of heartbeats

A write can be conditional on whether the key exists, on its current value, or on the index at which
it was last modified. The conditions are replicated with the write, and every member checks them
when applying it.

A watch gets two responses: `WAITING` immediately, and then the event when it occurs
(`NotifyWatcher`).
"""

from dataclasses import field, replace
from enum import Enum

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_response
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.namespace import AUTH, to_store_key
from learnetcd.etcd.raft.configuration import ConfigChange, describe
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.path import clean
from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.value_limits import require_valid_text


class Method(Enum):
    """The verbs of the v2 API."""

    GET = "GET"
    PUT = "PUT"
    POST = "POST"
    """Create an in-order key: a key in a directory, named after its index."""
    DELETE = "DELETE"


class ReadKind(Enum):
    """How a GET is served."""

    LOCAL = "local"
    QUORUM = "quorum"
    INDEX = "index"


@fast_dataclass(frozen=True, slots=True)
class KeyRequest:
    """A request for one key. Most requests need only the fields up to `read`."""

    method: Method
    path: str
    value: str = ""
    read: ReadKind = ReadKind.LOCAL

    is_dir: bool = False
    """Operate on a directory: create one, or delete an empty one."""
    recursive: bool = False
    """List or delete everything under the directory too."""
    prev_exist: bool | None = None
    """Whether the key must exist (True) or must not exist (False); None for no condition."""
    prev_value: str = ""
    """The value that the key must have; "" for no condition."""
    prev_index: int = 0
    """The index at which the key must have last been modified; 0 for no condition."""
    ttl: int | None = None
    """The TTL in seconds, counted from when the member receives the request. None means that the
    key never expires, and 0 that it is due immediately.
    """
    refresh: bool = False
    """Only reset the deadline, without changing the value or notifying watchers."""

    def __post_init__(self) -> None:
        """Validate the request, raising `UserError` if it is invalid."""
        require_path(self.path)
        require_valid_text(self.path, self.value, self.prev_value)
        if not 0 <= self.prev_index < 1 << 64:
            raise UserError(f"Expected an unsigned 64-bit index, found {self.prev_index}.")

    @property
    def key(self) -> str:
        """The normalized client key, such as `/x`."""
        return clean(self.path)

    @property
    def options(self) -> dict[str, bool | str | int]:
        """The options that differ from their defaults, for recordings and descriptions."""
        values = {name: getattr(self, name) for name in OPTIONS}
        return {name: value for name, value in values.items() if value != OPTIONS[name]}

    @property
    def is_local_read(self) -> bool:
        """Whether this is a local read, which needs no other member but may be stale."""
        return self.method is Method.GET and self.read is ReadKind.LOCAL

    def __str__(self) -> str:
        """Describe the request: `put /x=1`, `get /x (quorum)`, `put /x=2 (prev_value 1)`."""
        options = ", ".join(f"{name} {value}" for name, value in self.options.items())
        return f"{self._without_options()} ({options})" if options else self._without_options()

    def _without_options(self) -> str:
        match self.method:
            case Method.PUT | Method.POST:
                return f"{self.method.value.lower()} {self.key}={self.value}"
            case Method.DELETE:
                return f"delete {self.key}"
            case Method.GET:
                return f"get {self.key} ({self.read.value})"


OPTIONS: dict[str, bool | str | int | None] = {
    "is_dir": False,
    "recursive": False,
    "prev_exist": None,
    "prev_value": "",
    "prev_index": 0,
    "ttl": None,
    "refresh": False,
}
"""The optional fields of a request, with their defaults."""


@fast_dataclass(frozen=True, slots=True)
class WatchRequest:
    """A request to be notified of changes to a key."""

    path: str
    recursive: bool = False
    """Also report changes to keys under it."""
    stream: bool = False
    """Report every event, not just the first."""
    since_index: int = 0
    """Report events starting at this etcd index; 0 for future events only."""

    def __post_init__(self) -> None:
        """Raise `UserError` if the path is empty."""
        require_path(self.path)

    @property
    def key(self) -> str:
        """The normalized client key, such as `/x`."""
        return clean(self.path)

    def __str__(self) -> str:
        """Describe the request: `watch /x`, `watch /x (recursive, stream, since 7)`."""
        values = {"recursive": self.recursive, "stream": self.stream}
        options = [name for name, is_set in values.items() if is_set]
        if self.since_index:
            options.append(f"since {self.since_index}")
        return f"watch {self.key} ({', '.join(options)})" if options else f"watch {self.key}"


@fast_dataclass(frozen=True, slots=True)
class ClusterRequest:
    """A write to the cluster's internal keys, under `/0`.

    These are `/0/members/<hex id>/attributes`, where a member publishes its name and client URLs,
    and `/0/version`.
    """

    path: str
    value: str

    def __post_init__(self) -> None:
        """Raise `UserError` if the path is not under `/0` or the text is invalid."""
        if not self.path.startswith("/0/"):
            raise UserError(f"Expected a cluster key under /0, found {self.path!r}.")
        require_valid_text(self.path, self.value)

    def __str__(self) -> str:
        """Describe the request: `put /0/version=3.4.0`."""
        return f"put {self.path}={self.value}"


@fast_dataclass(frozen=True, slots=True)
class AuthRequest:
    """A request for user or role data, which is stored under `/2`.

    Because the data includes password hashes, the response reports only whether the request
    succeeded, and the HTTP API reads the data directly from the store. This keeps the hashes out of
    traces.
    """

    asked: KeyRequest = field(repr=False)
    """The operation, with a path relative to `/2`, such as `/users/alice`."""

    def __str__(self) -> str:
        """Describe the request, omitting its value."""
        return f"{self.asked.method.value.lower()} {to_store_key(self.asked.path, AUTH)}"


@fast_dataclass(frozen=True, slots=True)
class MembershipRequest:
    """A request to add, remove, update or promote a member."""

    change: ConfigChange

    def __str__(self) -> str:
        """Describe the request: `add voter S4`."""
        return describe(self.change)


Request = KeyRequest | WatchRequest | ClusterRequest | AuthRequest | MembershipRequest | V3Request


def require_path(path: str) -> None:
    """Reject an empty path."""
    if not path:
        raise UserError("The key is missing. Use a path such as /x, or / for the root.")


class Handling(Enum):
    """What a member did with a new request. Only the last leaves Raft with new work."""

    ANSWERED = "served or rejected from the member's own state"
    HELD = "kept in `Member.held` until it can be proposed"
    RAFT_CALLED = "proposed, or waiting for a read index"


class Outcome(Enum):
    """What a client can know about the fate of its request."""

    DONE = "done"
    """The request succeeded, and the result is included."""
    REFUSED = "refused"
    """The request was rejected and had no effect."""
    UNKNOWN = "unknown"
    """The request may have taken effect, may do so later, or may never do so."""
    WAITING = "waiting"
    """The watch is registered. Events will be delivered by `NotifyWatcher`."""

    @property
    def text(self) -> str:
        """The word for display. The values are identifiers, which programs compare."""
        return "rejected" if self is Outcome.REFUSED else str(self.value)


@fast_dataclass(frozen=True, slots=True)
class MemberResponse:
    """A member's response to a client."""

    outcome: Outcome
    event: Event | None = None
    """The store's event, for a successful key request."""
    error: EtcdError | None = None
    raft_index: int = 0
    """The responding member's applied index: the X-Raft-Index header."""
    raft_term: int = 0
    etcd_index: int = 0
    """The store's index after the request: header X-Etcd-Index."""

    def __str__(self) -> str:
        if self.error is not None:
            return f"{self.outcome.text}, {self.error}"
        if self.event is None:
            return f"{self.outcome.text}"
        node = self.event.node
        if self.event.is_removal:
            state = "was removed"
        else:
            state = "is a directory" if node.is_dir else f"is {node.value!r}"
        return f"{self.outcome.text}, {node.key} {state} at etcd index {self.etcd_index}"


@fast_dataclass(frozen=True, slots=True)
class V3MemberResponse(MemberResponse):
    """The response to a v3 request whose outcome is known."""

    response: Message | None = None
    """The response message, including its header."""
    refused: RpcError | None = None
    """Why the request was rejected. Its status holds the code and message for the client."""

    def __str__(self) -> str:
        if self.refused is None:
            return f"{self.outcome.text}, {describe_response(self.response)}"
        if isinstance(self.refused, RuleViolationError):
            return f"{self.outcome.text}, {self.refused} ({self.refused.because()})"
        return f"{self.outcome.text}, {self.refused}"


def with_request_id(change: ConfigChange, request_id: int) -> ConfigChange:
    """Prefix a change's context with the request ID, so that its client can be found later."""
    return replace(change, context=b"%d %b" % (request_id, change.context))


def context_of(change: ConfigChange) -> bytes:
    """The context of a change, without the request id that `with_request_id` may have written."""
    stamp, _, context = change.context.partition(b" ")
    return context if stamp.isdigit() else change.context


def request_id_of(change: ConfigChange) -> int:
    """Return the request ID that `with_request_id` wrote, or 0 if no client made the change."""
    stamp, _, _ = change.context.partition(b" ")
    return int(stamp) if stamp.isdigit() else 0
