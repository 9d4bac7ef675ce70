"""The results that a request can return, and the errors that it can raise.

    Change                    success: Change("set", Node("/x", "1", modified_index=7), ...)
    RequestRejectedError      rejected with an error code (101: compare failed); nothing changed
    ClusterUnreachableError   no member received the request; nothing changed
    OutcomeUnknownError       the write may have been applied, or may still be applied later

The last case is easy to get wrong, because a write that timed out has not necessarily failed.
Retrying it may apply it twice, and a program that abandons it may later find that it took effect.

Source: etcd 3.4 store/event.go, store/node_extern.go (the JSON), error/error.go (the codes).
"""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from learnetcd import errors
from learnetcd.etcd.store_v2.errors import (
    COMPARE_FAILED,
    EVENT_INDEX_CLEARED,
    KEY_EXISTS,
    KEY_NOT_FOUND,
    UNAUTHORIZED,
)
from learnetcd.util.fast_dataclass import fast_dataclass

ClientError = errors.RequestError
"""The base class of the client's errors, which is the same as `learnetcd.RequestError`."""


class ClusterUnreachableError(ClientError):
    """No member could be reached, so nothing changed."""


class NotEtcdError(ClusterUnreachableError):
    """The server is not an etcd member that serves the v2 API. Nothing changed."""


class RequestRejectedError(errors.RequestRejectedError):
    """The cluster rejected the request with one of etcd's error codes."""

    def __init__(self, code: int, message: str, cause: str, etcd_index: int) -> None:
        """Initialize the exception from the fields of etcd's error response."""
        super().__init__(f"{code}: {message} ({cause}) [{etcd_index}]")
        self.code = code
        self.cause = cause
        self.etcd_index = etcd_index


class KeyNotFoundError(RequestRejectedError):
    """The key does not exist (error 100)."""


class KeyExistsError(RequestRejectedError):
    """The key cannot be created because it already exists (error 105)."""


class CompareFailedError(RequestRejectedError):
    """The key's index or value does not match the request's condition (error 101)."""


class HistoryCompactedError(RequestRejectedError):
    """The requested events are no longer in the member's event history (error 401)."""


class PermissionDeniedError(RequestRejectedError):
    """The user does not have permission for this operation (error 110)."""


ERROR_CLASSES = {
    KEY_NOT_FOUND: KeyNotFoundError,
    KEY_EXISTS: KeyExistsError,
    COMPARE_FAILED: CompareFailedError,
    EVENT_INDEX_CLEARED: HistoryCompactedError,
    UNAUTHORIZED: PermissionDeniedError,
}
"""The etcd error codes that have their own exception class."""


@fast_dataclass(frozen=True, slots=True)
class Node:
    """A file or directory in the key space."""

    key: str
    value: str | None = None
    """The file's value, or None for a directory."""
    created_index: int = 0
    modified_index: int = 0
    ttl_s: int | None = None
    """The remaining time to live (TTL) in seconds, or None if the node never expires."""
    nodes: tuple[Node, ...] = ()
    """The directory's children, if the response includes them."""

    @property
    def name(self) -> str:
        """The last component of the key's path."""
        return self.key.rpartition("/")[2]

    def files(self) -> Iterator[Node]:
        """Iterate recursively over all files at or below this node."""
        if self.value is not None:
            yield self
        for node in self.nodes:
            yield from node.files()


@fast_dataclass(frozen=True, slots=True)
class Change:
    """The result of a read or write, or an event from a watch."""

    action: str
    """get, set, create, update, delete, compareAndSwap, compareAndDelete, expire."""
    node: Node
    previous: Node | None
    """The node before the change."""
    etcd_index: int
    """The member's etcd index at the time of the response."""

    @property
    def is_removal(self) -> bool:
        """Whether the change removed the key."""
        return self.action in {"delete", "compareAndDelete", "expire"}


def parse_change(body: bytes, etcd_index: int) -> Change:
    """Parse a JSON response body. Raise `RequestRejectedError` if it describes an error."""
    fields = json.loads(body)
    if "errorCode" in fields:
        raise parse_error(fields)
    previous = parse_node(fields["prevNode"]) if "prevNode" in fields else None
    return Change(fields["action"], parse_node(fields["node"]), previous, etcd_index)


def parse_error(fields: Mapping[str, Any]) -> RequestRejectedError:
    """Convert an error response to the matching exception."""
    code = fields["errorCode"]
    error_class = ERROR_CLASSES.get(code, RequestRejectedError)
    return error_class(
        code, fields.get("message", ""), fields.get("cause", ""), fields.get("index", 0)
    )


def parse_node(fields: Mapping[str, Any]) -> Node:
    """Parse a node and its children."""
    value = None if fields.get("dir") else fields.get("value")
    return Node(
        fields.get("key", "/"),
        value,
        fields.get("createdIndex", 0),
        fields.get("modifiedIndex", 0),
        fields.get("ttl"),
        tuple(parse_node(node) for node in fields.get("nodes", ())),
    )
