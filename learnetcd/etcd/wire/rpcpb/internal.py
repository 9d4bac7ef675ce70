"""A v3 request as stored in the log: the data of an entry created by the v3 API.

    22 06 0a 01 61 12 01 31   a2 06 0a 08 87 c8 da a3 9d d1 e8 f7 3e
    put                       header
          0a 01 61 12 01 31         08 87 c8 ...
          key a    value 1          ID, which the member uses to find the waiting client

Exactly one request field is set. A v2 entry always starts with 08, and this message never does.

Source: etcd 3.4 etcdserver/etcdserverpb/raft_internal.proto.
"""

from enum import EnumMeta

from learnetcd.etcd.wire.proto3 import (
    BYTES,
    STRING,
    UINT64,
    Message,
    Presence,
    Scalar,
    field,
    field_specs_of,
    union,
)
from learnetcd.etcd.wire.rpcpb import auth, kv, lease, maintenance
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class RequestHeader(Message):
    """Where a request came from."""

    ID: int = field(1, UINT64)
    username: str = field(2, STRING)
    auth_revision: int = field(3, UINT64)
    """The revision of the member's auth store when it accepted the request."""


@fast_dataclass(frozen=True, slots=True)
class InternalAuthenticateRequest(Message):
    """Replicates a client's new token to every member. The password is kept out of the log."""

    name: str = field(1, STRING)
    password: str = field(2, STRING)
    simple_token: str = field(3, STRING)


@fast_dataclass(frozen=True, slots=True)
class InternalRaftRequest(Message):
    """The data of a v3 log entry."""

    ID: int = field(1, UINT64)
    """Not written by etcd 3.4: see `header`."""
    v2: bytes | None = union(2, BYTES)
    """An encoded v2 request. Not written by etcd 3.4."""
    range: kv.RangeRequest | None = union(3, kv.RangeRequest)
    """Not written by etcd 3.4."""
    put: kv.PutRequest | None = union(4, kv.PutRequest)
    delete_range: kv.DeleteRangeRequest | None = union(5, kv.DeleteRangeRequest)
    txn: kv.TxnRequest | None = union(6, kv.TxnRequest)
    compaction: kv.CompactionRequest | None = union(7, kv.CompactionRequest)
    lease_grant: lease.LeaseGrantRequest | None = union(8, lease.LeaseGrantRequest)
    lease_revoke: lease.LeaseRevokeRequest | None = union(9, lease.LeaseRevokeRequest)
    alarm: maintenance.AlarmRequest | None = union(10, maintenance.AlarmRequest)
    lease_checkpoint: lease.LeaseCheckpointRequest | None = union(11, lease.LeaseCheckpointRequest)
    header: RequestHeader | None = field(100, RequestHeader)
    auth_enable: auth.AuthEnableRequest | None = union(1000, auth.AuthEnableRequest)
    auth_disable: auth.AuthDisableRequest | None = union(1011, auth.AuthDisableRequest)
    authenticate: InternalAuthenticateRequest | None = union(1012, InternalAuthenticateRequest)
    auth_user_add: auth.AuthUserAddRequest | None = union(1100, auth.AuthUserAddRequest)
    auth_user_delete: auth.AuthUserDeleteRequest | None = union(1101, auth.AuthUserDeleteRequest)
    auth_user_get: auth.AuthUserGetRequest | None = union(1102, auth.AuthUserGetRequest)
    auth_user_change_password: auth.AuthUserChangePasswordRequest | None = union(
        1103, auth.AuthUserChangePasswordRequest
    )
    auth_user_grant_role: auth.AuthUserGrantRoleRequest | None = union(
        1104, auth.AuthUserGrantRoleRequest
    )
    auth_user_revoke_role: auth.AuthUserRevokeRoleRequest | None = union(
        1105, auth.AuthUserRevokeRoleRequest
    )
    auth_user_list: auth.AuthUserListRequest | None = union(1106, auth.AuthUserListRequest)
    auth_role_list: auth.AuthRoleListRequest | None = union(1107, auth.AuthRoleListRequest)
    auth_role_add: auth.AuthRoleAddRequest | None = union(1200, auth.AuthRoleAddRequest)
    auth_role_delete: auth.AuthRoleDeleteRequest | None = union(1201, auth.AuthRoleDeleteRequest)
    auth_role_get: auth.AuthRoleGetRequest | None = union(1202, auth.AuthRoleGetRequest)
    auth_role_grant_permission: auth.AuthRoleGrantPermissionRequest | None = union(
        1203, auth.AuthRoleGrantPermissionRequest
    )
    auth_role_revoke_permission: auth.AuthRoleRevokePermissionRequest | None = union(
        1204, auth.AuthRoleRevokePermissionRequest
    )


FIELDS: dict[type[Message], str] = {
    row.type: row.name
    for row in field_specs_of(InternalRaftRequest)
    if row.presence is Presence.UNION and not isinstance(row.type, Scalar | EnumMeta)
}
"""The name of the field that holds each type of request."""


def inner_request(written: InternalRaftRequest) -> Message | None:
    """The wrapped request, or None if this version does not recognize it."""
    for name in FIELDS.values():
        request: Message | None = getattr(written, name)
        if request is not None:
            return request
    return None
