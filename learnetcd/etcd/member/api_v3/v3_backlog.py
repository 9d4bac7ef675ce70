"""The backlog: work on the v3 store that a member spreads over many steps.

    ApplyDue      compact revision 90,000     older revisions can't be read; 2,000 records are swept
    TimerFired                                2,000 more records
    ...           heartbeats, other clients
    TimerFired                                the last records

A member cannot send heartbeats while it is computing. Each step therefore does at most
`config.step_work` units of background work, which consists of removing compacted records and
syncing lagging watchers. While work remains, `Member.deadline()` returns the current time, and each
`TimerFired` processes another batch. Batches are measured in records rather than time, so replay is
deterministic.

Source: etcd 3.4 mvcc/kvstore_compaction.go; mvcc/watchable_store.go, syncWatchersLoop.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.member.api_v3 import v3_watches
from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.tracing.v3 import KeysCompacted

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member


def is_pending(member: Member) -> bool:
    """Whether any background work remains."""
    return member.v3.watchers.has_unsynced or can_remove_compacted(member)


def do_batch(member: Member, effects: list[Effect]) -> None:
    """Do the next batch of each kind of work."""
    if can_remove_compacted(member):
        remove_compacted_batch(member)
    v3_watches.catch_up(member, effects)


def can_remove_compacted(member: Member) -> bool:
    """Whether compacted records remain, and the store is free to change."""
    # A driver may be executing the next entry on a fork, which then replaces the store.
    return member.v3.store.keys.is_compacting and len(member.apply_queue) == 0


def remove_compacted_batch(member: Member) -> None:
    """Remove a batch of compacted records, except those that a watcher is still reading."""
    keys = member.v3.writable_store().keys
    oldest_needed = member.v3.watchers.oldest_needed_revision()
    removed, removed_keys = keys.sweep(limit=member.config.step_work, keep=oldest_needed)
    member.trace(KeysCompacted(keys.compact_revision, keys.revision, tuple(removed_keys), removed))
