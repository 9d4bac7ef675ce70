"""Namespaces: client keys are stored under `/1`, and cluster data under `/0` and `/2`.

    a client says     the store has
    /greeting         /1/greeting             what clients write
    /                 /1
    -                 /0/members/8e9e...      the members (`cluster`)
    -                 /0/version
    -                 /2/users/...            users and roles, if there are any

This lets one log, one tree and one snapshot hold everything, while preventing clients from reading,
listing or watching the internal keys. This module adds the `/1` prefix to incoming paths and
removes it from outgoing ones. The log, snapshots and the store always include it.

To clients, the root directory has no name: etcd omits its key.

Source: etcd 3.4 etcdserver/server.go, StoreClusterPrefix and StoreKeysPrefix;
etcdserver/api/v2http/client.go, trimEventPrefix; etcdserver/api/v2auth/auth.go, StorePermsPrefix.
"""

from dataclasses import replace

from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.path import ROOT, clean

NAMES = ("0", "1")
"""The directories that always exist."""

CLUSTER = "/0"
CLIENTS = "/1"
AUTH = "/2"


def to_store_key(path: str, namespace: str = CLIENTS) -> str:
    """Convert a client path to a store key: `/x` becomes `/1/x`."""
    key = clean(path)
    return namespace if key == ROOT else namespace + key


def is_auth_key(key: str) -> bool:
    """Whether a store key is in the namespace for users and roles."""
    return key == AUTH or key.startswith("/2/")


def is_client_key(key: str) -> bool:
    """Whether a store key is in the client namespace."""
    return key == CLIENTS or key.startswith("/1/")


def to_client_path(key: str) -> str:
    """Convert a store key to a client path: `/1/x` becomes `/x`, and `/1` becomes ""."""
    return key.removeprefix(CLIENTS)


def to_client_event(event: Event) -> Event:
    """Convert an event's keys to client paths."""
    previous = event.prev_node
    if previous is not None:
        previous = to_client_node(previous)
    return Event(event.action, to_client_node(event.node), previous, event.is_refresh)


def to_client_node(node: Node) -> Node:
    """Convert the keys of a node and its children to client paths."""
    if node.nodes:
        children = tuple([to_client_node(child) for child in node.nodes])
        return replace(node, key=to_client_path(node.key), nodes=children)
    return Node(
        node.key.removeprefix(CLIENTS),
        node.value,
        node.created_index,
        node.modified_index,
        node.is_dir,
        node.expires_ns,
        node.ttl,
    )


def to_client_error(error: EtcdError) -> EtcdError:
    """Convert the key in an error to a client path."""
    return EtcdError(error.code, to_client_path(error.cause), error.index)
