"""A member's status, and its view of the cluster membership.

    Maintenance/Status      version 3.4.45, leader 8e9e05c52164694d, raftTerm 2, ...
    Cluster/MemberList      ID 8e9e05c52164694d, name default, peerURLs ...

Both are served from this member's local state, so they may be stale.

Source: etcd 3.4 etcdserver/api/v3rpc/maintenance.go, member.go, header.go.
"""

from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.version import SERVER_VERSION
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.store_v3.buckets import CONSISTENT_INDEX, changes
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire import crc32c
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.cluster import Member as ListedMember
from learnetcd.etcd.wire.rpcpb.cluster import MemberListResponse
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.maintenance import (
    SnapshotRequest,
    StatusRequest,
    StatusResponse,
    format_alarm,
)


def leaderless_limit_ms(member: Member) -> int:
    """How long a stream that requires a leader may go without one: three election timeouts."""
    return 3 * member.config.election_ticks * member.config.tick_ms


def is_learner(member: Member) -> bool:
    """Whether this member is a non-voter, which serves very few kinds of request."""
    return not member.raft.configuration.is_voter(member.id)


def needs_voter(request: Message | type[Message]) -> bool:
    """Whether a learner rejects a request, or all requests of a type.

    It serves only its status, snapshots and serializable reads.
    """
    if isinstance(request, RangeRequest):
        return not request.serializable
    request_type = request if isinstance(request, type) else type(request)
    return request_type not in (StatusRequest, SnapshotRequest, RangeRequest)


def check_learner(member: Member, request: Message | type[Message]) -> None:
    """Raise `RpcError` if a request needs a voter, and this member is none."""
    if is_learner(member) and needs_voter(request):
        raise errors.RpcError(errors.NOT_FOR_LEARNERS)


def status(member: Member) -> StatusResponse:
    """Build this member's status response."""
    leader = member.raft.leader
    v3 = member.v3
    leader_errors = (errors.NO_LEADER.message,) if leader == NO_MEMBER else ()
    return StatusResponse(
        header=header(member),
        version=SERVER_VERSION,
        leader=leader,
        raftIndex=member.raft.log.commit_index,
        raftTerm=member.raft.term,
        raftAppliedIndex=member.applied_index,
        errors=(*leader_errors, *map(format_alarm, v3.store.alarms)),
        dbSize=v3.database_bytes,
        dbSizeInUse=v3.database_bytes_in_use,
        isLearner=is_learner(member),
    )


def checksum(store: Mvcc) -> int:
    """Compute a checksum of the database contents, excluding the consistent index."""
    crc = 0
    bucket = b""
    for write in sorted(changes(store), key=lambda change: (change.bucket, change.key)):
        if write.bucket != bucket:
            bucket = write.bucket
            crc = crc32c.extend(crc, bucket)
        if write.key != CONSISTENT_INDEX:
            crc = crc32c.extend(crc32c.extend(crc, write.key), write.value or b"")
    return crc


def member_list(member: Member) -> MemberListResponse:
    """List the members."""
    return MemberListResponse(
        header=header(member, revision=0),
        members=members(member),
    )


def members(member: Member) -> tuple[ListedMember, ...]:
    """Return all members known to this one."""
    return tuple(map(to_listed_member, cluster.members(member.store)))


def to_listed_member(member: ClusterMember) -> ListedMember:
    """Convert a member to its representation in a response."""
    return ListedMember(
        member.id, member.name, member.peer_urls, member.client_urls, member.is_learner
    )
