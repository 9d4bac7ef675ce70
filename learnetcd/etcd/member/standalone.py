"""Disaster recovery: restarting one surviving member as a single-member cluster.

    log on the disk                      the same, forced (commit 7)
    1-3  add 1, add 2, add 3             1-3  add 1, add 2, add 3
    4-7  ...      (commit 7)             4-7  ...
    8    PUT /x   (not committed)        8    remove 2        term as it was
                                         9    remove 3        commit 9

If two of three members are permanently lost, the survivor cannot commit anything, not even their
removal. The operator must then make the decision that a quorum normally would.
`--force-new-cluster` appends entries that remove the other members and marks them as committed. As
in etcd, entries that the member does not know to be committed are dropped. These may include the
last acknowledged write, since only a quorum could have confirmed that it was committed.

A backup is not tied to a member, so its log contains neither the ID nor the URLs of the member that
starts from it. The new member is therefore first added without a URL, because an old member may
still have that URL. Next the old members are removed, and finally the new member's URL is set. This
order ensures that the cluster always has a voter.

Use this only on the last surviving member. If the others are still running, the result is two
clusters with the same history and IDs, each accepting the other's messages.

Source: etcd 3.4 etcdserver/raft.go, restartAsStandaloneNode, createConfigChangeEnts.

Differs: with `--force-new-cluster`, etcd gives the member the peer URL http://localhost:2380
regardless of the URL it advertises, and the user must correct it with `member update`. We use the
advertised URL.

Left out: joint configurations, which no server creates.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from learnetcd.etcd.member import cluster, namespace
from learnetcd.etcd.member.cluster import ClusterMember, encode_context, legacy_change
from learnetcd.etcd.member.effects import Apply
from learnetcd.etcd.member.inputs import ApplyDue, WallClockRead
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.snapshots import capture_snapshot
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.raft.configuration import (
    ChangeKind,
    ConfigChange,
    ConfigChangeError,
    Configuration,
    apply_config_change,
)
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, StoredState
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v3.mvcc import Mvcc


def force_new_cluster(
    stored: StoredState, member_id: int, peer_urls: tuple[str, ...]
) -> StoredState:
    """Build the sole member's initial state. Write it to disk before starting the member."""
    commit_index = max(stored.hard_state.commit_index, stored.snapshot.index)
    committed = tuple(entry for entry in stored.entries if entry.index <= commit_index)
    configuration = committed_configuration(stored)
    changes = single_member_changes(configuration, ClusterMember(member_id, peer_urls=peer_urls))
    term = max(stored.hard_state.term, 1)  # it is 0 on a member that never heard from a leader
    added = tuple(
        Entry(index, term, change) for index, change in enumerate(changes, commit_index + 1)
    )
    hard_state = replace(stored.hard_state, term=term, commit_index=commit_index + len(added))
    return StoredState(stored.snapshot, hard_state, committed + added)


def commit_known_entries(
    stored: StoredState, member_id: int, *, is_log_superseded: bool = False
) -> StoredState:
    """Raise a stored commit index, which is synced late, as far as the rest of the data proves.

    If a leader's database has superseded the log, the log's uncommitted entries are dropped.
    """
    state = stored.hard_state
    if is_log_superseded:
        committed = tuple(entry for entry in stored.entries if entry.index <= state.commit_index)
        stored = replace(stored, entries=committed)
    if commit_sole_voter_entries(stored, member_id).hard_state != state:
        # It was the only voter at the stored commit index. A second voter counts only once it is
        # applied, so the entries that shared an fsync with its addition may be acknowledged too.
        state = replace(state, commit_index=stored.entries[-1].index)
    v3 = stored.snapshot.v3
    # Only committed entries reach the database. But one that is ahead of the log may have come from
    # the leader, and then says nothing about the entries of this log.
    if stored.entries and isinstance(v3, Mvcc) and v3.consistent_index <= stored.entries[-1].index:
        state = replace(state, commit_index=max(state.commit_index, v3.consistent_index))
    if stored.entries and stored.entries[-1].term > state.term:  # a torn write lost their term
        state = replace(state, term=stored.entries[-1].term, vote=NO_MEMBER)
    return commit_sole_voter_entries(replace(stored, hard_state=state), member_id)


def commit_sole_voter_entries(stored: StoredState, member_id: int) -> StoredState:
    """Mark as committed the entries that a member saved while it was the only voter.

    Its own disk formed the quorum, and it may have responded to a client before saving the commit
    index.
    """
    configuration = stored.snapshot.configuration
    commit_index = stored.hard_state.commit_index
    saved = stored.snapshot.state
    store = saved.fork() if isinstance(saved, Store) else Store(namespace.NAMES)
    for entry in stored.entries:
        if entry.index > commit_index:
            if configuration.voters != (member_id,):
                break
            commit_index = entry.index
        change = entry.payload
        # A rejected change, such as a second member with the same URL, is in the log too.
        if isinstance(change, ConfigChange) and not cluster.validate_change(store, change):
            with suppress(ConfigChangeError):
                configuration = apply_config_change(configuration, change)
                cluster.write_change(store, change)
    return replace(stored, hard_state=replace(stored.hard_state, commit_index=commit_index))


def committed_configuration(stored: StoredState) -> Configuration:
    """The configuration after the entries that a member knows to be committed."""
    committed = (entry for entry in stored.entries if entry.index <= stored.hard_state.commit_index)
    return configuration_after(stored.snapshot.configuration, committed)


def configuration_after(configuration: Configuration, entries: Iterable[Entry]) -> Configuration:
    """The configuration after these entries are applied."""
    for entry in entries:
        if isinstance(entry.payload, ConfigChange):
            with suppress(ConfigChangeError):  # every member rejected it too
                configuration = apply_config_change(configuration, entry.payload)
    return configuration


def single_member_changes(
    configuration: Configuration, member: ClusterMember
) -> Iterator[ConfigChange]:
    """Yield the changes that leave this member as the only one."""
    is_new = member.id not in configuration.members
    if is_new:
        yield legacy_change(
            ChangeKind.ADD_VOTER, member.id, encode_context(ClusterMember(member.id))
        )
    for other in configuration.members:
        if other != member.id:
            yield legacy_change(ChangeKind.REMOVE, other)
    if is_new:
        yield legacy_change(ChangeKind.UPDATE, member.id, encode_context(member))


def replay_log(stored: StoredState, wall_ms: int = 0, *, keep_tombstones: bool = True) -> Member:
    """Return a member that has applied all committed entries, as it would on startup."""
    config = replace(PROFILES["etcd-3.3"], keep_tombstones=keep_tombstones)
    # This member only applies entries, so its ID and seed are arbitrary.
    member = Member(1, config, stored, seed=0)
    # The log records when each key expires; the clock determines only the remaining TTL.
    effects = member.step(WallClockRead(0, wall_ms))
    while due := [effect for effect in effects if isinstance(effect, Apply)]:
        effects = member.step(ApplyDue(member.now_ms, due[-1].through))
    assert member.applied_index >= stored.hard_state.commit_index, "all is applied"
    return member


def compact_log(stored: StoredState, wall_ms: int) -> StoredState:
    """Replace the committed entries with a snapshot of their result."""
    member = replay_log(stored, wall_ms)
    index = member.applied_index
    term = member.raft.log.term_at(index)
    assert term is not None, f"entry {index} was applied but is not in the log"
    return StoredState(
        capture_snapshot(member, index, term),
        replace(stored.hard_state, commit_index=index),
        tuple(entry for entry in stored.entries if entry.index > index),
    )


def bump_revision(store: Mvcc, amount: int) -> None:
    """Skip revisions in a restored store and compact them, so that old watchers get an error."""
    store.keys.revision += amount
    store.keys.compact(store.revision)
