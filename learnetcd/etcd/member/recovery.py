"""Recovery: what a member rebuilds from its disk when it starts.

    snapshot   the store as of entry 5    ->  the store
    WAL        term, vote, commit 7       ->  Raft's persistent state
               entries 6 7 8              ->  the log; 6 and 7 are then applied again

The driver has already read the files into a `StoredState` (`learnetcd.etcd.storage.replay`).

Source: Thesis §3.8, §5.1.

Read next: `etcd.raft.election`.
"""

from learnetcd.etcd.member.snapshots import store_from_snapshot
from learnetcd.etcd.member.v3 import v3_store_from_snapshot
from learnetcd.etcd.raft.config import Config
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.tracing import Tracer


def recover(
    member_id: int, config: Config, stored: StoredState, seed: int, first_draw: int, tracer: Tracer
) -> tuple[Store, Mvcc, Raft]:
    """Rebuild the stores from the snapshot, and Raft's state from the WAL."""
    # `stored` is what a server has read from its files.
    # A member that has never saved a snapshot starts from the empty one, at index 0.
    snapshot = stored.snapshot
    v2_store = store_from_snapshot(snapshot, config)
    v3_store = v3_store_from_snapshot(snapshot, config)
    # The WAL has the term, the vote, and the entries after the snapshot. Raft hands out again
    # those that it knows to be committed, and applying them brings the stores up to date.
    raft = Raft(member_id, config, stored, seed=seed, first_draw=first_draw, tracer=tracer)
    return v2_store, v3_store, raft
