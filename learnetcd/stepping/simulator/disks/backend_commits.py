"""Backend commits: what a simulated member's database holds, and what a restart makes of it.

    log          1 x=1    2 y=2    3 z=3
    database     1 x=1    2 y=2 |            consistent index 2, so a restart applies only entry 3

The consistent index must say exactly which entries the database holds. With a disabled rule it does
not, and a restart skips an entry or applies one twice. `SavedStore` keeps track of both mistakes
for the pictures. The member knows nothing of them.

etcd commits every 100 ms. A simulated member commits only when it is told to, and with
each snapshot, so that other runs have no steps for it.

Source: etcd 3.7 server/etcdserver/cindex/cindex.go; etcd #13766.
"""

from dataclasses import replace

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import Snapshot, StoredState
from learnetcd.etcd.raft.verdicts.facts import BackendFacts
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class SavedStore:
    """A v3 store, and the truth about the entries that it holds."""

    store: Mvcc
    last_index: int
    """The last entry that it holds, or that it claims to hold."""
    skipped: frozenset[int] = frozenset()
    """The entries up to there that it lacks."""
    repeated: frozenset[int] = frozenset()
    """The entries that it holds twice."""


def in_memory(member: Member, loaded: SavedStore | None) -> SavedStore:
    """Describe the store of a running member, which has started from `loaded`."""
    store = member.v3.store
    if loaded is None:
        return SavedStore(store, member.applied_index)
    replayed_to = min(loaded.last_index, member.applied_index)
    repeated = loaded.repeated.union(range(loaded.store.consistent_index + 1, replayed_to + 1))
    return SavedStore(store, max(member.applied_index, loaded.last_index), loaded.skipped, repeated)


def commit(member: Member, loaded: SavedStore | None) -> SavedStore:
    """Return what a backend commit saves."""
    current = in_memory(member, loaded)
    last = current.last_index
    rule = member.config.rules.commit_backend
    saved = replace(current, store=current.store.fork())
    saved.store.consistent_index = last
    # In etcd 3.5.0, the index was ahead only while the entry waited for the backend's lock.
    # Here, it is ahead for as long as the committed entry waits to be applied.
    is_entry_waiting = last + 1 < member.apply_queue.end
    if is_entry_waiting and rule.allows(BackendFacts(index=last + 1, applied_index=last)):
        saved.store.consistent_index = last + 1
        return replace(saved, last_index=last + 1, skipped=saved.skipped | {last + 1})
    if rule.allows(BackendFacts(index=0, applied_index=last)):
        saved.store.consistent_index = 0
    return saved


def latest(saved: SavedStore | None, snapshot: Snapshot) -> SavedStore | None:
    """Return what the database holds now. Saving a snapshot also commits the backend."""
    if saved is None or snapshot.index <= saved.store.consistent_index:
        return saved
    store = snapshot.v3.fork() if isinstance(snapshot.v3, Mvcc) else Mvcc()
    if snapshot.index < saved.last_index:  # the database is newer, but has no index
        store = saved.store.fork()
    store.consistent_index = max(store.consistent_index, snapshot.index)
    return SavedStore(store, max(saved.last_index, store.consistent_index))


def with_database(stored: StoredState, saved: SavedStore | None) -> StoredState:
    """Make a member start with the v3 store of its database, rather than that of its snapshot."""
    if saved is None:
        return stored
    return replace(stored, snapshot=replace(stored.snapshot, v3=saved.store))
