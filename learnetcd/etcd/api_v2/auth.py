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

from collections.abc import Callable, Sequence
from functools import partial

from learnetcd.etcd.api_v2 import accounts
from learnetcd.etcd.api_v2.account_changes import (
    AuthHttpError,
    RoleChange,
    UserChange,
    apply_role_change,
    apply_user_change,
    parse_role_change,
    parse_user_change,
)
from learnetcd.etcd.api_v2.accounts import (
    ENABLED,
    GUEST,
    GUEST_ROLE,
    ROLES,
    ROOT,
    USERS,
    Role,
    User,
)
from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.credentials import after_catching_up, require_root
from learnetcd.etcd.api_v2.form import parse_form
from learnetcd.etcd.api_v2.http import HttpResponse, Result, SlowWork, Submission
from learnetcd.etcd.api_v2.responses import (
    INTERNAL_ERROR,
    json_error,
    json_line_response,
    json_response,
    method_not_allowed,
)
from learnetcd.etcd.member.request import (
    AuthRequest,
    KeyRequest,
    MemberResponse,
    Method,
    Outcome,
    ReadKind,
)
from learnetcd.etcd.store_v2.errors import KEY_EXISTS, KEY_NOT_FOUND, EtcdError
from learnetcd.etcd.store_v2.event_json import encode_value
from learnetcd.etcd.store_v2.path import child
from learnetcd.etcd.store_v3.passwords import TOO_LONG, is_too_long

PREFIX = "/v2/auth"


def handle_auth(call: Call) -> Result:
    """Handle /v2/auth/users, /v2/auth/roles and their subpaths."""
    _, kind, *names = call.path[len(PREFIX) :].rstrip("/").split("/")
    if not names:
        return list_accounts(call)
    if len(names) > 1:
        return json_error(400, "Invalid path")
    if call.request.method not in ("GET", "PUT", "DELETE"):
        return method_not_allowed("GET", "PUT", "DELETE")
    table = USER_METHODS if kind == "users" else ROLE_METHODS
    return run_as_root(call, partial(table[call.request.method], call, names[0]))


def list_accounts(call: Call) -> Result:
    """GET /v2/auth/users, /v2/auth/roles."""
    if call.request.method != "GET":
        return method_not_allowed("GET")
    if call.path.startswith(PREFIX + USERS):
        return run_as_root(call, partial(list_users, call))
    return run_as_root(call, partial(list_roles, call))


def run_as_root(call: Call, handler: Callable[[], Result]) -> Result:
    """Run a handler, requiring the root role if authentication is enabled."""

    def respond_to_user() -> Result:
        try:
            result = handler()
        except AuthHttpError as error:
            result = json_error(error.status, str(error))
        return result.with_headers((call.facts.cluster_header,))

    judge = partial(require_root, call.member, call.facts, call.request, respond_to_user)
    if call.request.method == "GET":
        return judge()
    timed_out = INTERNAL_ERROR.with_headers((call.facts.cluster_header,))
    return after_catching_up(call.facts, judge, lambda _: timed_out)


# -- reading ----------------------------------------------------------------------------------


def list_users(call: Call) -> HttpResponse:
    """List all users, omitting any of their roles that no longer exist."""
    check_query(call)
    store = call.member.store
    users = (accounts.find_user(store, name) for name in accounts.user_names(store))
    listed = [user_with_roles(call, user) for user in users if user is not None]
    return json_line_response(encode_value({"users": listed or None}))  # etcd sends null, not []


def list_roles(call: Call) -> HttpResponse:
    """List all roles with their patterns."""
    check_query(call)
    store = call.member.store
    roles = (accounts.find_role(store, name) for name in accounts.role_names(store))
    listed = [role.as_dict() for role in roles if role is not None]
    return json_line_response(encode_value({"roles": listed}))


def get_user(call: Call, name: str) -> Result:
    """Describe one user, all of whose roles must still exist."""
    user = require_user(call, name)
    check_query(call)
    for role in user.roles or ():
        require_role(call, role)
    return json_line_response(encode_value(user_with_roles(call, user)))


def user_with_roles(call: Call, user: User) -> dict[str, object]:
    """Describe a user with the permissions of each of their roles."""
    found = (accounts.find_role(call.member.store, name) for name in user.roles or ())
    roles = [role.as_dict() for role in found if role is not None]
    return {"user": user.name, "roles": roles} if roles else {"user": user.name}


def get_role(call: Call, name: str) -> Result:
    """Describe one role."""
    return json_line_response(require_role(call, name).as_json())


def require_user(call: Call, name: str) -> User:
    """Look up a user, or reject the request."""
    user = accounts.find_user(call.member.store, name)
    if user is None:
        raise AuthHttpError(404, f"auth: User {name} does not exist.")
    return user


def require_role(call: Call, name: str) -> Role:
    """Look up a role, or reject the request."""
    role = accounts.find_role(call.member.store, name)
    if role is None:
        raise AuthHttpError(404, f"auth: Role {name} does not exist.")
    return role


def check_query(call: Call) -> None:
    """Reject a malformed query string, even though these requests take no parameters."""
    try:
        parse_form(call.request)
    except EtcdError:
        raise AuthHttpError(500, "Internal Server Error") from None


DONE = json_response("")


# -- users ------------------------------------------------------------------------------------


def put_user(call: Call, name: str) -> Result:
    """Create or update a user."""
    change = parse_user_change(call.request.body)
    if change.name != name:
        raise AuthHttpError(400, "User JSON name does not match the name in the URL")
    path = child(USERS, name)
    if change.grant or change.revoke:
        if change.roles:
            raise AuthHttpError(400, "User JSON contains both roles and grant/revoke")
        return after_earlier_writes(call, path, partial(change_user, call, change))
    if change.roles:
        return create_user(call, change, status=200)  # etcd sends 201 only if there are no roles
    return after_earlier_writes(call, path, partial(create_or_update_user, call, change))


def create_or_update_user(call: Call, change: UserChange) -> Result:
    """Handle a password-only request, which creates the user or updates an existing one."""
    if accounts.find_user(call.member.store, change.name) is None:
        return create_user(call, change, status=201)
    return change_user(call, change)


def create_user(call: Call, change: UserChange, status: int) -> Result:
    """Create a user."""
    if not change.password:
        reason = f"Cannot create user {change.name} with an empty password"
        raise AuthHttpError(400, f"auth: {reason}")
    user = accounts.with_root_role(User(change.name, "", change.roles))

    def write(hash: str) -> Result:
        error_responses = {KEY_EXISTS: json_error(409, f"auth: User {change.name} already exists.")}
        stored = User(user.name, hash, user.roles)
        request = put(child(USERS, user.name), stored.as_json(), new=True)
        response = json_line_response(user_json(user), status)
        return write_account(call, request, response, error_responses)

    return hash_password_then(call, change.password, write)


def change_user(call: Call, change: UserChange) -> Result:
    """Change a user's password or roles."""
    user = require_user(call, change.name)
    # A dry run rejects an invalid change before the slow hash, for which the password stands in.
    apply_user_change(user, change, change.password or user.hash)

    def write(hash: str) -> Result:
        after = apply_user_change(user, change, hash)
        request = put(child(USERS, change.name), after.as_json(), new=False)
        return write_account(call, request, json_line_response(user_json(after)))

    if change.password:
        return hash_password_then(call, change.password, write)
    return write(user.hash)


def user_json(user: User) -> str:
    """Format the response body for a user write, which lists roles by name only."""
    return encode_value({"user": user.name, "roles": user.roles})


def hash_password_then(call: Call, password: str, then: Callable[[str], Result]) -> Result:
    """Hash a password off the event loop, then pass the hash to `then`."""
    if is_too_long(password):
        raise AuthHttpError(400, f"auth: {TOO_LONG}")

    def work() -> Callable[[], Result]:
        return partial(then, call.facts.passwords.hash_password(password))

    return SlowWork(work)


def delete_user(call: Call, name: str) -> Result:
    """Remove a user."""
    if accounts.is_auth_enabled(call.member.store) and name == ROOT:
        raise AuthHttpError(403, "auth: Cannot delete root user while auth is enabled.")
    error_responses = {KEY_NOT_FOUND: json_error(404, f"auth: User {name} does not exist")}
    return write_account(call, delete(child(USERS, name)), DONE, error_responses)


# -- roles ------------------------------------------------------------------------------------


def put_role(call: Call, name: str) -> Result:
    """Create or update a role."""
    change = parse_role_change(call.request.body)
    if change.name != name:
        raise AuthHttpError(400, "Role JSON name does not match the name in the URL")
    is_new = not change.grant and not change.revoke
    if not is_new and change.permissions_field:
        raise AuthHttpError(400, "Role JSON contains both permissions and grant/revoke")
    reject_root_change(name)
    if is_new:
        return create_role(call, Role(name, change.permissions_field))
    return after_earlier_writes(call, child(ROLES, name), partial(change_role, call, change))


def create_role(call: Call, role: Role) -> Result:
    """Create a role."""
    error_responses = {KEY_EXISTS: json_error(409, f"auth: Role {role.name} already exists.")}
    request = put(child(ROLES, role.name), role.as_json(), new=True)
    return write_account(call, request, json_line_response(role.as_json(), 201), error_responses)


def change_role(call: Call, change: RoleChange) -> Result:
    """Grant and revoke patterns."""
    role = require_role(call, change.name)
    after = apply_role_change(role, change)
    request = put(child(ROLES, change.name), after.as_json(), new=False)
    return write_account(call, request, json_line_response(after.as_json()))


def delete_role(call: Call, name: str) -> Result:
    """Delete a role. Its name remains in the role lists of users who had it."""
    reject_root_change(name)
    error_responses = {KEY_NOT_FOUND: json_error(404, f"auth: Role {name} doesn't exist.")}
    return write_account(call, delete(child(ROLES, name)), DONE, error_responses)


def reject_root_change(name: str) -> None:
    """Reject changes to the root role, so that no user can take away its permissions."""
    if name == ROOT:
        raise AuthHttpError(403, f"auth: Cannot modify role {name}: is root role.")


Handler = Callable[[Call, str], Result]
USER_METHODS: dict[str, Handler] = {"GET": get_user, "PUT": put_user, "DELETE": delete_user}
ROLE_METHODS: dict[str, Handler] = {"GET": get_role, "PUT": put_role, "DELETE": delete_role}


# -- on and off -------------------------------------------------------------------------------


def handle_enable(call: Call) -> Result:
    """GET, PUT and DELETE /v2/auth/enable."""
    match call.request.method:
        case "GET":
            state = encode_value({"enabled": accounts.is_auth_enabled(call.member.store)})
            return json_line_response(state).with_headers((call.facts.cluster_header,))
        case "PUT":
            return run_as_root(call, partial(enable_auth, call))
        case _:
            return run_as_root(call, partial(disable_auth, call))


def enable_auth(call: Call) -> Result:
    """Enable authentication."""
    if accounts.is_auth_enabled(call.member.store):
        raise AuthHttpError(409, "auth: already enabled")
    return after_earlier_writes(call, child(USERS, ROOT), partial(enable_auth_if_root_exists, call))


def enable_auth_if_root_exists(call: Call) -> Result:
    """Enable authentication if a root user exists, creating the guest role if needed."""
    store = call.member.store
    if accounts.find_user(store, ROOT) is None:
        raise AuthHttpError(409, "auth: No root user available, please create one")
    write_enabled = partial(submit_then, put(ENABLED, "true", new=False), success)
    if accounts.find_role(store, GUEST) is not None:
        return write_enabled()
    return submit_then(put(child(ROLES, GUEST), GUEST_ROLE.as_json(), new=True), write_enabled)


def disable_auth(call: Call) -> Result:
    """Disable authentication."""
    if not accounts.is_auth_enabled(call.member.store):
        raise AuthHttpError(409, "auth: already disabled")
    return submit_then(put(ENABLED, "false", new=False), success)


# -- asking the cluster -----------------------------------------------------------------------


def put(path: str, value: str, *, new: bool) -> KeyRequest:
    """Build a write that requires the key to be absent (if `new`) or present."""
    return KeyRequest(Method.PUT, path, value, prev_exist=not new)


def delete(path: str) -> KeyRequest:
    """Build the request that deletes an account."""
    return KeyRequest(Method.DELETE, path, prev_exist=True)


def success() -> HttpResponse:
    """Return a successful response without a body."""
    return DONE


def submit_then(
    request: KeyRequest,
    then: Callable[[], Result],
    error_responses: dict[int, HttpResponse] | None = None,
) -> Submission:
    """Submit a request and call `then` on success.

    `error_responses` maps error codes to responses.
    """

    def respond(response: MemberResponse) -> Result:
        if response.outcome is Outcome.DONE:
            return then()
        if response.error is None or error_responses is None:
            return INTERNAL_ERROR
        return error_responses.get(response.error.code, INTERNAL_ERROR)

    return Submission(AuthRequest(request), respond)


def after_earlier_writes(call: Call, path: str, then: Callable[[], Result]) -> Submission:
    """Call `then` once this member has applied all earlier writes, even if `path` is absent."""

    def respond(response: MemberResponse) -> Result:
        if response.outcome is Outcome.UNKNOWN:
            return INTERNAL_ERROR
        try:
            return then()
        except AuthHttpError as error:
            return json_error(error.status, str(error))

    return Submission(AuthRequest(KeyRequest(Method.GET, path, read=ReadKind.QUORUM)), respond)


SETUP_REQUESTS: Sequence[KeyRequest] = (
    KeyRequest(Method.PUT, "/", is_dir=True, prev_exist=False),
    KeyRequest(Method.PUT, USERS, is_dir=True, prev_exist=False),
    KeyRequest(Method.PUT, ROLES, is_dir=True, prev_exist=False),
    KeyRequest(Method.PUT, ENABLED, "false", prev_exist=False),
)
"""The requests that create the account directories and, last, the `enabled` key."""


def write_account(
    call: Call,
    request: KeyRequest,
    response: HttpResponse,
    error_responses: dict[int, HttpResponse] | None = None,
) -> Result:
    """Submit a write, first creating the account directories if necessary."""
    write = partial(submit_then, request, lambda: response, error_responses)
    if accounts.has_account_directories(call.member.store):
        return write()
    return create_directories(write, 0)


def create_directories(then: Callable[[], Result], number: int) -> Result:
    """Submit the `SETUP_REQUESTS` one at a time, starting at index `number`, then call `then`.

    A request fails if another client got there first, which is harmless.
    """
    if number == len(SETUP_REQUESTS):
        return then()

    def respond(response: MemberResponse) -> Result:
        if response.outcome is Outcome.UNKNOWN:
            return INTERNAL_ERROR
        return create_directories(then, number + 1)

    return Submission(AuthRequest(SETUP_REQUESTS[number]), respond)
