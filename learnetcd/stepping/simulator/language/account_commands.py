"""The arguments of the v3 commands for users, roles and authentication.

    v3 user S1 add alice                               AuthUserAddRequest
    v3 role S1 grant-permission clerk write a to c     AuthRoleGrantPermissionRequest
    v3 auth S1 enable                                  AuthEnableRequest
    v3 put S1 a=1 as:alice                             a put, sent by alice

Simulated users have no passwords. A client states its name, and the member trusts it.
"""

from learnetcd.etcd.member.api_v3.v3_request import AccountRequest
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.auth import Permission, PermissionType, UserAddOptions
from learnetcd.stepping.simulator.language.v3_commands import (
    KEYS,
    RegexMatch,
    RequestForm,
    parse_key_range,
)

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


def parse_user(match: RegexMatch) -> AccountRequest:
    """Parse `add alice`, `delete alice`, `grant-role alice clerk`, `revoke-role alice clerk`."""
    if match["change"] == "grant":
        return auth.AuthUserGrantRoleRequest(match["user"], match["role"])
    if match["change"] == "revoke":
        return auth.AuthUserRevokeRoleRequest(match["user"], match["role"])
    if match["verb"] == "delete":
        return auth.AuthUserDeleteRequest(match["name"])
    return auth.AuthUserAddRequest(match["name"], options=UserAddOptions(no_password=True))


def parse_role(match: RegexMatch) -> AccountRequest:
    """Parse `add clerk`, `grant-permission clerk write a to c`, `revoke-permission clerk a`."""
    if match["change"] == "grant":
        kind = match["kind"] or "readwrite"
        permission = Permission(PermissionType[kind.upper()], *parse_key_range(match))
        return auth.AuthRoleGrantPermissionRequest(match["role"], permission)
    if match["change"] == "revoke":
        return auth.AuthRoleRevokePermissionRequest(match["role"], *parse_key_range(match))
    if match["verb"] == "delete":
        return auth.AuthRoleDeleteRequest(match["name"])
    return auth.AuthRoleAddRequest(match["name"])


def parse_auth_switch(match: RegexMatch) -> AccountRequest:
    """Parse `enable` or `disable`."""
    is_on = match["verb"] == "enable"
    return auth.AuthEnableRequest() if is_on else auth.AuthDisableRequest()


FORMS: tuple[RequestForm, ...] = (
    RequestForm("v3 user S1 add alice",
         "add a user (also: delete alice, grant-role alice clerk, revoke-role alice clerk)",
         "user", USER, parse_user),
    RequestForm("v3 role S1 add clerk",
         "add a role (also: delete clerk, grant-permission clerk write a to c, "
         "revoke-permission clerk a to c)",
         "role", ROLE, parse_role),
    RequestForm("v3 auth S1 enable",
         "enable or disable authentication; v3 requests then end in `as:alice`",
         "auth", "(?P<verb>enable|disable)", parse_auth_switch),
)  # fmt: skip
