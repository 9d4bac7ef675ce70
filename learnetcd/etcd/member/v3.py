"""The v3 side of a member: its second store, with leases and watchers.

    one log        5 PUT /x (v2)    6 put a (v3)    7 DELETE /x (v2)
    v2 store       /x=1                             -
    v3 store                        a=1

Both stores are driven by the same log, so all writes are totally ordered, but the stores are
otherwise independent. Every member has both, and an unused store costs nothing.

The v3 store is saved with each snapshot, in a database next to the snapshot file. The database may
be ahead of the snapshot, in which case a restarting member skips the entries that it already
contains.

Source: etcd 3.4 etcdserver/server.go, applyEntryNormal.
"""

from collections.abc import Callable
from dataclasses import replace
from math import ceil

from learnetcd.etcd.raft.config import Config
from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.etcd.store_v3.lease_clock import LeaseClock
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.watch import WatcherHub
from learnetcd.etcd.tracing.v3 import BranchTaken


class V3State:
    """A member's v3 state."""

    __slots__ = (
        "cluster_id",
        "database_bytes",
        "database_bytes_in_use",
        "is_locked",
        "last_branch",
        "lease_clock",
        "on_applied",
        "revoking",
        "shares_store",
        "store",
        "watchers",
    )
    # The attributes that `simulator.digest` ignores when it compares two states.
    NOT_STATE = ("database_bytes_in_use", "last_branch", "on_applied", "shares_store")

    def __init__(self, store: Mvcc, cluster_id: int) -> None:
        self.cluster_id = cluster_id
        """Used in response headers."""
        self.store = store
        """For reading only. Call `writable_store` to modify it."""
        self.shares_store = False
        """Whether the store is shared with a fork of this member."""
        self.watchers = WatcherHub(store.revision)
        self.lease_clock: LeaseClock | None = None
        """Tracks lease expiry. None unless this member is the leader."""
        self.revoking: dict[int, int] = {}
        """Leases that this leader has proposed revoking, with the time of each proposal."""
        self.database_bytes = 0
        """The database's size on disk, as last measured by the driver."""
        self.database_bytes_in_use = 0
        """That size without free pages. Only status reports read it, so it is not an input."""
        self.is_locked = False
        """Whether a backend commit holds the readers' lock."""
        self.last_branch: BranchTaken | None = None
        """The branch that this member's last transaction took. Used only for display."""
        self.on_applied: Callable[[object], None] | None = None
        """Called with the result of each applied command, for a server's metrics."""

    def writable_store(self) -> Mvcc:
        """Return the store for modification, first copying it if it is shared with a fork."""
        if self.shares_store:
            self.store = self.store.fork()
            self.shares_store = False
        return self.store

    def fork_for_snapshot(self, applied_index: int) -> Mvcc | None:
        """Fork the store for a snapshot, or return None if it has never been written to."""
        if self.store.is_new:
            return None
        # v2 entries do not touch this store, so its consistent index catches up with them here.
        if applied_index > self.store.consistent_index:
            self.writable_store().advance_index(applied_index)
        return self.store.fork()

    def fork(self) -> V3State:
        """Copy this state for time travel. The store is copied on write."""
        copy = V3State.__new__(V3State)
        copy.cluster_id = self.cluster_id
        copy.store = self.store
        copy.shares_store = self.shares_store = True
        copy.watchers = self.watchers.fork()
        copy.lease_clock = None if self.lease_clock is None else self.lease_clock.fork()
        copy.revoking = self.revoking.copy()
        copy.database_bytes = self.database_bytes
        copy.database_bytes_in_use = self.database_bytes_in_use
        copy.is_locked = self.is_locked
        copy.last_branch = self.last_branch
        copy.on_applied = None
        return copy


def v3_store_from_snapshot(snapshot: Snapshot, config: Config) -> Mvcc:
    """The v3 store of a snapshot; an empty one if it has none."""
    saved = Mvcc() if snapshot.v3 is None else snapshot.v3
    assert isinstance(saved, Mvcc), f"the v3 store of a snapshot is {saved!r}"
    # Fork it, because other members may share this snapshot.
    store = saved.fork()
    if config.keep_tombstones:
        store.keys.keeps_tombstones = True
    else:
        store.keys.drop_tombstones()
    # The minimum TTL is a setting of this member: a database does not contain it.
    leases = store.leases
    leases.shortest_ttl = min_lease_ttl(config)
    for lease in leases.all():
        if leases.shortest_ttl > lease.TTL:  # etcd 3.4 lease/lessor.go, initFromBackend
            leases.by_id[lease.ID] = replace(lease, TTL=leases.shortest_ttl)
    return store


def min_lease_ttl(config: Config) -> int:
    """The minimum lease TTL: one and a half election timeouts, rounded up to whole seconds."""
    # etcd 3.4 etcdserver/server.go, NewServer (minTTL). It is used when applying entries, so it
    # must be the same on all members.
    election_ms = config.election_ticks * config.tick_ms
    return ceil(1.5 * election_ms / 1000)
