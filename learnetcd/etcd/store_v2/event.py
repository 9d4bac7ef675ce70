"""Events: the effect of one request on the store.

    PUT value=b over a     Event("set",    node=<b, modified 5>,     prev_node=<a, modified 4>)
    DELETE                 Event("delete", node=<gone, modified 6>,  prev_node=<b, modified 5>)
    GET                    Event("get",    node=<b, modified 5>,     prev_node=None)
    a deadline passes      Event("expire", node=<gone, modified 7>,  prev_node=<b, modified 5>)

etcd's v2 API uses events both as responses to requests and as notifications to watchers. (They are
unrelated to *trace events*, which describe what happens during a run.)

A *refresh* changes only a key's deadline. A client that renews a lease every second should not wake
up all of the key's watchers, so refresh events are flagged and never delivered to watchers.

Source: etcd 2.3 store/event.go.
"""

from typing import Literal, get_args

from learnetcd.etcd.store_v2.node import Node
from learnetcd.util.fast_dataclass import fast_dataclass

Action = Literal[
    "get", "set", "create", "update", "compareAndSwap", "delete", "compareAndDelete", "expire"
]
"""The operation, as named in etcd's responses."""

ACTIONS: tuple[Action, ...] = get_args(Action)


@fast_dataclass(frozen=True, slots=True)
class Event:
    """An operation and the node that it affected."""

    action: Action

    node: Node
    """The node after the operation. It has no value if it was removed."""

    prev_node: Node | None = None
    """The node that a write replaced or removed, or None if there was none."""

    is_refresh: bool = False
    """Whether this is a TTL refresh, of which watchers are not notified."""

    @property
    def created(self) -> bool:
        """Whether the operation created a new key, which makes the HTTP status 201, not 200."""
        # etcd 2.3 store/event.go, IsCreated
        return self.action == "create" or (self.action == "set" and self.prev_node is None)

    @property
    def is_removal(self) -> bool:
        """Whether the node was removed."""
        return self.action in {"delete", "compareAndDelete", "expire"}

    @property
    def removed_directory(self) -> bool:
        """Whether a directory was removed, along with its contents."""
        return self.is_removal and self.node.is_dir
