"""Membership changes: checking that one is safe, and encoding it for the log.

Every member validates a change when applying it, because another change may have been committed
first. One check must happen before the change is proposed: will the running members still form a
quorum? A new member counts toward the cluster size as soon as it is added, but cannot vote until
its operator starts it. A member is considered to be running only after five seconds of continuous
connection.

A member has *started* if it has ever run. We can tell by its name, which it publishes at startup.
Each check takes an optional list of `members`, which defaults to the one in this member's store.

A learner does not vote, so it can be added before other members have started. It can be promoted to
a voter once it has nearly all of the leader's log, which only the leader can determine.

Differs: as in etcd 3.5.30, a member can be added while another is down, if the connected ones are a
quorum of the larger cluster. etcd 3.4.23 rejects that. The simulator's `etcd-3.3` follows 3.5.30
here too.

Differs: a learner is promoted only if the started voters form a quorum, regardless of
`--strict-reconfig-check`.

Source: etcd 3.4 etcdserver/server.go (mayAddMember, mayRemoveMember, mayPromoteMember),
etcdserver/api/membership/cluster.go (IsReadyToAddVotingMember); etcd 3.5.30 for
adding a member while another is down.
"""

from collections.abc import Iterable, Sequence

from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.member import cluster, identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import MembershipRequest
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.store_v2.node import SECOND_NS
from learnetcd.etcd.wire.rpcpb.errors import (
    LEARNER_NOT_READY,
    MEMBER_NOT_FOUND,
    NOT_ENOUGH_STARTED,
    NOT_LEADER,
    UNHEALTHY,
    Status,
)

CONNECTED_S = 5
"""Seconds of connection after which a member counts as running (etcd's HealthInterval)."""
READY_FRACTION = 0.9
"""The fraction of the leader's log that a learner needs before it can be promoted."""

ID_REMOVED = "membership: ID removed"
ID_NOT_FOUND = "membership: ID not found"
ID_EXISTS = "membership: ID exists"
URL_EXISTS = "membership: peerURL exists"
NOT_A_LEARNER = "membership: can only promote a learner member"
TOO_MANY_LEARNERS = "membership: too many learner members in cluster"
"""Reasons for rejecting a change at apply time."""

# --- the entry for the log ----------------------------------------------------------------------


def new_member(
    member: Member, peer_urls: tuple[str, ...], *, is_learner: bool = False
) -> ClusterMember:
    """Create a member with a new ID."""
    new_id = identity.added_member_id(peer_urls, member.wall_ns // SECOND_NS)
    return ClusterMember(new_id, peer_urls=peer_urls, is_learner=is_learner)


def build_change_request(
    kind: ChangeKind, target: ClusterMember, *, is_promotion: bool = False
) -> MembershipRequest:
    """Build the request for a membership change."""
    is_removal = kind is ChangeKind.REMOVE
    context = b"" if is_removal else cluster.encode_context(target, is_promotion=is_promotion)
    return MembershipRequest(ConfigChange((Change(kind, target.id),), context=context, legacy=True))


# --- the quorum must not be lost ----------------------------------------------------------------


def check_change(
    member: Member,
    facts: ServerInfo,
    kind: ChangeKind,
    target: ClusterMember,
    members: Sequence[ClusterMember] = (),
    *,
    is_promotion: bool = False,
) -> Status | None:
    """Return an error if a member must not propose a change, whether it is real or simulated."""
    if is_promotion:
        return check_promote(member, target.id, members)
    match kind:
        case ChangeKind.ADD_VOTER | ChangeKind.ADD_LEARNER:
            return check_add(member, facts, target, members)
        case ChangeKind.REMOVE:
            return check_remove(member, facts, target.id, members)
        case _:
            return None


def check_add(
    member: Member, facts: ServerInfo, new: ClusterMember, members: Sequence[ClusterMember] = ()
) -> Status | None:
    """Return an error if adding this member could cost the cluster its quorum."""
    if not facts.strict_changes:
        return None
    members = members or cluster.members(member.store)
    if not (new.is_learner or may_add(members)):
        return NOT_ENOUGH_STARTED
    voters = [peer for peer in members if not peer.is_learner]
    # The new member is not running yet. A single member may always grow (see `may_add`).
    if len(voters) == 1:
        return None
    is_safe = count_connected(member, facts, voters) >= majority(len(voters) + 1)
    return None if is_safe else UNHEALTHY


def check_remove(
    member: Member, facts: ServerInfo, member_id: int, members: Sequence[ClusterMember] = ()
) -> Status | None:
    """Return an error if removing this member could cost the cluster its quorum."""
    if not facts.strict_changes:
        return None
    members = members or cluster.members(member.store)
    if not may_remove(members, member_id):
        return NOT_ENOUGH_STARTED
    voters = [peer for peer in members if not peer.is_learner]
    # The quorum does not depend on a learner or on a member that was already removed.
    has_no_vote = all(peer.id != member_id for peer in voters)
    is_disconnected = member_id != member.id and not facts.connected_for_s(member_id)
    remaining = count_connected(member, facts, voters) - 1
    is_safe = has_no_vote or is_disconnected or remaining >= majority(len(voters) - 1)
    return None if is_safe else UNHEALTHY


def check_promote(
    member: Member, learner_id: int, members: Sequence[ClusterMember] = ()
) -> Status | None:
    """Return an error if the learner cannot be promoted yet, or if we are not the leader."""
    role = member.raft.role
    if not isinstance(role, Leader):
        return NOT_LEADER
    progress = role.progress.get(learner_id)
    if progress is None:
        # The entry that adds it may not be applied yet, and a promotion would then succeed although
        # the learner has never started.
        is_current = member.applied_index == member.raft.log.commit_index
        return MEMBER_NOT_FOUND if is_current else LEARNER_NOT_READY
    if progress.match_index < READY_FRACTION * role.progress[member.id].match_index:
        return LEARNER_NOT_READY
    is_safe = may_promote(members or cluster.members(member.store), learner_id)
    return None if is_safe else NOT_ENOUGH_STARTED


def count_connected(member: Member, facts: ServerInfo, voters: Iterable[ClusterMember]) -> int:
    """Count the running voters, including this member."""
    return sum(
        peer.id == member.id or facts.connected_for_s(peer.id) > CONNECTED_S for peer in voters
    )


def may_add(members: Iterable[ClusterMember]) -> bool:
    """Whether enough members have started to form a quorum when one is added."""
    voters = [member for member in members if not member.is_learner]
    started = _count_started(voters)
    # etcd makes an exception for a one-member cluster growing to two, even though one member is not
    # a quorum of two. This lets a cluster restored from a backup regain its members.
    if started == len(voters) == 1:
        return True
    return started >= majority(len(voters) + 1)


def may_remove(members: Iterable[ClusterMember], member_id: int) -> bool:
    """Whether the started members form a quorum after the removal."""
    peers = list(members)
    voters = [peer for peer in peers if not peer.is_learner and peer.id != member_id]
    removes_learner = any(peer.is_learner and peer.id == member_id for peer in peers)
    return removes_learner or _count_started(voters) >= majority(len(voters))


def may_promote(members: Iterable[ClusterMember], learner_id: int) -> bool:
    """Whether the started members form a quorum once this learner is a voter."""
    voters = [peer for peer in members if not peer.is_learner or peer.id == learner_id]
    return _count_started(voters) >= majority(len(voters))


def _count_started(voters: Iterable[ClusterMember]) -> int:
    return sum(1 for voter in voters if voter.name)


def choose_transferee(raft: Raft) -> int | None:
    """Choose the active voter with the most up-to-date log, if there is one."""
    if not isinstance(raft.role, Leader):
        return None
    progress = raft.role.progress
    others = [member for member in raft.configuration.voters if member != raft.id]
    return max(
        (member for member in others if progress[member].recent_active),
        key=lambda member: (progress[member].match_index, member),
        default=None,
    )
