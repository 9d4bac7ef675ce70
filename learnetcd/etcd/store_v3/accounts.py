"""Accounts: v3 users and roles, and whether authentication is enabled.

    role add clerk                             revision 2
    role grant-permission clerk read /jobs     revision 3
    user add alice                             revision 4
    user grant-role alice clerk                revision 5
    auth enable                                clients need the name of a user from now on

Like keys, accounts change only through the log, so they are identical on all members. They have
their own revision, the *auth revision*, which every change increments. It lets a member detect a
request that was authenticated before a change but applied after it.

**Tokens.** A user exchanges a password for a token and sends it with each request. A token ends
with the index of its log entry, which makes it unique. Tokens are not stored with the accounts;
each server keeps them for as long as they are in use.

Source: etcd 3.4 auth/store.go, auth/simple_token.go.
"""

from dataclasses import replace

from learnetcd.etcd.store_v3.account_rules import (
    ADD_ROLE,
    ADD_USER,
    ENABLE_AUTH,
    FIND_ROLE,
    FIND_USER,
    KEEP_ROOT,
    LOG_IN,
    REVOKE_PERMISSION,
    REVOKE_ROLE,
    ROOT,
    GrantedFacts,
    LogInFacts,
    NameFacts,
    RemovalFacts,
    RootFacts,
    require,
)
from learnetcd.etcd.store_v3.passwords import password_hash
from learnetcd.etcd.store_v3.permissions import with_permission
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.auth import Permission, Role, User, UserAddOptions
from learnetcd.etcd.wire.rpcpb.internal import InternalAuthenticateRequest
from learnetcd.etcd.wire.rpcpb.values import Response, ResponseHeader
from learnetcd.util.text import bytes_to_text, text_to_bytes

FIRST_REVISION = 1


class Accounts:
    """The users and roles of a cluster.

    Invariants: names are non-empty; a user's roles and a role's permissions are sorted; while
    authentication is enabled, the root user exists and has the root role.
    """

    __slots__ = ("enabled", "revision", "roles", "users")

    def __init__(self) -> None:
        self.enabled = False
        """Whether clients must authenticate."""
        self.revision = FIRST_REVISION
        self.users: SortedMap[bytes, User] = SortedMap()
        self.roles: SortedMap[bytes, Role] = SortedMap()

    @property
    def is_new(self) -> bool:
        """Whether the accounts have never been modified."""
        return self.revision == FIRST_REVISION

    def apply(self, request: Message, header: ResponseHeader, index: int) -> Message:
        """Apply the request in the log entry at `index`, or raise `RuleViolationError`.

        `header` is used in the response.
        """
        match request:
            case auth.AuthUserGetRequest():
                return auth.AuthUserGetResponse(header, self.user(request.name).roles)
            case auth.AuthUserListRequest():
                return auth.AuthUserListResponse(header, decode_names(self.users))
            case auth.AuthRoleGetRequest():
                return auth.AuthRoleGetResponse(header, self.role(request.role).keyPermission)
            case auth.AuthRoleListRequest():
                return auth.AuthRoleListResponse(header, decode_names(self.roles))
            case InternalAuthenticateRequest():
                self.log_in(request.name)
                token = f"{request.simple_token}.{index}"
                return auth.AuthenticateResponse(header, token)
        self.change(request, index)
        return RESPONSE_TYPES[type(request)](header)

    def change(self, request: Message, index: int) -> None:
        """Apply a request that modifies the accounts."""
        match request:
            case auth.AuthEnableRequest():
                self.enable()
            case auth.AuthDisableRequest():
                self.disable()
            case auth.AuthUserAddRequest():
                self.add_user(request, index)
            case auth.AuthUserDeleteRequest():
                self.delete_user(request.name)
            case auth.AuthUserChangePasswordRequest():
                self.change_password(request, index)
            case auth.AuthUserGrantRoleRequest():
                self.grant_role(request.user, request.role)
            case auth.AuthUserRevokeRoleRequest():
                self.revoke_role(request.name, request.role)
            case auth.AuthRoleAddRequest():
                self.add_role(request.name)
            case auth.AuthRoleDeleteRequest():
                self.delete_role(request.role)
            case auth.AuthRoleGrantPermissionRequest():
                self.grant_permission(request.name, request.perm or Permission())
            case auth.AuthRoleRevokePermissionRequest():
                self.revoke_permission(request)
            case _:
                raise AssertionError(f"{request} is not about users and roles")

    # -- on and off ---------------------------------------------------------------------------

    def enable(self) -> None:
        """Enable authentication. This does not increment the auth revision."""
        root = self.users.get(ROOT.encode())
        has_role = root is not None and ROOT in root.roles
        require(ENABLE_AUTH, RootFacts(root is not None, has_role))
        self.enabled = True

    def disable(self) -> None:
        """Disable authentication."""
        if self.enabled:
            self.enabled = False
            self.revision += 1

    def protect_root(self, description: str, *, is_of_root: bool) -> None:
        """Reject the removal of anything that authentication depends on."""
        require(KEEP_ROOT, RemovalFacts(self.enabled, description, is_of_root))

    # -- users --------------------------------------------------------------------------------

    def user(self, name: str) -> User:
        """Look up a user, raising `RuleViolationError` if there is none."""
        user = self.users.get(text_to_bytes(name))
        require(FIND_USER, NameFacts(name, user is not None))
        assert user is not None
        return user

    def log_in(self, name: str) -> None:
        """Reject a token request unless authentication is on and the user has a password."""
        user = self.users.get(text_to_bytes(name))
        has_password = user is not None and not has_no_password(user)
        require(LOG_IN, LogInFacts(name, self.enabled, has_password))

    def add_user(self, request: auth.AuthUserAddRequest, index: int) -> None:
        """Create a user with no roles."""
        name = request.name
        options = request.options or UserAddOptions()
        require(ADD_USER, NameFacts(name, self.users.get(text_to_bytes(name)) is not None))
        password = b""
        if not options.no_password:
            password = password_hash(request.password, request.hashedPassword, name, index)
        self.put_user(User(text_to_bytes(name), password, options=options))

    def change_password(self, request: auth.AuthUserChangePasswordRequest, index: int) -> None:
        """Change a user's password, unless the user has the `no_password` option."""
        user = self.user(request.name)
        password = b""
        if not has_no_password(user):
            password = password_hash(request.password, request.hashedPassword, request.name, index)
        self.put_user(replace(user, password=password))

    def delete_user(self, name: str) -> None:
        """Delete a user."""
        self.protect_root("the user root", is_of_root=name == ROOT)
        del self.users[self.user(name).name]
        self.revision += 1

    def grant_role(self, name: str, role: str) -> None:
        """Grant a role to a user. The role must exist, unless it is root."""
        user = self.user(name)
        if role != ROOT:
            self.role(role)  # raises if there is no such role
        if role not in user.roles:
            roles = sorted((*user.roles, role), key=text_to_bytes)
            self.put_user(replace(user, roles=tuple(roles)))

    def revoke_role(self, name: str, role: str) -> None:
        """Revoke a role from a user."""
        self.protect_root("the user root's role", is_of_root=name == role == ROOT)
        user = self.user(name)
        require(REVOKE_ROLE, GrantedFacts(role, name, role in user.roles))
        self.put_user(without_role(user, role))

    def revoked_since(self, earlier: Accounts) -> list[str]:
        """The users whose tokens are no longer valid. Even the same password gets a new hash."""
        revoked = []
        for name, user in earlier.users:
            current = self.users.get(name)
            if not self.enabled or current is None or current.password != user.password:
                revoked.append(bytes_to_text(name))
        return revoked

    def put_user(self, user: User) -> None:
        """Store a new or updated user."""
        self.users[user.name] = user
        self.revision += 1

    # -- roles --------------------------------------------------------------------------------

    def role(self, name: str) -> Role:
        """Look up a role, raising `RuleViolationError` if there is none."""
        role = self.roles.get(text_to_bytes(name))
        require(FIND_ROLE, NameFacts(name, role is not None))
        assert role is not None
        return role

    def roles_of(self, user: User) -> list[Role]:
        """Return those of a user's roles that exist."""
        roles = (self.roles.get(text_to_bytes(name)) for name in user.roles)
        return [role for role in roles if role is not None]

    def add_role(self, name: str) -> None:
        """Create a role with no permissions."""
        require(ADD_ROLE, NameFacts(name, self.roles.get(text_to_bytes(name)) is not None))
        self.put_role(Role(text_to_bytes(name)))

    def delete_role(self, name: str) -> None:
        """Delete a role and revoke it from all users."""
        self.protect_root("the role root", is_of_root=name == ROOT)
        del self.roles[self.role(name).name]
        for key, user in list(self.users):
            if name in user.roles:
                self.users[key] = without_role(user, name)
        self.revision += 1

    def grant_permission(self, name: str, permission: Permission) -> None:
        """Grant a role access to a key range, or change the type of its existing access."""
        role = self.role(name)
        self.put_role(replace(role, keyPermission=with_permission(role.keyPermission, permission)))

    def revoke_permission(self, request: auth.AuthRoleRevokePermissionRequest) -> None:
        """Revoke a role's permission for exactly this range."""
        role = self.role(request.role)
        keys = (request.key, request.range_end)
        remaining = tuple(
            permission
            for permission in role.keyPermission
            if (permission.key, permission.range_end) != keys
        )
        is_granted = len(remaining) < len(role.keyPermission)
        facts = GrantedFacts(format_bytes(request.key), request.role, is_granted)
        require(REVOKE_PERMISSION, facts)
        self.put_role(replace(role, keyPermission=remaining))

    def put_role(self, role: Role) -> None:
        """Store a new or updated role."""
        self.roles[role.name] = role
        self.revision += 1

    def content(self) -> tuple[object, ...]:
        """Return the complete state, for computing a digest."""
        return self.enabled, self.revision, list(self.users), list(self.roles)

    def fork(self) -> Accounts:
        """Return a copy-on-write fork."""
        copy = Accounts.__new__(Accounts)
        copy.enabled = self.enabled
        copy.revision = self.revision
        copy.users = self.users.fork()
        copy.roles = self.roles.fork()
        return copy


RESPONSE_TYPES: dict[type[Message], type[Response]] = {
    auth.AuthEnableRequest: auth.AuthEnableResponse,
    auth.AuthDisableRequest: auth.AuthDisableResponse,
    auth.AuthUserAddRequest: auth.AuthUserAddResponse,
    auth.AuthUserDeleteRequest: auth.AuthUserDeleteResponse,
    auth.AuthUserChangePasswordRequest: auth.AuthUserChangePasswordResponse,
    auth.AuthUserGrantRoleRequest: auth.AuthUserGrantRoleResponse,
    auth.AuthUserRevokeRoleRequest: auth.AuthUserRevokeRoleResponse,
    auth.AuthRoleAddRequest: auth.AuthRoleAddResponse,
    auth.AuthRoleDeleteRequest: auth.AuthRoleDeleteResponse,
    auth.AuthRoleGrantPermissionRequest: auth.AuthRoleGrantPermissionResponse,
    auth.AuthRoleRevokePermissionRequest: auth.AuthRoleRevokePermissionResponse,
}
"""The response type for each modifying request. These responses contain only a header."""


def decode_names(accounts: SortedMap[bytes, User] | SortedMap[bytes, Role]) -> tuple[str, ...]:
    """The names of all users, or of all roles, in order."""
    return tuple(bytes_to_text(name) for name, _ in accounts)


def has_no_password(user: User) -> bool:
    """Whether a user has no password and authenticates only by certificate."""
    return user.options is not None and user.options.no_password


def without_role(user: User, role: str) -> User:
    """Return a copy of the user without this role."""
    return replace(user, roles=tuple(name for name in user.roles if name != role))
