"""Accounts: the cluster's users and roles, and their permissions.

    /2/enabled        true
    /2/users/alice    {"user":"alice","password":"$2a$10$...","roles":["clerk"]}
    /2/roles/clerk    {"role":"clerk","permissions":{"kv":{"read":["/pub/*","/one"],"write":[]}}}

A user has roles, and a role has key patterns. A pattern that ends in `*` matches every key with
that prefix; any other pattern matches exactly one key. For example, `/pub/*` allows `/pub/a` and
`/pub/`, but not `/pub`. A recursive request needs a single pattern that matches everything under
its key.

Two roles are special. The `root` role, which is not kept in the store, may do anything.
Unauthenticated clients have the `guest` role. It is created when authentication is enabled and
initially has full access, so that no client is locked out; restricting it should be your next step.

Accounts are kept in the replicated store, so every member has the same accounts and changes them at
the same index.

Source: etcd 3.4 etcdserver/api/v2auth/auth.go.

Differs: an empty pattern in a role matches no key. In etcd, a request that is checked against an
empty pattern fails.
"""

import json
from collections.abc import Iterable

from learnetcd.etcd.member.namespace import AUTH
from learnetcd.etcd.store_v2.event_json import encode_value
from learnetcd.etcd.store_v2.path import child
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import Directory, find, node_of
from learnetcd.util.fast_dataclass import fast_dataclass

ENABLED = "/enabled"
USERS = "/users"
ROLES = "/roles"
"""The paths below `/2`."""

ROOT = "root"
GUEST = "guest"
ALL_KEYS = ("/*",)

Names = tuple[str, ...] | None
"""A list of names; None if the client gave none, which is null in JSON."""


@fast_dataclass(frozen=True, slots=True)
class Permissions:
    """Patterns for the keys that a role may read, and for those that it may write."""

    read: Names = None
    write: Names = None

    def allow(self, key: str, *, recursive: bool, write: bool) -> bool:
        """Whether a pattern matches this key and, if recursive, everything under it."""
        patterns = self.write if write else self.read
        if not patterns:
            return False
        return any(matches(pattern, key, recursive=recursive) for pattern in patterns)

    def __bool__(self) -> bool:
        """Whether there are any patterns."""
        return bool(self.read or self.write)


@fast_dataclass(frozen=True, slots=True)
class Role:
    """A named set of permissions that can be granted to users."""

    name: str
    permissions: Permissions

    def as_dict(self) -> dict[str, object]:
        """Return the fields of etcd's JSON format."""
        patterns = {"read": self.permissions.read, "write": self.permissions.write}
        return {"role": self.name, "permissions": {"kv": patterns}}

    def as_json(self) -> str:
        """Serialize in etcd's JSON format."""
        return encode_value(self.as_dict())


@fast_dataclass(frozen=True, slots=True)
class User:
    """An account with a name, a password and roles."""

    name: str
    hash: str
    """The password hash."""
    roles: Names = None

    def as_json(self) -> str:
        """Serialize in etcd's storage format, the only one that includes the hash."""
        return encode_value({"user": self.name, "password": self.hash, "roles": self.roles})


ROOT_ROLE = Role(ROOT, Permissions(ALL_KEYS, ALL_KEYS))
GUEST_ROLE = Role(GUEST, Permissions(ALL_KEYS, ALL_KEYS))


def matches(pattern: str, key: str, *, recursive: bool) -> bool:
    """Whether a pattern matches a key and, if recursive, everything under it."""
    if pattern.endswith("*"):
        return key.startswith(pattern[:-1])
    return bool(pattern) and key == pattern and not recursive


# -- reading ----------------------------------------------------------------------------------


def is_auth_enabled(store: Store) -> bool:
    """Whether authentication is enabled. This runs on every request, so it must be fast."""
    if store.root.children.get("2") is None:  # there is no `/2` until an account is created
        return False
    return stored_value(store, ENABLED) == "true"


def has_account_directories(store: Store) -> bool:
    """Whether the directories for users and roles have been created."""
    return stored_value(store, ENABLED) is not None  # this key is created after them


def find_user(store: Store, name: str) -> User | None:
    """Look up a user by name."""
    text = stored_value(store, child(USERS, name)) if name else None
    if text is None:
        return None
    document = json.loads(text)
    password = str(document.get("password") or "")
    roles = parse_name_list(document.get("roles"))
    return with_root_role(User(str(document.get("user")), password, roles))


def with_root_role(account: User) -> User:
    """Ensure that the root user has the root role."""
    if account.name != ROOT or ROOT in (account.roles or ()):
        return account
    return User(account.name, account.hash, (*(account.roles or ()), ROOT))


def find_role(store: Store, name: str) -> Role | None:
    """Look up a role by name."""
    if name == ROOT:
        return ROOT_ROLE
    text = stored_value(store, child(ROLES, name)) if name else None
    if text is None:
        return None
    document = json.loads(text)
    kv = (document.get("permissions") or {}).get("kv") or {}
    permissions = Permissions(parse_name_list(kv.get("read")), parse_name_list(kv.get("write")))
    return Role(str(document.get("role")), permissions)


def parse_name_list(value: list[str] | None) -> Names:
    """Convert a JSON list to a tuple."""
    return None if value is None else tuple(value)


def user_names(store: Store) -> list[str]:
    """All users, sorted."""
    return sorted(child_names(store, USERS))


def role_names(store: Store) -> list[str]:
    """All roles, sorted: `root`, and those in the store."""
    return sorted([ROOT, *child_names(store, ROLES)])


def child_names(store: Store, path: str) -> Iterable[str]:
    """Yield the names in a directory, skipping hidden ones (those starting with `_`)."""
    directory = find(store.root, AUTH + path)
    if isinstance(directory, Directory):
        for _, item in directory.children.items():
            node = node_of(item)
            if not node.is_hidden:
                yield node.name


def stored_value(store: Store, path: str) -> str | None:
    """The value at a path below `/2`."""
    item = find(store.root, AUTH + path)
    return None if item is None else node_of(item).value


# -- deciding ---------------------------------------------------------------------------------


def is_root(account: User) -> bool:
    """Whether a user may change the accounts and the members."""
    return ROOT in (account.roles or ())


def may_access(
    store: Store, account: User | None, key: str, *, recursive: bool, write: bool
) -> bool:
    """Whether a user may use a key, and if recursive everything below it. None is a guest."""
    if account is None:
        guests = find_role(store, GUEST)
        # As in etcd, a guest's permission on a key is enough for a recursive request
        # (v2http/client_auth.go, hasGuestAccess).
        return guests is not None and guests.permissions.allow(key, recursive=False, write=write)
    for name in account.roles or ():
        role = find_role(store, name)
        if role is ROOT_ROLE:
            return True
        if role and role.permissions.allow(key, recursive=recursive, write=write):
            return True
    return False
