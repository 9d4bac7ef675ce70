"""The Auth service: users, their roles, and the keys that each role may read or write.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto, auth/authpb/auth.proto.
"""

from enum import IntEnum

from learnetcd.etcd.wire.proto3 import BOOL, BYTES, STRING, UINT64, Message, field, repeated
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.util.fast_dataclass import fast_dataclass

# --- database records ---------------------------------------------------------------------------


class PermissionType(IntEnum):
    """What a role may do with a range of keys."""

    READ = 0
    WRITE = 1
    READWRITE = 2


@fast_dataclass(frozen=True, slots=True)
class Permission(Message):
    """Access to a key range, which is specified as in `RangeRequest`."""

    permType: PermissionType = field(1, PermissionType)
    key: bytes = field(2, BYTES)
    range_end: bytes = field(3, BYTES)


@fast_dataclass(frozen=True, slots=True)
class UserAddOptions(Message):
    """How a user authenticates."""

    no_password: bool = field(1, BOOL)
    """Whether the user is identified only by the name in a client certificate."""


@fast_dataclass(frozen=True, slots=True)
class User(Message):
    """A record in the `authUsers` bucket."""

    name: bytes = field(1, BYTES)
    password: bytes = field(2, BYTES)
    """The bcrypt hash of the password."""
    roles: tuple[str, ...] = repeated(3, STRING)
    options: UserAddOptions | None = field(4, UserAddOptions)


@fast_dataclass(frozen=True, slots=True)
class Role(Message):
    """A record in the `authRoles` bucket."""

    name: bytes = field(1, BYTES)
    keyPermission: tuple[Permission, ...] = repeated(2, Permission)


# --- requests and responses ---------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class AuthEnableRequest(Message):
    """Enable authentication."""


@fast_dataclass(frozen=True, slots=True)
class AuthEnableResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthDisableRequest(Message):
    """Disable authentication."""


@fast_dataclass(frozen=True, slots=True)
class AuthDisableResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthStatusRequest(Message):
    """Ask whether authentication is enabled (since etcd 3.5)."""


@fast_dataclass(frozen=True, slots=True)
class AuthStatusResponse(Response):
    """Whether authentication is enabled, and the revision of the users and roles."""

    enabled: bool = field(2, BOOL)
    authRevision: int = field(3, UINT64)


@fast_dataclass(frozen=True, slots=True)
class AuthenticateRequest(Message):
    """Exchange a user name and password for a token."""

    name: str = field(1, STRING)
    password: str = field(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthenticateResponse(Response):
    """The token, which the client sends with each request."""

    token: str = field(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserAddRequest(Message):
    """Add a user."""

    name: str = field(1, STRING)
    password: str = field(2, STRING)
    options: UserAddOptions | None = field(3, UserAddOptions)
    hashedPassword: str = field(4, STRING)
    """Base64-encoded and set by the server, as in etcd 3.5 and later. etcd 3.4 ignores it."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserAddResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserGetRequest(Message):
    """Get a user's roles."""

    name: str = field(1, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserGetResponse(Response):
    """The user's roles."""

    roles: tuple[str, ...] = repeated(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserListRequest(Message):
    """List the names of all users."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserListResponse(Response):
    """All users."""

    users: tuple[str, ...] = repeated(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserDeleteRequest(Message):
    """Delete a user."""

    name: str = field(1, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserDeleteResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserChangePasswordRequest(Message):
    """Change a user's password."""

    name: str = field(1, STRING)
    password: str = field(2, STRING)
    hashedPassword: str = field(3, STRING)
    """As in `AuthUserAddRequest`."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserChangePasswordResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserGrantRoleRequest(Message):
    """Grant a role to a user."""

    user: str = field(1, STRING)
    role: str = field(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserGrantRoleResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthUserRevokeRoleRequest(Message):
    """Revoke a role from a user."""

    name: str = field(1, STRING)
    role: str = field(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthUserRevokeRoleResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthRoleAddRequest(Message):
    """Add a role."""

    name: str = field(1, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleAddResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthRoleGetRequest(Message):
    """Get a role's permissions."""

    role: str = field(1, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleGetResponse(Response):
    """The role's permissions."""

    perm: tuple[Permission, ...] = repeated(2, Permission)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleListRequest(Message):
    """List the names of all roles."""


@fast_dataclass(frozen=True, slots=True)
class AuthRoleListResponse(Response):
    """All roles."""

    roles: tuple[str, ...] = repeated(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleDeleteRequest(Message):
    """Delete a role."""

    role: str = field(1, STRING)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleDeleteResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthRoleGrantPermissionRequest(Message):
    """Grant a role permission to read or write a key range."""

    name: str = field(1, STRING)
    perm: Permission | None = field(2, Permission)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleGrantPermissionResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class AuthRoleRevokePermissionRequest(Message):
    """Revoke a role's permission for exactly this key range."""

    role: str = field(1, STRING)
    key: bytes = field(2, BYTES)
    range_end: bytes = field(3, BYTES)


@fast_dataclass(frozen=True, slots=True)
class AuthRoleRevokePermissionResponse(Response):
    """An acknowledgment that the request succeeded."""
