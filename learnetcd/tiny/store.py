"""The key-value store: the state machine that Raft replicates.

    >>> store = Store()
    >>> store.apply(Request("PUT", "/color", "red")).node
    Node(key='/color', value='red', created_index=1, modified_index=1)
    >>> store.apply(Request("PUT", "/color", "blue", previous_value="red")).action
    'compareAndSwap'

The store must be deterministic. It reads no clock and draws no random number, so members that
apply the same requests in the same order hold the same keys and return the same errors.
"""

import json
from collections import deque
from dataclasses import astuple, dataclass

HISTORY_SIZE = 1000  # how many changes a watch can look back


@dataclass(frozen=True)
class Request:
    """A GET, PUT or DELETE. A write can have conditions on the previous version of its key."""

    method: str
    key: str
    value: str = ""
    previous_exists: bool | None = None
    previous_value: str | None = None
    previous_index: int | None = None


@dataclass(frozen=True)
class Node:
    """One version of a key."""

    key: str
    value: str | None  # None once the key is deleted
    created_index: int
    modified_index: int


@dataclass(frozen=True)
class Event:
    """The result of a request. The client receives it, and so does each watcher of the key."""

    action: str
    index: int  # the store's index after the request
    node: Node
    previous: Node | None = None


@dataclass
class EtcdError(Exception):
    """A failed request, with etcd's error code and message."""

    code: int
    message: str
    cause: str
    index: int = 0


class Store:
    """The keys, and their most recent changes."""

    def __init__(self) -> None:
        self.index = 0  # counts the changes, unlike Raft's index, which counts log entries
        self.nodes: dict[str, Node] = {}
        self.history: deque[Event] = deque(maxlen=HISTORY_SIZE)

    def apply(self, request: Request) -> Event:
        """Execute a request, or raise `EtcdError` and change nothing."""
        if request.method == "GET":
            return self.get(request.key)
        event = self.put(request) if request.method == "PUT" else self.delete(request)
        self.index = event.index
        self.history.append(event)
        return event

    def get(self, key: str) -> Event:
        """Read a key."""
        if key not in self.nodes:
            raise EtcdError(100, "Key not found", key, self.index)
        return Event("get", self.index, self.nodes[key])

    def put(self, request: Request) -> Event:
        """Write a key. The request's conditions determine what etcd calls the action."""
        key, index = request.key, self.index + 1
        previous = self.nodes.get(key)
        if request.previous_exists is False:
            if previous:
                raise EtcdError(105, "Key already exists", key, self.index)
            action, created_index = "create", index
        elif request.previous_value or request.previous_index:
            action, created_index = "compareAndSwap", self.compare(request).created_index
        elif request.previous_exists:
            action, created_index = "update", self.get(key).node.created_index
        else:
            action, created_index = "set", index
        self.nodes[key] = Node(key, request.value, created_index, index)
        return Event(action, index, self.nodes[key], previous)

    def delete(self, request: Request) -> Event:
        """Remove a key."""
        key, index = request.key, self.index + 1
        previous = self.compare(request)
        del self.nodes[key]
        compared = request.previous_value or request.previous_index
        action = "compareAndDelete" if compared else "delete"
        return Event(action, index, Node(key, None, previous.created_index, index), previous)

    def compare(self, request: Request) -> Node:
        """Return the key's current version, provided it meets the request's conditions."""
        node = self.get(request.key).node
        mismatches = []
        if request.previous_value and request.previous_value != node.value:
            mismatches.append(f"[{request.previous_value} != {node.value}]")
        if request.previous_index and request.previous_index != node.modified_index:
            mismatches.append(f"[{request.previous_index} != {node.modified_index}]")
        if mismatches:
            raise EtcdError(101, "Compare failed", " ".join(mismatches), self.index)
        return node

    def first_change(self, key: str, since: int) -> Event | None:
        """Find the first change to a key at index `since` or later, if there has been one."""
        oldest = self.index - len(self.history) + 1
        if since < oldest:
            message = "The event in requested index is outdated and cleared"
            cause = f"the requested history has been cleared [{oldest}/{since}]"
            raise EtcdError(401, message, cause, self.index)
        for event in self.history:
            if event.index >= since and event.node.key == key:
                return event
        return None

    def snapshot(self) -> str:
        """Serialize the keys."""
        return json.dumps([self.index, [astuple(node) for node in self.nodes.values()]])

    def restore(self, data: str) -> None:
        """Replace the keys with those of a snapshot."""
        self.index, rows = json.loads(data)
        self.nodes = {row[0]: Node(*row) for row in rows}
        self.history.clear()
