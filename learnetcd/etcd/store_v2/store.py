"""The store: one member's copy of the key space that the cluster agrees on.

The store is the paper's state machine (Raft Figure 1). It is unaware of Raft and simply executes
one command after another. Because it is deterministic, the same commands produce the same contents
on every member.

    command             etcd_index    contents                      event
    (initially)              0        (empty)
    set /x 1                 1        /x=1 (created 1, modified 1)  set, no previous node
    set /x 2                 2        /x=2 (created 2, modified 2)  set, previous /x=1
    update /x 3              3        /x=3 (created 2, modified 3)  update, previous /x=2
    delete /y                3        unchanged                     error 100: Key not found
    delete /x                4        (empty)                       delete, previous /x=3

`etcd_index` counts successful writes. It differs from the Raft index, because the log also contains
failed commands, quorum reads, membership changes and empty (no-op) entries.

Every write creates a new tree, appends one event to the history, and increments the index. A write
that creates a key also creates any missing parent directories, which get the same index and produce
no events of their own.

The caller supplies all times, in nanoseconds since the Unix epoch. `expires_ns` is a deadline. It
is part of the command, so it is the same on every member. `now_ns` is the time on the responding
member's clock. It determines only the TTL shown in the response and never affects the contents.

Source: etcd 2.3 store/store.go.

Differs: a key with more than 200 path components is rejected, so that a recursive walk cannot
overflow the stack. etcd accepts any depth.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import lru_cache, wraps
from hashlib import blake2b
from typing import Concatenate

from learnetcd.etcd.store_v2.errors import (
    COMPARE_FAILED,
    DIRECTORY_NOT_EMPTY,
    INVALID_FIELD,
    KEY_EXISTS,
    KEY_NOT_FOUND,
    NOT_A_DIRECTORY,
    NOT_A_FILE,
    ROOT_READ_ONLY,
    EtcdError,
)
from learnetcd.etcd.store_v2.event import Action, Event
from learnetcd.etcd.store_v2.expiry import Deadlines
from learnetcd.etcd.store_v2.history import History
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.path import MAX_DEPTH, ROOT, child, clean, split_key
from learnetcd.etcd.store_v2.statistics import Statistics
from learnetcd.etcd.store_v2.tree import (
    Directory,
    Item,
    build_listing,
    empty_directory,
    find,
    node_of,
    walk_nodes,
    with_item,
    without,
)

YEAR_2000_NS = 946_684_800_000_000_000
"""2000-01-01. Earlier deadlines mean "never" (etcd 2.3 store/store.go, minExpireTime)."""

type Method[**Request] = Callable[Concatenate[Store, Request], Event]
"""A method of the store. `Request` stands for its parameters."""


def counted[**Request](action: Action) -> Callable[[Method[Request]], Method[Request]]:
    """Decorate a store method so that its successes and failures are counted."""

    def count(method: Method[Request]) -> Method[Request]:
        @wraps(method)
        def wrapper(store: Store, /, *args: Request.args, **options: Request.kwargs) -> Event:
            try:
                event = method(store, *args, **options)
            except EtcdError as error:
                store.statistics.record_failure(action, error)
                raise
            store.statistics.record_success(action)
            return event

        return wrapper

    return count


class Store:
    """A tree of nodes, an index that counts writes, and a history of recent events.

    Invariants: no node was modified after `etcd_index` or before it was created; no two files have
    the same modified index; a failed write changes only the statistics; `deadlines` matches the
    nodes in the tree; the last event has index `etcd_index`.
    """

    __slots__ = ("_checksum", "_count", "deadlines", "etcd_index", "history", "root", "statistics")

    def __init__(self, namespaces: Iterable[str] = ()) -> None:
        """Create a store with no keys except `namespaces`, which are read-only directories."""
        self.etcd_index = 0
        """The number of successful writes so far."""
        self.root = empty_directory(Node(ROOT, None, 0, 0, is_dir=True))
        """The tree. It is immutable, so a reference to it serves as a copy of the key space."""
        self.deadlines = Deadlines()
        """The deadlines of all keys."""
        self.history = History()
        """The last 1,000 events."""
        self.statistics = Statistics()
        self._count = 0
        self._checksum: int | None = None
        """The sum of all node checksums, or None until a digest is first requested."""
        for name in namespaces:
            node = Node(child(ROOT, name), None, 0, 0, is_dir=True)
            self.root = with_item(self.root, [name], empty_directory(node))
            self._track_node(node)

    @classmethod
    def from_parts(
        cls, etcd_index: int, root: Directory, events: Iterable[Event], counters: dict[str, int]
    ) -> Store:
        """Assemble a store from its saved parts."""
        store = cls()
        store.root = root
        for node in store.nodes():
            store._track_node(node)
        for event in events:
            store._record(event)
        store.etcd_index = etcd_index
        store.statistics.counters = counters
        return store

    # -- reading ------------------------------------------------------------------------------

    @counted("get")
    def get(self, path: str, *, recursive: bool = False, now_ns: int = 0) -> Event:
        """Read a file, or list a directory's children (with `recursive`, all its descendants)."""
        item = self._require_item(clean(path))
        depth = None if recursive else 1
        return Event("get", build_listing(item, now_ns, depth=depth))

    # -- writing ------------------------------------------------------------------------------

    @counted("set")
    def set(
        self,
        path: str,
        value: str = "",
        *,
        is_dir: bool = False,
        expires_ns: int | None = None,
        refresh: bool = False,
        now_ns: int = 0,
    ) -> Event:
        """Write a file or create a directory, replacing any existing file."""
        key = clean(path)
        # etcd 2.3 store/store.go, Set: the node is replaced, so it gets a new created index. Unlike
        # an update, this happens even with `refresh`, which preserves only the value.
        if refresh:
            existing = self._require_item(key)
            value = node_of(existing).value or ""
        return self._put("set", key, value, is_dir, expires_ns, refresh, now_ns)

    @counted("create")
    def create(
        self,
        path: str,
        value: str = "",
        *,
        is_dir: bool = False,
        in_order: bool = False,
        expires_ns: int | None = None,
        now_ns: int = 0,
    ) -> Event:
        """Create a file or directory that must not already exist.

        With `in_order`, create it inside the directory `path` and name it after its index, padded
        to 20 digits, so that names sort in creation order.
        """
        key = clean(path)
        if in_order:
            index = self.etcd_index + 1
            key = child(key, f"{index:020}")
        return self._put("create", key, value, is_dir, expires_ns, refresh=False, now_ns=now_ns)

    @counted("update")
    def update(
        self,
        path: str,
        value: str = "",
        *,
        expires_ns: int | None = None,
        refresh: bool = False,
        now_ns: int = 0,
    ) -> Event:
        """Write to an existing file, or change a directory's deadline."""
        item = self._require_writable(clean(path))
        if isinstance(item, Directory) and value:
            raise self._error(NOT_A_FILE, item.node.key)
        return self._write("update", item, value, expires_ns, refresh, now_ns)

    @counted("compareAndSwap")
    def compare_and_swap(
        self,
        path: str,
        value: str = "",
        *,
        prev_value: str = "",
        prev_index: int = 0,
        expires_ns: int | None = None,
        refresh: bool = False,
        now_ns: int = 0,
    ) -> Event:
        """Write a file only if its value is `prev_value` and its modified index is `prev_index`.

        An empty `prev_value` or a `prev_index` of 0 is not checked.
        """
        item = self._require_writable(clean(path))
        self._compare(item, prev_value, prev_index)
        return self._write("compareAndSwap", item, value, expires_ns, refresh, now_ns)

    @counted("delete")
    def delete(
        self, path: str, *, is_dir: bool = False, recursive: bool = False, now_ns: int = 0
    ) -> Event:
        """Remove a file, an empty directory (with `is_dir`) or a subtree (with `recursive`)."""
        item = self._require_writable(clean(path))
        if isinstance(item, Directory):
            if not (is_dir or recursive):
                raise self._error(NOT_A_FILE, item.node.key)
            if item.children.count and not recursive:
                raise self._error(DIRECTORY_NOT_EMPTY, item.node.key)
        return self._remove("delete", item, now_ns)

    @counted("compareAndDelete")
    def compare_and_delete(
        self, path: str, *, prev_value: str = "", prev_index: int = 0, now_ns: int = 0
    ) -> Event:
        """Remove a file only if it matches `prev_value` and `prev_index`."""
        item = self._require_item(clean(path))
        self._compare(item, prev_value, prev_index)
        return self._remove("compareAndDelete", item, now_ns)

    def expire_next(self, cutoff_ns: int, *, now_ns: int = 0) -> Event | None:
        """Remove the node with the earliest deadline, if that is at or before `cutoff_ns`.

        Once the cluster has agreed that the time is `cutoff_ns`, call this until it returns None.
        """
        due = self.deadlines.first()
        if due is None:
            return None
        expires_ns, key = due
        if expires_ns > cutoff_ns:
            return None
        item = find(self.root, key)
        assert item is not None, f"{key} has a deadline and is not there"
        self.statistics.record_success("expire")
        return self._remove("expire", item, now_ns)

    # -- helpers for writes -------------------------------------------------------------------

    def _put(
        self,
        action: Action,
        key: str,
        value: str,
        is_dir: bool,
        expires_ns: int | None,
        refresh: bool,
        now_ns: int,
    ) -> Event:
        """Put a new node at `key`, creating any missing parent directories."""
        names = split_key(key)
        existing, depth = self._walk(names)
        previous = node_of(existing) if depth == len(names) else None
        self._check_can_put(action, names, existing, previous)
        index = self.etcd_index + 1
        if expires_ns is not None and expires_ns < YEAR_2000_NS:
            expires_ns = None
        stored_value = None if is_dir else value
        node = Node(key, stored_value, index, index, is_dir, expires_ns)
        item: Item = empty_directory(node) if is_dir else node
        # Wrap the item in each missing parent, from the innermost to the outermost.
        for parent_depth in range(len(names) - 1, depth, -1):
            parent_key = "/" + "/".join(names[:parent_depth])
            parent = Node(parent_key, None, index, index, is_dir=True)
            item = with_item(empty_directory(parent), [names[parent_depth]], item)
            self._track_node(parent)
        self.root = with_item(self.root, names[: depth + 1], item)
        self._track_node(node)
        if previous is not None:
            self._untrack_node(previous)
            previous = previous.with_ttl_at(now_ns)
        return self._record(Event(action, node.with_ttl_at(now_ns), previous, refresh))

    def _check_can_put(
        self, action: Action, names: list[str], existing: Item, previous: Node | None
    ) -> None:
        """Raise if a node cannot be put here.

        `existing` is the deepest existing item on the path, and `previous` the node at its end.
        """
        if previous is not None and previous.created_index == 0:  # the root or a namespace
            raise self._error(ROOT_READ_ONLY, ROOT)
        if len(names) > MAX_DEPTH:
            raise self._error(INVALID_FIELD, f"a key of more than {MAX_DEPTH} parts")
        if previous is None and not isinstance(existing, Directory):
            raise self._error(NOT_A_DIRECTORY, existing.key)
        if previous is not None and action == "create":
            raise self._error(KEY_EXISTS, previous.key)
        if isinstance(existing, Directory) and previous is not None:
            raise self._error(NOT_A_FILE, previous.key)

    def _write(
        self,
        action: Action,
        item: Item,
        value: str,
        expires_ns: int | None,
        refresh: bool,
        now_ns: int,
    ) -> Event:
        """Modify an existing node, preserving its created index."""
        old = node_of(item)
        index = self.etcd_index + 1
        new_value = old.value if refresh or old.is_dir else value
        changed = replace(old, value=new_value, modified_index=index, expires_ns=expires_ns)
        if isinstance(item, Directory):
            # etcd 2.3 store/node.go, Write: a directory keeps its modified index, even though the
            # event that reports its new deadline shows a new one.
            node = replace(old, expires_ns=expires_ns)
            item = Directory(node, item.children)
        else:
            node = item = changed
        self.root = with_item(self.root, split_key(old.key), item)
        self._untrack_node(old)
        self._track_node(node)
        event = Event(action, changed.with_ttl_at(now_ns), old.with_ttl_at(now_ns), refresh)
        return self._record(event)

    def _remove(self, action: Action, item: Item, now_ns: int) -> Event:
        """Remove a node and all its descendants."""
        old = node_of(item)
        self.root = without(self.root, split_key(old.key))
        for node in walk_nodes(item):
            self._untrack_node(node)
        # A removal is the node's final change: the event has a new modified index and no value.
        index = self.etcd_index + 1
        node = Node(old.key, None, old.created_index, index, old.is_dir)
        return self._record(Event(action, node, old.with_ttl_at(now_ns)))

    def _record(self, event: Event) -> Event:
        """Advance the index and add the write's event to the history."""
        self.etcd_index = event.node.modified_index
        self.history.add(event)
        return event

    def _track_node(self, node: Node) -> None:
        """Update the count, checksum and deadlines for a node that was added."""
        self._count += 1
        if self._checksum is not None:
            self._checksum += checksum_of(node)
        if node.expires_ns is not None:
            self.deadlines = self.deadlines.with_deadline((node.expires_ns, node.key))

    def _untrack_node(self, node: Node) -> None:
        """Update the count, checksum and deadlines for a node that was removed."""
        self._count -= 1
        if self._checksum is not None:
            self._checksum -= checksum_of(node)
        if node.expires_ns is not None:
            self.deadlines = self.deadlines.without((node.expires_ns, node.key))

    # -- lookups ------------------------------------------------------------------------------

    def _walk(self, names: list[str]) -> tuple[Item, int]:
        """Follow a path from the root. Return the deepest existing item and its depth."""
        item: Item = self.root
        for depth, name in enumerate(names):
            child_item = item.children.get(name) if isinstance(item, Directory) else None
            if child_item is None:
                return item, depth
            item = child_item
        return item, len(names)

    def _require_item(self, key: str) -> Item:
        """Return the item at `key`, or raise if there is none."""
        names = split_key(key)
        item, depth = self._walk(names)
        if depth == len(names):
            return item
        if isinstance(item, Directory):
            # The cause is the path up to the first missing component, not the whole key.
            raise self._error(KEY_NOT_FOUND, child(item.node.key, names[depth]))
        raise self._error(NOT_A_DIRECTORY, item.key)

    def _require_writable(self, key: str) -> Item:
        """Return the item at `key`, or raise if it is missing or read-only."""
        item = self._require_item(key)
        if node_of(item).created_index == 0:  # the root and the namespaces predate all writes
            raise self._error(ROOT_READ_ONLY, ROOT)
        return item

    def _compare(self, item: Item, prev_value: str, prev_index: int) -> None:
        """Raise unless the item is a file that meets the client's conditions."""
        node = node_of(item)
        if isinstance(item, Directory):
            raise self._error(NOT_A_FILE, node.key)
        differences = []
        if prev_value and prev_value != node.value:
            differences.append(f"[{prev_value} != {node.value}]")
        if prev_index and prev_index != node.modified_index:
            differences.append(f"[{prev_index} != {node.modified_index}]")
        if differences:
            raise self._error(COMPARE_FAILED, " ".join(differences))

    def _error(self, code: int, cause: str) -> EtcdError:
        return EtcdError(code, cause, self.etcd_index)

    # -- inspection and copying ---------------------------------------------------------------

    def nodes(self) -> tuple[Node, ...]:
        """All nodes except the root, with parents before children and siblings in name order."""
        _, *nodes = walk_nodes(self.root)
        return tuple(nodes)

    def __len__(self) -> int:
        return self._count

    def __repr__(self) -> str:
        return f"Store({len(self)} nodes, etcd_index={self.etcd_index})"

    def digest(self) -> str:
        """Return a fingerprint of the contents that is the same on every machine.

        Each node has a 128-bit checksum, and the digest is derived from their sum. Because addition
        is commutative, a write can update the sum by subtracting the old node's checksum and adding
        the new one. Only the first call visits every key, and a server that is never asked for a
        digest pays nothing. (See Bellare and Micciancio, "A New Paradigm for Collision-free
        Hashing", 1997. 128 bits are enough to detect accidental divergence, which is our goal;
        resisting forgery would require a much longer sum.)

        The digest excludes events, because equal contents at the same index result from the same
        commands, which produce the same events. It also excludes TTLs and statistics, which differ
        between healthy members.
        """
        if self._checksum is None:
            self._checksum = sum(map(checksum_of, self.nodes()))
        return digest_of(self.etcd_index, self._checksum)

    def fork(self) -> Store:
        """Return a copy. The tree is immutable, so the cost does not grow with the key count."""
        copy = Store.__new__(Store)
        copy.etcd_index = self.etcd_index
        copy.root = self.root
        copy.deadlines = self.deadlines
        copy.history = self.history.fork()
        copy.statistics = self.statistics.fork()
        copy._count = self._count
        copy._checksum = self._checksum
        return copy


@lru_cache(maxsize=64)  # a cluster's members reach the same contents in quick succession
def digest_of(etcd_index: int, checksum: int) -> str:
    """The digest of a store with this index and this sum of node checksums."""
    low_bits = checksum % (1 << 128)
    return blake2b(f"{etcd_index} {low_bits}".encode(), digest_size=16).hexdigest()


def checksum_of(node: Node) -> int:
    """Compute a node's 128-bit checksum."""
    # The length marks where the key ends, so that different nodes never produce the same text.
    text = f"{node.created_index} {node.modified_index} {len(node.key)} {node.key}{node.value}"
    if node.is_dir or node.expires_ns is not None:
        text = f"{node.is_dir} {node.expires_ns} {text}"
    return int.from_bytes(blake2b(text.encode("utf-8", "surrogatepass"), digest_size=16).digest())
