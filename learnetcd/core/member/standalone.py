"""Standalone: a member that goes on alone, with all committed entries, when the others are lost.

    log on the disk                      the same, forced (commit 7)
    1-3  add 1, add 2, add 3             1-3  add 1, add 2, add 3
    4-7  ...      (commit 7)             4-7  ...
    8    PUT /x   (not committed)        8    remove 2        term as it was
                                         9    remove 3        commit 9

Two of three members are lost for ever: the last one can commit nothing, not even the removal of the
other two. So the operator decides in place of a quorum. `--force-new-cluster` writes into the log
that the others were removed, and marks that as committed. Entries that the member does not know to
be committed are dropped, as in etcd. The last write that a client got an answer for may be among
them: only a quorum could say whether a quorum has it.

A backup belongs to no member: its log knows neither the member that starts on it nor its addresses.
So the changes come in this order. The new member is added without an address, because its address
may still belong to an old member. The old members are removed. The new member gets its address. (At
no time may the cluster be without a voter.)

What can go wrong: if the other members still run, there are two clusters with the same
history and the same ids, and each accepts the other's messages. So use it for the last member left.

Source: etcd 3.4 etcdserver/raft.go, restartAsStandaloneNode, createConfigChangeEnts.

Differs: with `--force-new-cluster`, etcd gives the member the peer URL http://localhost:2380,
whatever URL it advertises, and the user must correct that by `member update`. Ours takes the
advertised URL.

Left out: joint configurations, which no server makes.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from learnetcd.core.member.cluster import ClusterMember, context
from learnetcd.core.raft.configuration import (
    Change,
    ChangeKind,
    ConfigChange,
    ConfigChangeRefused,
    Configuration,
    changed,
)
from learnetcd.core.raft.entry import Entry, Stored


def forced(stored: Stored, member_id: int, peer_urls: tuple[str, ...]) -> Stored:
    """What the only member begins with. Write it to disk before the member starts."""
    commit_index = max(stored.hard_state.commit_index, stored.snapshot.index)
    decided = tuple(entry for entry in stored.entries if entry.index <= commit_index)
    configuration = configuration_after(stored.snapshot.configuration, decided)
    changes = changes_to_be_alone(configuration, ClusterMember(member_id, peer_urls=peer_urls))
    term = stored.hard_state.term
    added = tuple(
        Entry(index, term, change) for index, change in enumerate(changes, commit_index + 1)
    )
    hard_state = replace(stored.hard_state, commit_index=commit_index + len(added))
    return Stored(stored.snapshot, hard_state, decided + added)


def with_own_commits(stored: Stored, member_id: int) -> Stored:
    """Count as committed what a member has saved while it was the only voter.

    Its disk was the quorum. The member answers its client first, and saves the commit index later.
    """
    configuration, commit_index = stored.snapshot.configuration, stored.hard_state.commit_index
    for entry in stored.entries:
        if entry.index > commit_index:
            if configuration.voters != (member_id,):
                break
            commit_index = entry.index
        configuration = configuration_after(configuration, [entry])
    return replace(stored, hard_state=replace(stored.hard_state, commit_index=commit_index))


def configuration_after(configuration: Configuration, entries: Iterable[Entry]) -> Configuration:
    """The configuration after these entries are applied."""
    for entry in entries:
        if isinstance(entry.payload, ConfigChange):
            with suppress(ConfigChangeRefused):  # as all members did
                configuration = changed(configuration, entry.payload)
    return configuration


def changes_to_be_alone(
    configuration: Configuration, member: ClusterMember
) -> Iterator[ConfigChange]:
    """The changes after which this member is the only one."""
    is_new = member.id not in configuration.members
    if is_new:
        yield change(ChangeKind.ADD_VOTER, member.id, context(ClusterMember(member.id)))
    for other in configuration.members:
        if other != member.id:
            yield change(ChangeKind.REMOVE, other)
    if is_new:
        yield change(ChangeKind.UPDATE, member.id, context(member))


def change(kind: ChangeKind, member_id: int, context: bytes = b"") -> ConfigChange:
    """One change, as etcd 3.4 writes it."""
    return ConfigChange((Change(kind, member_id),), context=context, legacy=True)
