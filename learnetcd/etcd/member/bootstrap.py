"""Bootstrap: the initial log of a new cluster.

    index 1   term 1   add S1   {"id":...,"peerURLs":["http://10.0.0.1:2380"],"name":"a"}
    index 2   term 1   add S2
    index 3   term 1   add S3
    hard state: term 1, no vote, commit 3

Members are added by log entries, but committing an entry requires members. To break this cycle, the
first entries skip consensus. The operator starts every member with the same member list, and each
writes the same entries to its own log, as if a leader had committed them in term 1. From then on it
is an ordinary log. A member that joins later starts with an empty log and receives these entries,
or a snapshot, from the leader.

Members started with different lists would write different entries 1 to N, and each would consider
its own committed. This is why etcd compares cluster IDs on every connection.

Source: etcd 3.4 raft/bootstrap.go; etcdserver/raft.go, startNode.
"""

from collections.abc import Iterable

from learnetcd.etcd.member.cluster import ClusterMember, encode_context, legacy_change
from learnetcd.etcd.raft.configuration import ChangeKind, Configuration
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, HardState, Snapshot, StoredState

FIRST_TERM = 1

EMPTY_SNAPSHOT = Snapshot(0, 0, Configuration(()))
"""The empty snapshot at the start of every log. A member that joins later has only this."""


def initial_entries(members: Iterable[ClusterMember]) -> tuple[Entry, ...]:
    """Build the entries that add the initial members, in ID order."""
    changes = (
        legacy_change(ChangeKind.ADD_VOTER, member.id, encode_context(member))
        for member in sorted(members, key=lambda member: member.id)
    )
    return tuple(Entry(index, FIRST_TERM, change) for index, change in enumerate(changes, start=1))


def initial_stored_state(members: Iterable[ClusterMember]) -> StoredState:
    """Build the disk state that each initial member has before its first start."""
    entries = initial_entries(members)
    return StoredState(EMPTY_SNAPSHOT, HardState(FIRST_TERM, NO_MEMBER, len(entries)), entries)
