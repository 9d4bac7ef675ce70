"""The gRPC services: the path, request type and response type of each RPC.

    METHODS["/etcdserverpb.KV/Range"]      RangeRequest -> RangeResponse
    GATEWAY["kv/range"]                    the same, in JSON

An RPC has one request and one response, unless its row specifies `Streaming`. In that case it is a
stream, which continues until the sender closes it.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto and rpc.pb.gw.go; gRPC's health.proto.
"""

import sys
from enum import Flag

from learnetcd.etcd.api_v2.form import quote_raw
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import (
    auth,
    cluster,
    election,
    health,
    kv,
    lease,
    lock,
    maintenance,
    watch,
)
from learnetcd.etcd.wire.rpcpb.errors import Code, Status
from learnetcd.util.fast_dataclass import fast_dataclass


class Streaming(Flag):
    """Which directions of an RPC are streams."""

    NONE = 0
    REQUESTS = 1
    RESPONSES = 2
    BOTH = 3


@fast_dataclass(frozen=True, slots=True)
class Method:
    """One RPC method."""

    path: str
    request: type[Message]
    response: type[Message]
    gateway: tuple[str, ...] = ()
    """Its gateway paths, relative to `/v3/`."""
    streaming: Streaming = Streaming.NONE


def define_rpc(
    name: str, request: type[Message], *gateway: str, streaming: Streaming = Streaming.NONE
) -> Method:
    """Build a table row, finding the response type by name in the request's module."""
    module = sys.modules[request.__module__]
    response: type[Message] = getattr(module, request.__name__.replace("Request", "Response"))
    return Method(path_of(name), request, response, gateway, streaming)


def path_of(name: str) -> str:
    """Return an RPC's path. A name without a package, such as `KV/Range`, is in `etcdserverpb`."""
    return f"/{name}" if "." in name else f"/etcdserverpb.{name}"


ALL = (
    # KV
    define_rpc("KV/Range", kv.RangeRequest, "kv/range"),
    define_rpc("KV/Put", kv.PutRequest, "kv/put"),
    define_rpc("KV/DeleteRange", kv.DeleteRangeRequest, "kv/deleterange"),
    define_rpc("KV/Txn", kv.TxnRequest, "kv/txn"),
    define_rpc("KV/Compact", kv.CompactionRequest, "kv/compaction"),
    # Watch
    define_rpc("Watch/Watch", watch.WatchRequest, "watch", streaming=Streaming.BOTH),
    # Lease
    define_rpc("Lease/LeaseGrant", lease.LeaseGrantRequest, "lease/grant"),
    define_rpc("Lease/LeaseRevoke", lease.LeaseRevokeRequest, "lease/revoke", "kv/lease/revoke"),
    define_rpc(
        "Lease/LeaseKeepAlive",
        lease.LeaseKeepAliveRequest,
        "lease/keepalive",
        streaming=Streaming.BOTH,
    ),
    define_rpc(
        "Lease/LeaseTimeToLive",
        lease.LeaseTimeToLiveRequest,
        "lease/timetolive",
        "kv/lease/timetolive",
    ),
    define_rpc("Lease/LeaseLeases", lease.LeaseLeasesRequest, "lease/leases", "kv/lease/leases"),
    # Cluster
    define_rpc("Cluster/MemberAdd", cluster.MemberAddRequest, "cluster/member/add"),
    define_rpc("Cluster/MemberRemove", cluster.MemberRemoveRequest, "cluster/member/remove"),
    define_rpc("Cluster/MemberUpdate", cluster.MemberUpdateRequest, "cluster/member/update"),
    define_rpc("Cluster/MemberList", cluster.MemberListRequest, "cluster/member/list"),
    define_rpc("Cluster/MemberPromote", cluster.MemberPromoteRequest, "cluster/member/promote"),
    # Maintenance
    define_rpc("Maintenance/Alarm", maintenance.AlarmRequest, "maintenance/alarm"),
    define_rpc("Maintenance/Status", maintenance.StatusRequest, "maintenance/status"),
    define_rpc("Maintenance/Defragment", maintenance.DefragmentRequest, "maintenance/defragment"),
    define_rpc("Maintenance/Hash", maintenance.HashRequest, "maintenance/hash"),
    define_rpc("Maintenance/HashKV", maintenance.HashKVRequest),
    define_rpc(
        "Maintenance/Snapshot",
        maintenance.SnapshotRequest,
        "maintenance/snapshot",
        streaming=Streaming.RESPONSES,
    ),
    define_rpc(
        "Maintenance/MoveLeader", maintenance.MoveLeaderRequest, "maintenance/transfer-leadership"
    ),
    # Auth
    define_rpc("Auth/AuthEnable", auth.AuthEnableRequest, "auth/enable"),
    define_rpc("Auth/AuthDisable", auth.AuthDisableRequest, "auth/disable"),
    define_rpc("Auth/AuthStatus", auth.AuthStatusRequest, "auth/status"),
    define_rpc("Auth/Authenticate", auth.AuthenticateRequest, "auth/authenticate"),
    define_rpc("Auth/UserAdd", auth.AuthUserAddRequest, "auth/user/add"),
    define_rpc("Auth/UserGet", auth.AuthUserGetRequest, "auth/user/get"),
    define_rpc("Auth/UserList", auth.AuthUserListRequest, "auth/user/list"),
    define_rpc("Auth/UserDelete", auth.AuthUserDeleteRequest, "auth/user/delete"),
    define_rpc("Auth/UserChangePassword", auth.AuthUserChangePasswordRequest, "auth/user/changepw"),
    define_rpc("Auth/UserGrantRole", auth.AuthUserGrantRoleRequest, "auth/user/grant"),
    define_rpc("Auth/UserRevokeRole", auth.AuthUserRevokeRoleRequest, "auth/user/revoke"),
    define_rpc("Auth/RoleAdd", auth.AuthRoleAddRequest, "auth/role/add"),
    define_rpc("Auth/RoleGet", auth.AuthRoleGetRequest, "auth/role/get"),
    define_rpc("Auth/RoleList", auth.AuthRoleListRequest, "auth/role/list"),
    define_rpc("Auth/RoleDelete", auth.AuthRoleDeleteRequest, "auth/role/delete"),
    define_rpc("Auth/RoleGrantPermission", auth.AuthRoleGrantPermissionRequest, "auth/role/grant"),
    define_rpc(
        "Auth/RoleRevokePermission", auth.AuthRoleRevokePermissionRequest, "auth/role/revoke"
    ),
    # Locks and elections
    define_rpc("v3lockpb.Lock/Lock", lock.LockRequest, "lock/lock"),
    define_rpc("v3lockpb.Lock/Unlock", lock.UnlockRequest, "lock/unlock"),
    define_rpc("v3electionpb.Election/Campaign", election.CampaignRequest, "election/campaign"),
    define_rpc("v3electionpb.Election/Proclaim", election.ProclaimRequest, "election/proclaim"),
    define_rpc("v3electionpb.Election/Leader", election.LeaderRequest, "election/leader"),
    define_rpc(
        "v3electionpb.Election/Observe",
        election.LeaderRequest,
        "election/observe",
        streaming=Streaming.RESPONSES,
    ),
    define_rpc("v3electionpb.Election/Resign", election.ResignRequest, "election/resign"),
    # Health
    define_rpc("grpc.health.v1.Health/Check", health.HealthCheckRequest),
    define_rpc(
        "grpc.health.v1.Health/Watch", health.HealthCheckRequest, streaming=Streaming.RESPONSES
    ),
)

METHODS = {method.path: method for method in ALL}
GATEWAY = {path: method for method in ALL for path in method.gateway}
SERVICES = {path.split("/")[1] for path in METHODS}


def unknown_method_status(path: str) -> Status:
    """Build gRPC's error for a method that the server does not implement."""
    service, slash, name = path.removeprefix("/").rpartition("/")
    if not slash:  # an odd status code, but it is the one that etcd 3.4's gRPC library sends
        return Status(Code.RESOURCE_EXHAUSTED, f"malformed method name: {quote_raw(path)}")
    if service in SERVICES:
        return Status(Code.UNIMPLEMENTED, f"unknown method {name} for service {service}")
    return Status(Code.UNIMPLEMENTED, f"unknown service {service}")
