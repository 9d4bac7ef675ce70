"""Nodes: the files and directories of the key space, as clients see them.

    Node(key="/greeting", value="hello", created_index=4, modified_index=4)      a file
    Node(key="/queue", value=None, created_index=5, modified_index=5, is_dir=True)

The indexes are *etcd indexes*. The store numbers its successful writes, and each write records its
number in the node. This lets a client detect whether a key changed between two reads, and lets a
compare-and-swap require that it did not.

A node may have a deadline, after which the cluster expires it. Its *time to live* (TTL) is the
number of seconds remaining when it is read. The tree therefore stores deadlines, and TTLs appear
only in responses:

    deadline 10:00:07.5    read at 10:00:00.0    ttl 8      rounded up
                           read at 10:00:07.4    ttl 1
                           read at 10:00:07.6    ttl 0      overdue, but not yet removed

Times are in nanoseconds since the Unix epoch, as in etcd's log. The caller supplies them, because
nothing in this package reads a clock.

Source: etcd 2.3 store/node.go, store/node_extern.go (NodeExtern).
"""

from dataclasses import replace

from learnetcd.util.fast_dataclass import fast_dataclass

SECOND_NS = 1_000_000_000


@fast_dataclass(frozen=True, slots=True)
class Node:
    """An immutable version of one key. A write creates a new node and leaves the old one intact."""

    key: str
    """The absolute path, such as `/greeting`."""

    value: str | None
    """The stored value. None for a directory, or in the event for a removed key."""

    created_index: int
    """The etcd index of the write that created the node. An unconditional set always resets it."""

    modified_index: int
    """The etcd index of the last write to the node. For a directory, it never changes."""

    is_dir: bool = False

    expires_ns: int | None = None
    """The deadline, or None if the node never expires."""

    ttl: int = 0
    """In a response, the seconds remaining. Always 0 in the tree."""

    nodes: tuple[Node, ...] = ()
    """In a response, the directory's children, sorted by key. Always empty in the tree."""

    @property
    def name(self) -> str:
        """The last component of the key."""
        return self.key.rpartition("/")[2]

    @property
    def is_hidden(self) -> bool:
        """Whether the node is omitted from directory listings."""
        return self.name.startswith("_")

    def with_ttl_at(self, now_ns: int) -> Node:
        """Return the node as it appears in a response at `now_ns`, with its TTL filled in."""
        if self.expires_ns is None:
            return self
        return replace(self, ttl=seconds_left(self.expires_ns - now_ns))


def seconds_left(left_ns: int) -> int:
    """Convert the remaining time to seconds, rounding up."""
    # etcd 2.3 store/node.go, expirationAndTTL. As in etcd, a deadline that passed less than a
    # second ago gives 0, and an earlier one gives a negative number.
    return (left_ns + SECOND_NS - 1) // SECOND_NS
