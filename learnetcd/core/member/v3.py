"""The v3 side of a member: its second store, with leases and watchers.

    one log        5 PUT /x (v2)    6 put a (v3)    7 DELETE /x (v2)
    v2 store       /x=1                             -
    v3 store                        a=1

Both stores are changed by one log, so there is one order for all writes. Neither looks at the
other. A member holds both, and a cluster that uses only one of them pays nothing for the other.

The v3 store is saved with each snapshot, in a database beside the snapshot's file. The database may
be further than the snapshot: a member that starts again then skips the entries that are in it.

Source: etcd 3.4 etcdserver/server.go, applyEntryNormal.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from learnetcd.core.mvcc.lease_clock import LeaseClock
from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.mvcc.watch import WatcherHub
from learnetcd.core.raft.config import Config
from learnetcd.core.raft.entry import Snapshot
from learnetcd.core.tracing.v3 import BranchTaken


class V3:
    """What a member has for the v3 interface."""

    __slots__ = (
        "cluster_id",
        "database_bytes",
        "database_bytes_in_use",
        "ending",
        "last_branch",
        "lease_clock",
        "on_applied",
        "shares_store",
        "store",
        "watchers",
    )
    NOT_STATE = ("database_bytes_in_use", "last_branch", "on_applied", "shares_store")

    def __init__(self, store: Mvcc, cluster_id: int) -> None:
        """Begin with what was saved."""
        self.cluster_id = cluster_id
        """For the headers of answers."""
        self.store = store
        """To look at. `own_store` gives it for a change."""
        self.shares_store = False
        """Whether a fork of this member has the same store."""
        self.watchers = WatcherHub(store.revision)
        self.lease_clock: LeaseClock | None = None
        """When leases end; None unless the member leads."""
        self.ending: dict[int, int] = {}
        """Leases whose end this leader has proposed, with its clock then."""
        self.database_bytes = 0
        """The size of the database on disk, as the driver has measured it last."""
        self.database_bytes_in_use = 0
        """That size without free pages. Only status reports read it, so it is not an input."""
        self.last_branch: BranchTaken | None = None
        """That of the last transaction here. Nothing but views looks at it."""
        self.on_applied: Callable[[object], None] | None = None
        """Called with the result of each applied command, for a server's metrics."""

    def own_store(self) -> Mvcc:
        """The store, to be changed: a copy, if a fork of this member has it, too."""
        if self.shares_store:
            self.store, self.shares_store = self.store.fork(), False
        return self.store

    def picture(self, applied_index: int) -> Mvcc | None:
        """The store as it is now, for a snapshot; None if nothing was ever written there."""
        if self.store.is_new:
            return None
        # Entries of the v2 interface don't touch the store, so it learns of them only here.
        if applied_index > self.store.consistent_index:
            self.own_store().pass_by(applied_index)
        return self.store.fork()

    def fork(self) -> V3:
        """Copy it, for time travel. Both share the store, until one of them changes it."""
        copy = V3.__new__(V3)
        copy.cluster_id = self.cluster_id
        copy.store = self.store
        copy.shares_store = self.shares_store = True
        copy.watchers = self.watchers.fork()
        copy.lease_clock = None if self.lease_clock is None else self.lease_clock.fork()
        copy.ending = self.ending.copy()
        copy.database_bytes = self.database_bytes
        copy.database_bytes_in_use = self.database_bytes_in_use
        copy.last_branch = self.last_branch
        copy.on_applied = None
        return copy


def store_in(snapshot: Snapshot, config: Config) -> Mvcc:
    """The v3 store of a snapshot; an empty one if it has none."""
    if snapshot.v3 is None:
        return Mvcc(shortest_ttl(config))
    assert isinstance(snapshot.v3, Mvcc), f"the v3 store of a snapshot is {snapshot.v3!r}"
    # A fork: the snapshot is a value that other members may hold, too.
    store = snapshot.v3.fork()
    # The minimum TTL is a setting of this member: a database does not contain it.
    leases = store.leases
    leases.shortest_ttl = shortest_ttl(config)
    for lease in leases.all():
        if leases.shortest_ttl > lease.TTL:  # etcd 3.4 lease/lessor.go, initFromBackend
            leases.by_id[lease.ID] = replace(lease, TTL=leases.shortest_ttl)
    return store


def shortest_ttl(config: Config) -> int:
    """The shortest life of a lease in seconds: one and a half election timeouts, rounded up."""
    # etcd 3.4 etcdserver/server.go, NewServer (minTTL). The same on all members: it is applied.
    return -(-3 * config.election_ticks * config.tick_ms // 2000)
