"""The v2 store: the keys, directories and events that etcd clients see.

As in etcd's v2 API, the store is a tree of files and directories with a counter of writes. It is
Raft's replicated state machine: every member applies the same commands to its own store, so all
stores stay identical. This package does not use the network, the disk or a clock, and is unaware of
other members.

    store = Store()
    store.set("/greeting", "hello")      # Event("set", Node("/greeting", "hello", 1, 1), None)
    store.get("/greeting").node.value    # "hello"
    store.delete("/nothing")             # EtcdError: 100: Key not found (/nothing) [1]

Modules, in reading order: `node`, `event`, `errors`, `path`, `trie`, `tree`, `expiry`, `history`,
`statistics`, `store`, `watch`, `timestamp`, `event_json`, `snapshot_json`.
"""

from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.watch import Notice, Watcher, WatcherHub

__all__ = ["EtcdError", "Event", "Node", "Notice", "Store", "Watcher", "WatcherHub"]
