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

from __future__ import annotations

import json
import re
from typing import Any

from learnetcd.etcd.api.accounts import Names, Permissions, Role, User
from learnetcd.fast_dataclass import fast_dataclass


class Refused(Exception):
    """A rejected request, with the HTTP status and the reason."""

    def __init__(self, status: int, words: str) -> None:
        """Store the status and the error message."""
        super().__init__(words)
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
    permissions: Permissions
    grant: Permissions
    revoke: Permissions


# -- reading ----------------------------------------------------------------------------------


def user_change(body: bytes) -> UserChange:
    """Parse a user change, raising `Refused` if it is malformed."""
    document = object_in(body)
    return UserChange(
        text(document, "user"),
        text(document, "password"),
        texts(document, "roles"),
        texts(document, "grant"),
        texts(document, "revoke"),
    )


def role_change(body: bytes) -> RoleChange:
    """Parse a role change, raising `Refused` if it is malformed."""
    document = object_in(body)
    return RoleChange(
        text(document, "role"),
        permissions(document, "permissions"),
        permissions(document, "grant"),
        permissions(document, "revoke"),
    )


JsonObject = dict[str, Any]
"""A JSON object with lowercase keys."""


def object_in(body: bytes) -> JsonObject:
    """Parse the JSON object at the start of a body."""
    try:
        value, _ = json.JSONDecoder().raw_decode(body.decode("utf-8", "replace").lstrip(" \t\r\n"))
    except (ValueError, RecursionError):
        raise Refused(400, INVALID) from None
    return as_object(value)


def as_object(value: object) -> JsonObject:
    """Validate an object and lowercase its keys. Null counts as an empty object."""
    if not isinstance(value, dict | None):
        raise Refused(400, INVALID)
    return {name.lower(): one for name, one in (value or {}).items()}


def text(document: JsonObject, name: str) -> str:
    """Return a string field, or "" if it is missing."""
    value = document.get(name)
    if not isinstance(value, str | None):
        raise Refused(400, INVALID)
    return _HALF_CHARACTERS.sub("\ufffd", value or "")


_HALF_CHARACTERS = re.compile("[\ud800-\udfff]")
"""Lone surrogates, which JSON can express but UTF-8 cannot encode."""


def texts(document: JsonObject, name: str) -> Names:
    """Return a field that holds a list of strings, or None if it is missing."""
    value = document.get(name)
    if value is None:
        return None
    if not isinstance(value, list):
        raise Refused(400, INVALID)
    return tuple(text({name: one}, name) for one in value)


def permissions(document: JsonObject, name: str) -> Permissions:
    """The patterns for reading and writing."""
    kv = as_object(as_object(document.get(name)).get("kv"))
    return Permissions(texts(kv, "read"), texts(kv, "write"))


# -- changing ---------------------------------------------------------------------------------


def changed_user(known: User, change: UserChange, hash: str) -> User:
    """Return the updated user. `hash` is the new password's hash, or the existing one."""
    roles = set(known.roles or ())
    for name in change.grant or ():
        if name in roles:
            raise conflict(f"Granting duplicate role {name} for user {known.name}")
        roles.add(name)
    for name in change.revoke or ():
        if name not in roles:
            raise conflict(f"Revoking ungranted role {name} for user {known.name}")
        roles.remove(name)
    after = User(known.name, hash, tuple(sorted(roles)))
    if after == known:
        how = "Use grant/revoke/password to update the user."
        raise Refused(400, f"auth: User not updated. {how}")
    return after


def changed_role(known: Role, change: RoleChange) -> Role:
    """The role after a change."""
    after = Role(
        known.name,
        Permissions(
            changed(known.permissions.read, change.grant.read, change.revoke.read, "read"),
            changed(known.permissions.write, change.grant.write, change.revoke.write, "write"),
        ),
    )
    if after == known:
        raise Refused(400, "auth: Role not updated. Use grant/revoke to update the role.")
    return after


def changed(known: Names, granted: Names, revoked: Names, what: str) -> Names:
    """The patterns after a change."""
    patterns = set(known or ())
    for pattern in granted or ():
        if pattern in patterns:
            raise conflict(f"Granting duplicate {what} permission {pattern}")
        patterns.add(pattern)
    return tuple(sorted(patterns - set(revoked or ())))


def conflict(message: str) -> Refused:
    """Build the error for a change that conflicts with the account's current state."""
    return Refused(409, f"auth: {message}")
