"""One member's key space: its keys, watchers and most recent events.

    etcd index 9
    msg = hello            modified 7, created 7
    jobs/
    jobs/1 = a             modified 9, created 9        4 s to live
    c12 watches jobs recursively
    9 create jobs/1=a      8 delete lock      ...       the newest of at most 1000 events

This is exactly what clients see when they read from this member, so a lagging member's key space is
stale. The remaining TTL is computed from this member's clock, but only the leader removes an
expired key.

The tree may be large, so a view requests only as many keys as it can display.
"""

from collections.abc import Iterator
from itertools import islice

from learnetcd.etcd.member import namespace
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import find, walk_nodes
from learnetcd.etcd.store_v2.watch import Watcher
from learnetcd.stepping.session.views import KeyspaceView, KeyView
from learnetcd.stepping.simulator.formatting import event_text

EMPTY_KEYSPACE = KeyspaceView(etcd_index=0, keys=(), watchers=(), events=())


def keyspace_view(member: Member, count: int) -> KeyspaceView:
    """The key space, with up to `count` keys, watchers and events."""
    store = member.store
    watchers = tuple(member.watchers)
    return KeyspaceView(
        etcd_index=store.etcd_index,
        keys=tuple(key_view(node, member.wall_ns) for node in islice(client_nodes(store), count)),
        watchers=tuple(map(watcher_text, watchers[-count:])),
        events=tuple(last_events(store, count)),
        ring=(store.history.start_index, len(store.history)),
        ring_size=store.history.capacity,
    )


def client_nodes(store: Store) -> Iterator[Node]:
    """The nodes that clients can see, each directory before its contents."""
    root = find(store.root, namespace.CLIENTS)
    nodes = () if root is None else walk_nodes(root)
    return islice(nodes, 1, None)  # without the root itself


def key_view(node: Node, wall_ns: int) -> KeyView:
    """Build the view of a key, with its remaining TTL at the time `wall_ns`."""
    seconds_left = node.with_ttl_at(wall_ns).ttl if node.expires_ns is not None else None
    path = namespace.to_client_path(node.key)
    return KeyView(
        path, node.value or "", node.is_dir, node.created_index, node.modified_index, seconds_left
    )


def watcher_text(watcher: Watcher) -> str:
    """A watcher in words: `c12 watches /jobs recursively`."""
    path = namespace.to_client_path(watcher.key) or "/"
    text = f"c{watcher.id} watches {path}"
    return f"{text} recursively" if watcher.recursive else text


def last_events(store: Store, count: int) -> list[str]:
    """The most recent events, newest first, excluding those for internal keys."""
    history = store.history
    texts = []
    oldest = max(history.start_index, 1)
    for index in reversed(range(oldest, history.last_index + 1)):
        event: Event = history.event(index)
        if namespace.is_client_key(event.node.key):
            texts.append(f"{index} {event_text(namespace.to_client_event(event))}")
        if len(texts) == count:
            break
    return texts
