"""Commands that manage users and roles, and that enable or disable authentication.

    $ learnetcd ctl user add root:secret          auth can't be enabled without the user root
    $ learnetcd ctl auth enable
    $ learnetcd ctl -u root:secret role add clerk
    $ learnetcd ctl -u root:secret role grant clerk --path '/pub/*' --readwrite
    $ learnetcd ctl -u root:secret user add alice             asks for her password
    $ learnetcd ctl -u root:secret user grant alice --roles clerk
    $ learnetcd ctl -u root:secret role revoke guest --path '/*' --readwrite

The last command is easy to forget. Without it, anonymous requests still have full access.

Source: etcd 3.4 etcdctl/ctlv2/command/user_commands.go, role_commands.go, auth_commands.go;
client/auth_user.go, auth_role.go.

Differs: `--debug` of `ctl` hides passwords in the requests that it shows; etcdctl prints them.
"""

import json
import posixpath
from collections.abc import Mapping
from typing import Any

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.credentials import prompt_password
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import (
    CommandEnded,
    NotEtcdServerError,
    RequestError,
    plain_error,
)

AUTH = "/v2/auth"
USERS = f"{AUTH}/users"
ROLES = f"{AUTH}/roles"
ENABLE = f"{AUTH}/enable"

JsonObject = Mapping[str, Any]  # Any: it is JSON


# --- users --------------------------------------------------------------------------------------


def user_list(call: Call) -> None:
    """Print the names of all users."""
    for user in send_request(call, "GET", USERS).get("users") or []:
        print(user["user"])


def user_get(call: Call) -> None:
    """Print the roles of a user."""
    (name,) = call.arguments
    message = send_request(call, "GET", f"{USERS}/{name}")
    roles = "".join(f" {role['role']}" for role in message.get("roles") or [])
    print(f"User: {message['user']}\nRoles: {roles}")


def user_add(call: Call) -> None:
    """Create a user from `alice:secret`, or from `alice` after prompting for the password."""
    name, colon, password = call.arguments[0].partition(":")
    if not colon:
        password = prompt_password("New password: ")
    change_user(call, name, password=password)
    print(f"User {name} created")


def user_passwd(call: Call) -> None:
    """Change the password of a user."""
    (name,) = call.arguments
    change_user(call, name, password=prompt_password("New password: "))
    print("Password updated")


def user_remove(call: Call) -> None:
    """Remove a user."""
    (name,) = call.arguments
    send_request(call, "DELETE", f"{USERS}/{name}")
    print(f"User {name} removed")


def user_grant(call: Call) -> None:
    """Give a user a role."""
    change_roles(call, "grant")


def user_revoke(call: Call) -> None:
    """Revoke a role from a user."""
    change_roles(call, "revoke")


def change_roles(call: Call, verb: str) -> None:
    """Grant or revoke a role; `--roles` holds the name of one role, even if it has commas."""
    role = call.text("roles")
    if not role:
        raise plain_error("No roles specified; please use `--roles`")
    name = require_single_argument(call, "Please provide a username")
    change_user(call, name, **{verb: [role]})
    print(f"User {name} updated")


def change_user(call: Call, name: str, **change: object) -> None:
    """Send a request that updates a user."""
    send_request(call, "PUT", f"{USERS}/{name}", {"user": name, **change})


# --- roles --------------------------------------------------------------------------------------


def role_list(call: Call) -> None:
    """Print the names of all roles."""
    for role in send_request(call, "GET", ROLES).get("roles") or []:
        print(role["role"])


def role_get(call: Call) -> None:
    """Print the permissions of a role."""
    (name,) = call.arguments
    message = send_request(call, "GET", f"{ROLES}/{name}")
    patterns = message["permissions"]["kv"]
    print(f"Role: {message['role']}")
    for title, kind in (("KV Read:", "read"), ("KV Write:", "write")):
        print(title)
        for pattern in patterns[kind] or []:
            print(f"\t{pattern}")


def role_add(call: Call) -> None:
    """Create a role without permissions."""
    (name,) = call.arguments
    try:
        send_request(call, "GET", f"{ROLES}/{name}")
    except CommandEnded:  # probably no such role; any other problem will fail the PUT too
        no_permissions: dict[str, dict[str, list[str]]] = {"kv": {"read": [], "write": []}}
        send_request(call, "PUT", f"{ROLES}/{name}", {"role": name, "permissions": no_permissions})
        print(f"Role {name} created")
        return
    raise plain_error(f"Role {name} already exists")


def role_remove(call: Call) -> None:
    """Remove a role."""
    (name,) = call.arguments
    send_request(call, "DELETE", f"{ROLES}/{name}")
    print(f"Role {name} removed")


def role_grant(call: Call) -> None:
    """Give a role a permission."""
    change_patterns(call, "grant")


def role_revoke(call: Call) -> None:
    """Revoke a permission from a role."""
    change_patterns(call, "revoke")


def change_patterns(call: Call, verb: str) -> None:
    """Grant or revoke read access, write access or both for one key pattern."""
    pattern = call.text("path")
    if not pattern:
        raise plain_error("No path specified; please use `--path`")
    if canonical_pattern(pattern) != pattern:
        raise plain_error(f"Not canonical path; please use `--path={canonical_pattern(pattern)}`")
    access_flags = [flag for flag in ("read", "write", "readwrite") if call.bool_flag(flag)]
    if len(access_flags) != 1:
        raise plain_error("Please specify exactly one of --read, --write or --readwrite")
    name = require_single_argument(call, "Please provide a role name")
    patterns: dict[str, list[str]] = {"read": [], "write": []}
    for kind in ("read", "write"):
        if call.bool_flag(kind) or call.bool_flag("readwrite"):
            patterns[kind].append(pattern)
    send_request(call, "PUT", f"{ROLES}/{name}", {"role": name, verb: {"kv": patterns}})
    print(f"Role {name} updated")


def canonical_pattern(pattern: str) -> str:
    """Normalize a pattern to an absolute key path without `//` or `..`."""
    normalized = posixpath.normpath(f"/{pattern.lstrip('/')}")
    return f"{normalized}/" if pattern.endswith("/") and normalized != "/" else normalized


# --- on and off ---------------------------------------------------------------------------------


def auth_enable(call: Call) -> None:
    """Switch authentication on."""
    send_request(call, "PUT", ENABLE)
    print("Authentication Enabled")


def auth_disable(call: Call) -> None:
    """Switch authentication off."""
    send_request(call, "DELETE", ENABLE)
    print("Authentication Disabled")


# --- requests and responses --------------------------------------------------------------------


def require_single_argument(call: Call, error_message: str) -> str:
    """Return the single argument, or fail with `error_message` if there is not exactly one."""
    if len(call.arguments) != 1:
        raise plain_error(error_message)
    return call.arguments[0]


def send_request(
    call: Call, method: str, path: str, message: JsonObject | None = None
) -> JsonObject:
    """Send a request and parse the response, ending the command if it is rejected."""
    body = None
    if message is not None:
        body = json.dumps(message, ensure_ascii=False, separators=(",", ":"))
    request = Request(
        method, path, body=body, content_type="application/json", is_secret=body is not None
    )
    try:
        response = call.client.send_request(request)
        result: JsonObject = json.loads(response.body or "{}")
        if response.status not in (200, 201):
            raise plain_error(result["message"])
        return result
    except RequestError as error:
        raise plain_error(error) from None
    except ValueError, LookupError, TypeError:
        raise plain_error(NotEtcdServerError()) from None
