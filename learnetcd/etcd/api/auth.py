"""The auth API: manage users and roles, and enable or disable authentication.

    GET          /v2/auth/users          list all users with their permissions
    GET          /v2/auth/users/alice    get one user
    PUT, DELETE  /v2/auth/users/alice    create, update or delete a user
    ...          /v2/auth/roles/clerk    the same for roles
    GET          /v2/auth/enable         {"enabled":false}
    PUT, DELETE  /v2/auth/enable         enable or disable authentication

Once authentication is enabled, everything except `GET /v2/auth/enable` requires the root role. It
can be enabled only if a root user exists, since otherwise nobody could disable it again.

A change takes several steps. The handler reads the account (through the log, so that the result is
up to date), hashes the password, and creates the account directories if they are missing. It then
writes the account, on condition that it still exists or is still absent.

Source: etcd 3.4 etcdserver/api/v2http/client_auth.go, etcdserver/api/v2auth/auth.go and
auth_requests.go.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from learnetcd.core.member.request import Answer, AuthRequest, KeyRequest, Method, Outcome, ReadKind
from learnetcd.core.store.errors import KEY_EXISTS, KEY_NOT_FOUND, EtcdError
from learnetcd.core.store.event_json import fields, string
from learnetcd.core.store.path import child
from learnetcd.etcd.api import accounts
from learnetcd.etcd.api.account_changes import (
    Refused,
    RoleChange,
    UserChange,
    changed_role,
    changed_user,
    role_change,
    user_change,
)
from learnetcd.etcd.api.accounts import ENABLED, GUEST, GUEST_ROLE, ROLES, ROOT, USERS, Role, User
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.credentials import NOT_ALLOWED, if_root
from learnetcd.etcd.api.form import form_of
from learnetcd.etcd.api.http import HttpResponse, Result, SlowWork, Submission
from learnetcd.etcd.api.responses import JSON, json_page, message, not_allowed

PREFIX = "/v2/auth"


def auth(call: Call) -> Result:
    """Handle /v2/auth/users, /v2/auth/roles and their subpaths."""
    _, kind, *names = call.path[len(PREFIX) :].rstrip("/").split("/")
    if not names:
        return all_accounts(call)
    if len(names) > 1:
        return message(400, "Invalid path")
    if call.request.method not in ("GET", "PUT", "DELETE"):
        return not_allowed("GET", "PUT", "DELETE")
    table = USER_METHODS if kind == "users" else ROLE_METHODS
    return for_root(call, partial(table[call.request.method], call, names[0]))


def all_accounts(call: Call) -> Result:
    """GET /v2/auth/users, /v2/auth/roles."""
    if call.request.method != "GET":
        return not_allowed("GET")
    is_about_users = call.path.startswith(PREFIX + USERS)
    return for_root(call, partial(all_users if is_about_users else all_roles, call))


def for_root(call: Call, answer: Callable[[], Result]) -> Result:
    """Run a handler, requiring the root role if authentication is enabled."""

    def respond_to_user() -> Result:
        try:
            return answer().plus((call.facts.cluster_header,))
        except Refused as refused:
            return message(refused.status, str(refused)).plus((call.facts.cluster_header,))

    return if_root(call.member, call.facts, call.request, respond_to_user, NOT_ALLOWED)


# -- looking ----------------------------------------------------------------------------------


def all_users(call: Call) -> HttpResponse:
    """List all users, omitting any of their roles that no longer exist."""
    check_query(call)
    store = call.member.store
    known = (accounts.user(store, name) for name in accounts.user_names(store))
    shown = [shown_user(call, one, must_exist=False) for one in known if one is not None]
    return line(fields([("users", f"[{','.join(shown)}]" if shown else "null")]))


def all_roles(call: Call) -> HttpResponse:
    """List all roles with their patterns."""
    check_query(call)
    store = call.member.store
    known = (accounts.role(store, name) for name in accounts.role_names(store))
    shown = [one.as_json() for one in known if one is not None]
    return line(fields([("roles", f"[{','.join(shown)}]")]))


def get_user(call: Call, name: str) -> Result:
    """One user."""
    known = accounts.user(call.member.store, name)
    if known is None:
        raise Refused(404, f"auth: User {name} does not exist.")
    check_query(call)
    return line(shown_user(call, known, must_exist=True))


def shown_user(call: Call, known: User, *, must_exist: bool) -> str:
    """Format a user with the permissions of each of their roles."""
    roles = []
    for name in known.roles or ():
        found = accounts.role(call.member.store, name)
        if found is not None:
            roles.append(found.as_json())
        elif must_exist:
            raise Refused(404, f"auth: Role {name} does not exist.")
    return fields(
        [("user", string(known.name))] + ([("roles", f"[{','.join(roles)}]")] if roles else [])
    )


def get_role(call: Call, name: str) -> Result:
    """One role."""
    known = accounts.role(call.member.store, name)
    if known is None:
        raise Refused(404, f"auth: Role {name} does not exist.")
    return line(known.as_json())


def check_query(call: Call) -> None:
    """Reject a malformed query string, even though these requests take no parameters."""
    try:
        form_of(call.request)
    except EtcdError:
        raise Refused(500, "Internal Server Error") from None


def line(json: str, status: int = 200) -> HttpResponse:
    """Build a response containing one line of JSON."""
    return HttpResponse(status, (JSON,), f"{json}\n".encode())


DONE = json_page("")


# -- users ------------------------------------------------------------------------------------


def put_user(call: Call, name: str) -> Result:
    """Create or update a user."""
    change = user_change(call.request.body)
    if change.name != name:
        raise Refused(400, "User JSON name does not match the name in the URL")
    if not change.grant and not change.revoke:
        if change.roles:
            return create_user(call, change, status=200)
        return after_earlier_writes(
            call, child(USERS, name), partial(make_or_change_user, call, change)
        )
    if change.roles:
        raise Refused(400, "User JSON contains both roles and grant/revoke")
    return after_earlier_writes(call, child(USERS, name), partial(change_user, call, change))


def make_or_change_user(call: Call, change: UserChange) -> Result:
    """Handle a password-only request, which creates the user or updates an existing one."""
    if accounts.user(call.member.store, change.name) is None:
        return create_user(call, change, status=201)
    return change_user(call, change)


def create_user(call: Call, change: UserChange, status: int) -> Result:
    """Create a user."""
    if not change.password:
        why = f"Cannot create user {change.name} with an empty password"
        raise Refused(400, f"auth: {why}")
    made = accounts.with_root_role(User(change.name, "", change.roles))

    def write(hash: str) -> Result:
        refusals = {KEY_EXISTS: message(409, f"auth: User {change.name} already exists.")}
        asked = put(child(USERS, made.name), User(made.name, hash, made.roles).as_json(), new=True)
        return prepared(
            call, partial(submit_then, asked, partial(line, user_json(made), status), refusals)
        )

    return with_hash(call, change.password, write)


def change_user(call: Call, change: UserChange) -> Result:
    """Change a user's password or roles."""
    known = accounts.user(call.member.store, change.name)
    if known is None:
        raise Refused(404, f"auth: User {change.name} does not exist.")
    changed_user(known, change, change.password or known.hash)  # validate before the slow hash

    def write(hash: str) -> Result:
        after = changed_user(known, change, hash)
        asked = put(child(USERS, change.name), after.as_json(), new=False)
        return prepared(call, partial(submit_then, asked, partial(line, user_json(after))))

    return with_hash(call, change.password, write) if change.password else write(known.hash)


def user_json(known: User) -> str:
    """Format the response body for a user write, which lists roles by name only."""
    return fields([("user", string(known.name)), ("roles", accounts.listed(known.roles))])


def with_hash(call: Call, password: str, then: Callable[[str], Result]) -> Result:
    """Hash a password off the event loop, then pass the hash to `then`."""

    def work() -> Callable[[], Result]:
        return partial(then, call.facts.passwords.hashed(password))

    return SlowWork(work)


def delete_user(call: Call, name: str) -> Result:
    """Remove a user."""
    if accounts.are_enabled(call.member.store) and name == ROOT:
        raise Refused(403, "auth: Cannot delete root user while auth is enabled.")
    refusals = {KEY_NOT_FOUND: message(404, f"auth: User {name} does not exist")}
    return prepared(call, partial(submit_then, delete(child(USERS, name)), success, refusals))


# -- roles ------------------------------------------------------------------------------------


def put_role(call: Call, name: str) -> Result:
    """Create or update a role."""
    change = role_change(call.request.body)
    if change.name != name:
        raise Refused(400, "Role JSON name does not match the name in the URL")
    is_new = not change.grant and not change.revoke
    if not is_new and change.permissions:
        raise Refused(400, "Role JSON contains both permissions and grant/revoke")
    reject_root_change(name)
    if is_new:
        return create_role(call, Role(name, change.permissions))
    return after_earlier_writes(call, child(ROLES, name), partial(change_role, call, change))


def create_role(call: Call, made: Role) -> Result:
    """Create a role."""
    refusals = {KEY_EXISTS: message(409, f"auth: Role {made.name} already exists.")}
    asked = put(child(ROLES, made.name), made.as_json(), new=True)
    return prepared(call, partial(submit_then, asked, partial(line, made.as_json(), 201), refusals))


def change_role(call: Call, change: RoleChange) -> Result:
    """Grant and revoke patterns."""
    known = accounts.role(call.member.store, change.name)
    if known is None:
        raise Refused(404, f"auth: Role {change.name} does not exist.")
    after = changed_role(known, change)
    asked = put(child(ROLES, change.name), after.as_json(), new=False)
    return prepared(call, partial(submit_then, asked, partial(line, after.as_json())))


def delete_role(call: Call, name: str) -> Result:
    """Delete a role. Its name remains in the role lists of users who had it."""
    reject_root_change(name)
    refusals = {KEY_NOT_FOUND: message(404, f"auth: Role {name} doesn't exist.")}
    return prepared(call, partial(submit_then, delete(child(ROLES, name)), success, refusals))


def reject_root_change(name: str) -> None:
    """Reject changes to the root role, so that no user can take away its permissions."""
    if name == ROOT:
        raise Refused(403, f"auth: Cannot modify role {name}: is root role.")


Handler = Callable[[Call, str], Result]
USER_METHODS: dict[str, Handler] = {"GET": get_user, "PUT": put_user, "DELETE": delete_user}
ROLE_METHODS: dict[str, Handler] = {"GET": get_role, "PUT": put_role, "DELETE": delete_role}


# -- on and off -------------------------------------------------------------------------------


def enable(call: Call) -> Result:
    """GET, PUT and DELETE /v2/auth/enable."""
    store = call.member.store
    match call.request.method:
        case "GET":
            enabled = "true" if accounts.are_enabled(store) else "false"
            return line(fields([("enabled", enabled)])).plus((call.facts.cluster_header,))
        case "PUT":
            return for_root(call, partial(switch_on, call))
        case _:
            return for_root(call, partial(switch_off, call))


def switch_on(call: Call) -> Result:
    """Enable authentication."""
    if accounts.are_enabled(call.member.store):
        raise Refused(409, "auth: already enabled")
    return after_earlier_writes(call, child(USERS, ROOT), partial(switch_on_with_root, call))


def switch_on_with_root(call: Call) -> Result:
    """Enable authentication if a root user exists, creating the guest role if needed."""
    store = call.member.store
    if accounts.user(store, ROOT) is None:
        raise Refused(409, "auth: No root user available, please create one")
    switch = partial(submit_then, put(ENABLED, "true", new=False), success)
    if accounts.role(store, GUEST) is not None:
        return switch()
    return submit_then(put(child(ROLES, GUEST), GUEST_ROLE.as_json(), new=True), switch)


def switch_off(call: Call) -> Result:
    """Disable authentication."""
    if not accounts.are_enabled(call.member.store):
        raise Refused(409, "auth: already disabled")
    return submit_then(put(ENABLED, "false", new=False), success)


# -- asking the cluster -----------------------------------------------------------------------


def put(path: str, value: str, *, new: bool) -> KeyRequest:
    """Build a write that requires the key to be absent (if `new`) or present."""
    return KeyRequest(Method.PUT, path, value, prev_exist=not new)


def delete(path: str) -> KeyRequest:
    """Remove an account."""
    return KeyRequest(Method.DELETE, path, prev_exist=True)


def success() -> HttpResponse:
    """Success, without a body."""
    return DONE


def submit_then(
    asked: KeyRequest, then: Callable[[], Result], refusals: dict[int, HttpResponse] | None = None
) -> Submission:
    """Submit a request and call `then` on success. `refusals` maps error codes to responses."""

    def respond(answer: Answer) -> Result:
        if answer.outcome is Outcome.DONE:
            return then()
        code = answer.error.code if answer.error is not None else 0
        return (refusals or {}).get(code) or message(500, "Internal Server Error")

    return Submission(AuthRequest(asked), respond)


def after_earlier_writes(call: Call, path: str, then: Callable[[], Result]) -> Submission:
    """Call `then` once this member has applied all earlier writes, even if `path` is absent."""

    def respond(answer: Answer) -> Result:
        if answer.outcome is Outcome.UNKNOWN:
            return message(500, "Internal Server Error")
        try:
            return then()
        except Refused as refused:
            return message(refused.status, str(refused))

    return Submission(AuthRequest(KeyRequest(Method.GET, path, read=ReadKind.QUORUM)), respond)


ROOM: Sequence[KeyRequest] = (
    KeyRequest(Method.PUT, "/", is_dir=True, prev_exist=False),
    KeyRequest(Method.PUT, USERS, is_dir=True, prev_exist=False),
    KeyRequest(Method.PUT, ROLES, is_dir=True, prev_exist=False),
    KeyRequest(Method.PUT, ENABLED, "false", prev_exist=False),
)
"""The directories that accounts need."""


def prepared(call: Call, then: Callable[[], Result]) -> Result:
    """Call `then`, first creating the account directories if necessary."""
    if accounts.are_prepared(call.member.store):
        return then()
    return make_room(then, 0)


def make_room(then: Callable[[], Result], number: int) -> Result:
    """Create the directories one at a time. Racing with another client is harmless."""
    if number == len(ROOM):
        return then()

    def respond(answer: Answer) -> Result:
        if answer.outcome is Outcome.UNKNOWN:
            return message(500, "Internal Server Error")
        return make_room(then, number + 1)

    return Submission(AuthRequest(ROOM[number]), respond)
