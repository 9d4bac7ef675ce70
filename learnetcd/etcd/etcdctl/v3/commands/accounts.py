"""Manage v3 users, their roles, and the keys that each role may access.

    $ learnetcd etcdctl user add root:secret           auth can't be enabled without the user root
    $ learnetcd etcdctl auth enable                    from now on, each command needs a user
    $ learnetcd etcdctl --user root:secret role add clerk
    $ learnetcd etcdctl --user root:secret role grant-permission clerk readwrite /jobs/ --prefix
    $ learnetcd etcdctl --user root:secret user add alice             asks for her password, twice
    $ learnetcd etcdctl --user root:secret user grant-role alice clerk

Source: etcd 3.4 etcdctl/ctlv3/command/user_command.go, role_command.go, auth_command.go,
printer_simple.go.
"""

import sys
from collections.abc import Iterator

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.credentials import prompt_password
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.etcdctl.v3.commands.keys import OPEN_RANGE_END, end_of_prefix, select_range
from learnetcd.etcd.etcdctl.v3.failures import bad_arguments_error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.go_fields import format_value
from learnetcd.etcd.etcdctl.v3.output import print_lines, show, unsupported_format_error
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.auth import Permission, PermissionType
from learnetcd.util.text import bytes_to_text

ROOT = "root"


def send_and_show(
    call: Call, path: str, request: Message, response: type[Message], *simple: str
) -> None:
    """Send a request and print the response. `simple` holds its lines in the simple format."""
    show(call, send_request(call.client, f"auth/{path}", request, response), simple)


# --- on and off ---------------------------------------------------------------------------------


def enable(call: Call) -> None:
    """Enable authentication, first granting the root role to the root user if necessary."""
    try:
        send_request(call.client, "auth/enable", auth.AuthEnableRequest(), auth.AuthEnableResponse)
    except RequestError as error:
        if str(error) != "etcdserver: root user does not have root role":
            raise
        grant_root_role(call)
        send_request(call.client, "auth/enable", auth.AuthEnableRequest(), auth.AuthEnableResponse)
    print_lines(["Authentication Enabled"])


def status(call: Call) -> None:
    """Show whether authentication is enabled."""
    request = auth.AuthStatusRequest()
    response = send_request(call.client, "auth/status", request, auth.AuthStatusResponse)
    enabled = f"Authentication Status: {format_value(response.enabled)}"
    show(call, response, [enabled, f"AuthRevision: {response.authRevision}"])


def grant_root_role(call: Call) -> None:
    """Give the user root the role root."""
    send_request(
        call.client, "auth/role/add", auth.AuthRoleAddRequest(ROOT), auth.AuthRoleAddResponse
    )
    request = auth.AuthUserGrantRoleRequest(ROOT, ROOT)
    send_request(call.client, "auth/user/grant", request, auth.AuthUserGrantRoleResponse)


def disable(call: Call) -> None:
    """Disable authentication, which gives every client full access."""
    send_request(call.client, "auth/disable", auth.AuthDisableRequest(), auth.AuthDisableResponse)
    print_lines(["Authentication Disabled"])


# --- users --------------------------------------------------------------------------------------


def user_add(call: Call) -> None:
    """Add a user from `alice:secret`, or from `alice` after prompting for the password."""
    name = call.arguments[0]
    no_password = call.bool_flag("no-password")
    if no_password:
        password = ""
    elif call.text("new-user-password"):
        password = call.text("new-user-password")
    elif ":" in name:
        name, _, password = name.partition(":")
    else:
        password = prompt_new_password(call, name)
    if not name:
        raise bad_arguments_error("empty user name is not allowed")
    request = auth.AuthUserAddRequest(name, password, auth.UserAddOptions(no_password))
    send_and_show(call, "user/add", request, auth.AuthUserAddResponse, f"User {name} created")


def user_passwd(call: Call) -> None:
    """Change the password of a user."""
    (name,) = call.arguments
    request = auth.AuthUserChangePasswordRequest(name, prompt_new_password(call, name))
    response_type = auth.AuthUserChangePasswordResponse
    send_and_show(call, "user/changepw", request, response_type, "Password updated")


def prompt_new_password(call: Call, name: str) -> str:
    """Ask for a new password; with `--interactive=false`, read a word from stdin."""
    if not call.flags.get("interactive", True):
        words = sys.stdin.readline().split()
        return words[0] if words else ""
    password = prompt_password(f"Password of {name}: ")
    if not password:
        raise bad_arguments_error("empty password")
    if prompt_password(f"Type password of {name} again for confirmation: ") != password:
        raise bad_arguments_error("given passwords are different")
    return password


def user_delete(call: Call) -> None:
    """Delete a user."""
    (name,) = call.arguments
    request = auth.AuthUserDeleteRequest(name)
    send_and_show(call, "user/delete", request, auth.AuthUserDeleteResponse, f"User {name} deleted")


def user_get(call: Call) -> None:
    """Show the roles of a user; with `--detail`, the permissions of each."""
    (name,) = call.arguments
    response = send_request(
        call.client, "auth/user/get", auth.AuthUserGetRequest(name), auth.AuthUserGetResponse
    )
    if call.bool_flag("detail"):
        print_lines([f"User: {name}"])
        for role in response.roles:
            print_lines([""])
            show_role(call, role)
        return
    reject_fields_format(call)
    roles = "".join(f" {role}" for role in response.roles)
    show(call, response, [f"User: {name}", f"Roles:{roles}"])


def user_list(call: Call) -> None:
    """Show the names of all users."""
    reject_fields_format(call)
    request = auth.AuthUserListRequest()
    response = send_request(call.client, "auth/user/list", request, auth.AuthUserListResponse)
    show(call, response, response.users)


def reject_fields_format(call: Call) -> None:
    """Reject the `fields` format, which etcdctl does not support for users."""
    if call.output_format == "fields":
        raise unsupported_format_error(call.output_format)


def user_grant_role(call: Call) -> None:
    """Give a user a role."""
    name, role = call.arguments
    request = auth.AuthUserGrantRoleRequest(name, role)
    confirmation = f"Role {role} is granted to user {name}"
    send_and_show(call, "user/grant", request, auth.AuthUserGrantRoleResponse, confirmation)


def user_revoke_role(call: Call) -> None:
    """Revoke a role from a user."""
    name, role = call.arguments
    request = auth.AuthUserRevokeRoleRequest(name, role)
    confirmation = f"Role {role} is revoked from user {name}"
    send_and_show(call, "user/revoke", request, auth.AuthUserRevokeRoleResponse, confirmation)


# --- roles --------------------------------------------------------------------------------------


def role_add(call: Call) -> None:
    """Add a role."""
    (name,) = call.arguments
    request = auth.AuthRoleAddRequest(name)
    send_and_show(call, "role/add", request, auth.AuthRoleAddResponse, f"Role {name} created")


def role_delete(call: Call) -> None:
    """Delete a role."""
    (name,) = call.arguments
    request = auth.AuthRoleDeleteRequest(name)
    send_and_show(call, "role/delete", request, auth.AuthRoleDeleteResponse, f"Role {name} deleted")


def role_list(call: Call) -> None:
    """Show the names of all roles."""
    request = auth.AuthRoleListRequest()
    response = send_request(call.client, "auth/role/list", request, auth.AuthRoleListResponse)
    show(call, response, response.roles)


def role_get(call: Call) -> None:
    """Show the permissions of a role."""
    show_role(call, call.arguments[0])


def show_role(call: Call, name: str) -> None:
    """Show which keys a role may access."""
    request = auth.AuthRoleGetRequest(name)
    response = send_request(call.client, "auth/role/get", request, auth.AuthRoleGetResponse)
    show(call, response, format_role(call, name, response.perm))


def format_role(call: Call, name: str, permissions: tuple[Permission, ...]) -> Iterator[str]:
    """Return a role in the simple format."""
    yield f"Role {name}"
    if name == ROOT and not permissions and call.emulates_etcd_3_6:  # it may access all keys
        permissions = (Permission(PermissionType.READWRITE, b"", OPEN_RANGE_END),)
    for title, kind in (("Read", PermissionType.READ), ("Write", PermissionType.WRITE)):
        yield f"KV {title}:"
        for permission in permissions:
            if permission.permType in (kind, PermissionType.READWRITE):
                yield f"\t{format_range(call, permission.key, permission.range_end)}"


def format_range(call: Call, key: bytes, end: bytes) -> str:
    """Return a range of keys: `a`, `[a, c)` or `[a, b) (prefix a)`."""
    key_text = bytes_to_text(key)
    if not end:
        return key_text
    text = format_interval(key_text, end)
    # etcdctl 3.6 does not mention an empty prefix.
    if end_of_prefix(key) == end and (key or not call.emulates_etcd_3_6):
        text += f" (prefix {key_text})"
    return text


def format_interval(key: str, end: bytes) -> str:
    """Return the two ends of a range."""
    return f"[{key}, <open ended>" if end == OPEN_RANGE_END else f"[{key}, {bytes_to_text(end)})"


def role_grant_permission(call: Call) -> None:
    """Let a role read or write keys."""
    if len(call.arguments) < 3:
        required = "role name, permission type, and key [endkey]"
        raise bad_arguments_error(f"role grant command requires {required} as its argument")
    name, kind, *keys = call.arguments
    if kind.upper() not in PermissionType.__members__:
        raise bad_arguments_error(f"invalid permission type: {kind}")
    permission = Permission(PermissionType[kind.upper()], *key_range(call, keys))
    request = auth.AuthRoleGrantPermissionRequest(name, permission)
    response_type = auth.AuthRoleGrantPermissionResponse
    send_and_show(call, "role/grant", request, response_type, f"Role {name} updated")


def role_revoke_permission(call: Call) -> None:
    """Revoke a role's permission for exactly this range."""
    if len(call.arguments) < 2:
        required = "role name and key [endkey]"
        raise bad_arguments_error(
            f"role revoke-permission command requires {required} as its argument"
        )
    name, *keys = call.arguments
    key, end = key_range(call, keys)
    target = f"key {keys[0]}" if not end else f"range {format_interval(keys[0], end)}"
    request = auth.AuthRoleRevokePermissionRequest(name, key, end)
    response_type = auth.AuthRoleRevokePermissionResponse
    confirmation = f"Permission of {target} is revoked from role {name}"
    send_and_show(call, "role/revoke", request, response_type, confirmation)


def key_range(call: Call, args: list[str]) -> tuple[bytes, bytes]:
    """Return the key and the range end of a permission."""
    is_prefix = call.bool_flag("prefix")
    is_open = call.bool_flag("from-key")
    if is_prefix and is_open:
        raise bad_arguments_error("--from-key and --prefix flags are mutually exclusive")
    if len(args) > 1 and (is_prefix or is_open):
        flag = "--prefix" if is_prefix else "--from-key"
        raise bad_arguments_error(f"unexpected endkey argument with {flag} flag")
    return select_range(call, args)
