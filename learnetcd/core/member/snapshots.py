"""Snapshots: the content of the store, in place of the log that led to it.

**Its own.** When many entries were applied since the last snapshot, the member takes one, and
forgets the old part of its log once it is on disk:

    applied   ... 98 99 100 | 101          snapshot at 100: to the disk, in the background
    log       1 2 ... 95 96 ... 100 101    saved: forget up to 95, keep 5 for slow followers

The snapshot is a fork of the store, so it costs the same for ten keys and for a million. It is
turned into bytes only when it is written to disk, sent or shown. It holds what etcd's snapshot
holds: the keys of clients and of the cluster, deadlines, the last events, the statistics; and the
v3 store, which etcd keeps in its database. Watchers are no part of it.

**From the leader.** A follower that is too far behind gets the leader's snapshot in place of its
log. Three moments follow each other, and a crash may come between any two:

    received     the core has thrown its log away; the store is still the old one,
                 and so is the disk: a crash leads back to before
    durable      the snapshot is on disk: a crash leads to it. Now the store is replaced,
                 in the same step in which the core learns of it ...
    confirmed    ... and only after that the leader is told, and later entries are applied

So the store never holds anything that a crash could take back, and no client hears of anything that
could be lost. Entries that waited to be applied when the snapshot came are dropped: the snapshot
holds their effects, and a change of members among them must not act twice.

Source: Raft §7, Figure 13; etcd 2.3 etcdserver/server.go, snapshot and applySnapshot.

Differs: the documentation of etcd says that a member takes a snapshot after `--snapshot-count`
entries. Like etcd's code, ours takes it after one entry more.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd.core.member import clients, namespace, v3_watching, watching
from learnetcd.core.member.effects import Effect, SaveSnapshot
from learnetcd.core.member.v3 import store_in
from learnetcd.core.raft.chunks import Chunks
from learnetcd.core.raft.compaction import last_to_forget
from learnetcd.core.raft.entry import Entry, Snapshot
from learnetcd.core.store.store import Store
from learnetcd.core.tracing.storage import (
    EntriesSkipped,
    LogCompacted,
    SnapshotSaved,
    SnapshotTaken,
    StoreRestored,
)

if TYPE_CHECKING:
    from learnetcd.core.member.member import Member
    from learnetcd.core.raft.config import Config


def store_of(snapshot: Snapshot, config: Config) -> Store:
    """A new store with the content of a snapshot."""
    if snapshot.state is None:
        assert snapshot.index == 0, f"the snapshot at {snapshot.index} has no content"
        store = Store(namespace.NAMES)  # before the first entry
    else:
        assert isinstance(snapshot.state, Store), f"the content is {snapshot.state!r}"
        store = snapshot.state.fork()  # the snapshot is a value that other members may hold, too
    store.history.limit(config.kept_events)
    return store


# -- its own ----------------------------------------------------------------------------------


def take_if_due(member: Member, effects: list[Effect]) -> None:
    """Take a snapshot when enough was applied since the last one, one at a time."""
    entries = member.applied_index - member.snapshot_index
    enough = entries > member.config.snapshot_entries
    if not enough or member.own_snapshot is not None:
        return
    term = member.raft.log.term_at(member.applied_index)
    assert term is not None, f"entry {member.applied_index} was applied, and is not in the log"
    snapshot = picture(member, member.applied_index, term)
    member.own_snapshot = snapshot
    member.snapshot_index = snapshot.index
    effects.append(SaveSnapshot(snapshot, own=True))
    member.trace(SnapshotTaken(snapshot.index, snapshot.term, entries))


def picture(member: Member, index: int, term: int) -> Snapshot:
    """Both stores and the members, as they are after this entry."""
    # Changes of members act when they are applied, so the configuration is that of the index.
    configuration, v3 = member.raft.configuration, member.v3.picture(index)
    return Snapshot(index, term, configuration, member.store.fork(), v3)


def saved(member: Member, index: int) -> None:
    """The own snapshot is on disk: from now on it can stand in for the entries before it."""
    snapshot = member.own_snapshot
    if snapshot is None or snapshot.index != index:
        return
    member.own_snapshot = None
    member.trace(SnapshotSaved(index))
    raft = member.raft
    first_index = raft.log.first_index
    raft.snapshot_taken(snapshot)
    raft.compact(last_to_forget(raft, index - member.config.keep_entries))
    if raft.log.first_index > first_index:
        member.trace(LogCompacted(raft.log.first_index, index))


def renew(member: Member, entry: Entry) -> None:
    """After a change of members, keep a snapshot that knows the new members.

    A member refuses a snapshot that does not list it as a member (etcd/raft restore). A new member
    that needs entries which the log has no more would get the last snapshot, and refuse it for
    ever. If the cluster can't commit without that member, it would never take a later one either.
    This snapshot need not be on disk here, because everything in it is committed: only forgetting
    entries has to wait for the disk.
    """
    # Differs: a leader of etcd makes a new snapshot each time it sends one to a follower
    # (etcdserver/snapshot_merge.go). Ours sends its last one, and makes a new one only if the
    # follower could not use that.
    member.raft.snapshot_taken(picture(member, entry.index, entry.term))


# -- from the leader --------------------------------------------------------------------------


def receive(member: Member, snapshot: Snapshot) -> None:
    """The core took a snapshot in place of its log. Drop the entries that wait to be applied."""
    queue = member.apply_queue
    if len(queue):
        member.trace(EntriesSkipped(queue.start, queue.end - 1, snapshot.index))
    member.apply_queue = Chunks(start=snapshot.index + 1)


def restore(member: Member, snapshot: Snapshot, effects: list[Effect]) -> None:
    """The leader's snapshot is durable here: go on from it."""
    assert snapshot.index > member.applied_index, (
        f"the snapshot at {snapshot.index} would take back what was applied: {member.applied_index}"
    )
    etcd_index = member.store.etcd_index
    member.store = store_of(snapshot, member.config)
    member.v3.store = store_in(snapshot, member.config)
    member.applied_index = snapshot.index
    member.snapshot_index = snapshot.index
    member.trace(StoreRestored(snapshot.index, member.store.etcd_index))
    clients.answer_fresh_reads(member, effects)
    watching.catch_up(member, etcd_index, effects)
    v3_watching.notify(member, effects)
    v3_watching.catch_up(member, effects)
