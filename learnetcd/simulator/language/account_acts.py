"""The arguments of the v3 commands for users, roles and authentication.

    v3 user S1 add alice                               AuthUserAddRequest
    v3 role S1 grant-permission clerk write a to c     AuthRoleGrantPermissionRequest
    v3 auth S1 enable                                  AuthEnableRequest
    v3 put S1 a=1 as:alice                             a put, sent by alice

Simulated users have no passwords. A client states its name, and the member trusts it.
"""

from __future__ import annotations

from learnetcd.core.member.api_v3.v3_request import AboutAccounts
from learnetcd.core.wire.rpcpb import auth
from learnetcd.core.wire.rpcpb.auth import Permission, PermissionType, UserAddOptions
from learnetcd.simulator.language.v3_acts import KEYS, Found, Read, keys

NAME = r"(?P<name>[^ ]+)"
USER = (
    rf"(?P<verb>add|delete) {NAME}"
    r"|(?P<change>grant|revoke)-role (?P<user>[^ ]+) (?P<role>[^ ]+)"
)
KIND = "(?P<kind>read|write|readwrite)"
ROLE = (
    rf"(?P<verb>add|delete) {NAME}"
    rf"|(?P<change>grant|revoke)-permission (?P<role>[^ ]+)(?: {KIND})? {KEYS}"
)


def user(found: Found) -> AboutAccounts:
    """`add alice`, `delete alice`, `grant-role alice clerk`, `revoke-role alice clerk`."""
    if found["change"] == "grant":
        return auth.AuthUserGrantRoleRequest(found["user"], found["role"])
    if found["change"] == "revoke":
        return auth.AuthUserRevokeRoleRequest(found["user"], found["role"])
    if found["verb"] == "delete":
        return auth.AuthUserDeleteRequest(found["name"])
    return auth.AuthUserAddRequest(found["name"], options=UserAddOptions(no_password=True))


def role(found: Found) -> AboutAccounts:
    """`add clerk`, `grant-permission clerk write a to c`, `revoke-permission clerk a to c`."""
    if found["change"] == "grant":
        kind = PermissionType[(found["kind"] or "readwrite").upper()]
        return auth.AuthRoleGrantPermissionRequest(found["role"], Permission(kind, *keys(found)))
    if found["change"] == "revoke":
        return auth.AuthRoleRevokePermissionRequest(found["role"], *keys(found))
    if found["verb"] == "delete":
        return auth.AuthRoleDeleteRequest(found["name"])
    return auth.AuthRoleAddRequest(found["name"])


def switch(found: Found) -> AboutAccounts:
    """`enable` or `disable`."""
    is_on = found["verb"] == "enable"
    return auth.AuthEnableRequest() if is_on else auth.AuthDisableRequest()


FORMS: tuple[tuple[str, str, str, str, Read], ...] = (
    ("v3 user S1 add alice", "add a user (also: delete alice, grant-role alice clerk, "
     "revoke-role alice clerk)", "user", USER, user),
    ("v3 role S1 add clerk", "add a role (also: delete clerk, grant-permission clerk write a to c, "
     "revoke-permission clerk a to c)", "role", ROLE, role),
    ("v3 auth S1 enable", "enable or disable authentication; v3 requests then end in `as:alice`",
     "auth", "(?P<verb>enable|disable)", switch),
)  # fmt: skip
"""As in `v3_acts`."""
