"""Account changes: parsing a user or role change from JSON, and applying it.

    {"user":"alice","password":"secret"}                    make a user, or change the password
    {"user":"alice","grant":["clerk"],"revoke":["boss"]}    change the roles of a user
    {"role":"clerk","permissions":{"kv":{"read":["/pub/*"],"write":[]}}}        make a role
    {"role":"clerk","grant":{"kv":{"read":["/more"]}}}      change the rights of a role

Granting something that the account already has is an error, as is revoking a role that the user
does not have. Revoking a pattern that a role does not have is ignored, but a change that has no
effect at all is rejected.

Source: etcd 3.4 etcdserver/api/v2auth/auth.go (merge, Grant, Revoke); Go's encoding/json, which
matches names case-insensitively and ignores anything after the first value.
"""

import json
import re
from typing import Any

from learnetcd.etcd.api_v2.accounts import Names, Permissions, Role, User
from learnetcd.util.fast_dataclass import fast_dataclass


class AuthHttpError(Exception):
    """A rejected request, with the HTTP status and the reason."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


INVALID = "Invalid JSON in request body."


@fast_dataclass(frozen=True, slots=True)
class UserChange:
    """A requested change to a user."""

    name: str
    password: str
    roles: Names
    grant: Names
    revoke: Names


@fast_dataclass(frozen=True, slots=True)
class RoleChange:
    """A requested change to a role."""

    name: str
    permissions_field: Permissions
    """The request's `permissions`, with which a new role starts."""
    grant: Permissions
    revoke: Permissions


# -- reading ----------------------------------------------------------------------------------


def parse_user_change(body: bytes) -> UserChange:
    """Parse a user change, raising `AuthHttpError` if it is malformed."""
    document = parse_object(body)
    return UserChange(
        string_field(document, "user"),
        string_field(document, "password"),
        string_list_field(document, "roles"),
        string_list_field(document, "grant"),
        string_list_field(document, "revoke"),
    )


def parse_role_change(body: bytes) -> RoleChange:
    """Parse a role change, raising `AuthHttpError` if it is malformed."""
    document = parse_object(body)
    return RoleChange(
        string_field(document, "role"),
        permissions_field(document, "permissions"),
        permissions_field(document, "grant"),
        permissions_field(document, "revoke"),
    )


JsonObject = dict[str, Any]
"""A JSON object with lowercase keys."""


def parse_object(body: bytes) -> JsonObject:
    """Parse the JSON object at the start of a body."""
    try:
        value, _ = json.JSONDecoder().raw_decode(body.decode("utf-8", "replace").lstrip(" \t\r\n"))
    except ValueError, RecursionError:
        raise AuthHttpError(400, INVALID) from None
    return as_object(value)


def as_object(value: object) -> JsonObject:
    """Validate an object and lowercase its keys. Null counts as an empty object."""
    if not isinstance(value, dict | None):
        raise AuthHttpError(400, INVALID)
    return {name.lower(): item for name, item in (value or {}).items()}


def string_field(document: JsonObject, name: str) -> str:
    """Return a string field, or "" if it is missing."""
    return _as_string(document.get(name))


def _as_string(value: object) -> str:
    """Validate a string. Null counts as an empty one."""
    if not isinstance(value, str | None):
        raise AuthHttpError(400, INVALID)
    return _LONE_SURROGATES.sub("\ufffd", value or "")


_LONE_SURROGATES = re.compile("[\ud800-\udfff]")
"""Lone surrogates, which JSON can express but UTF-8 cannot encode."""


def string_list_field(document: JsonObject, name: str) -> Names:
    """Return a field that holds a list of strings, or None if it is missing."""
    value = document.get(name)
    if value is None:
        return None
    if not isinstance(value, list):
        raise AuthHttpError(400, INVALID)
    return tuple(_as_string(item) for item in value)


def permissions_field(document: JsonObject, name: str) -> Permissions:
    """Parse a field of the form `{"kv":{"read":[...],"write":[...]}}`."""
    kv = as_object(as_object(document.get(name)).get("kv"))
    return Permissions(string_list_field(kv, "read"), string_list_field(kv, "write"))


# -- changing ---------------------------------------------------------------------------------


def apply_user_change(current: User, change: UserChange, hash: str) -> User:
    """Return the updated user. `hash` is the new password's hash, or the existing one."""
    roles = set(current.roles or ())
    for name in change.grant or ():
        if name in roles:
            raise conflict(f"Granting duplicate role {name} for user {current.name}")
        roles.add(name)
    for name in change.revoke or ():
        if name not in roles:
            raise conflict(f"Revoking ungranted role {name} for user {current.name}")
        roles.remove(name)
    after = User(current.name, hash, tuple(sorted(roles)))
    if after == current:
        hint = "Use grant/revoke/password to update the user."
        raise AuthHttpError(400, f"auth: User not updated. {hint}")
    return after


def apply_role_change(current: Role, change: RoleChange) -> Role:
    """Return the updated role."""
    before = current.permissions
    read = apply_pattern_changes(before.read, change.grant.read, change.revoke.read, "read")
    write = apply_pattern_changes(before.write, change.grant.write, change.revoke.write, "write")
    after = Role(current.name, Permissions(read, write))
    if after == current:
        raise AuthHttpError(400, "auth: Role not updated. Use grant/revoke to update the role.")
    return after


def apply_pattern_changes(current: Names, granted: Names, revoked: Names, access: str) -> Names:
    """Return the updated patterns. `access` is "read" or "write", for the error message."""
    patterns = set(current or ())
    for pattern in granted or ():
        if pattern in patterns:
            raise conflict(f"Granting duplicate {access} permission {pattern}")
        patterns.add(pattern)
    return tuple(sorted(patterns - set(revoked or ())))


def conflict(message: str) -> AuthHttpError:
    """Build the error for a change that conflicts with the account's current state."""
    return AuthHttpError(409, f"auth: {message}")
