"""Rules for users and roles. Each rule is a tuple of named clauses, each with an error.

    rule                              checked when
    ADD_USER, ADD_ROLE                a user or a role is created
    FIND_USER, FIND_ROLE              a request names a user or a role
    ENABLE_AUTH                       authentication is enabled
    KEEP_ROOT                         a user or a role is deleted, or a role is revoked
    REVOKE_ROLE, REVOKE_PERMISSION    a grant is revoked
    LOG_IN                            a user requests a token
    ACCESS                            a client reads or writes keys
    ADMINISTER                        a request needs the root role

Permissions are checked when a request is applied, against the roles in effect at that point. Each
request records the auth revision at which its client was authenticated. If users or roles have
changed since, the request is rejected, because that authentication may no longer be valid.

Source: etcd 3.4 auth/store.go.
"""

from functools import partial
from typing import NamedTuple

from learnetcd.etcd.store_v3.errors import NAME_TOO_LONG, enforce_rule
from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.etcd.tracing import Clause, Rule
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.auth import PermissionType
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import printable, text_to_bytes

ROOT = "root"
"""The name of the required administrator, and of the role that may do anything."""


MAX_NAME_BYTES = 32_768
"""In bytes. The limit exists because a name is used as a database key."""


class Caller(NamedTuple):
    """The client that sent a request, as identified by the member that received it."""

    name: str
    """The user name, or "" for an unauthenticated client."""
    auth_revision: int
    """The auth revision at which the client was authenticated; 0 if it was not."""


ANONYMOUS = Caller("", 0)


# --- names --------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class NameFacts:
    """A user or role name from a request, and whether it exists."""

    name: str
    exists: bool


def _build_lookup_rule(kind: str) -> Rule[NameFacts]:
    return Rule(
        name=f"find a {kind}",
        source=f"learnetcd.etcd.store_v3.accounts:Accounts.{kind}",
        citation=f"etcd 3.4 auth/store.go, get{kind.capitalize()}",
        clauses=(
            Clause(
                f"{kind} is there",
                lambda facts: facts.exists,
                lambda facts: f"the {kind} {printable(facts.name)} exists",
                lambda facts: f"the {kind} {printable(facts.name)} does not exist",
            ),
        ),
    )


def _build_add_rule(kind: str) -> Rule[NameFacts]:
    return Rule(
        name=f"add a {kind}",
        source=f"learnetcd.etcd.store_v3.accounts:Accounts.add_{kind}",
        citation=f"etcd 3.4 auth/store.go, {kind.capitalize()}Add",
        clauses=(
            Clause(
                f"{kind} has a name",
                lambda facts: facts.name != "",
                lambda facts: f"the {kind} is called {printable(facts.name)}",
                lambda _: f"the name of the {kind} is empty",
            ),
            Clause(
                f"name of the {kind} is short enough",
                lambda facts: len(text_to_bytes(facts.name)) <= MAX_NAME_BYTES,
                lambda _: f"the name is at most {MAX_NAME_BYTES} bytes",
                lambda _: f"the name is longer than {MAX_NAME_BYTES} bytes",
            ),
            Clause(
                f"name of the {kind} is free",
                lambda facts: not facts.exists,
                lambda facts: f"the {kind} {printable(facts.name)} does not exist yet",
                lambda facts: f"the {kind} {printable(facts.name)} already exists",
            ),
        ),
    )


FIND_USER = _build_lookup_rule("user")
FIND_ROLE = _build_lookup_rule("role")
ADD_USER = _build_add_rule("user")
ADD_ROLE = _build_add_rule("role")

# --- root ---------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class RootFacts:
    """The state of the root user."""

    exists: bool
    has_role: bool


ENABLE_AUTH: Rule[RootFacts] = Rule(
    name="enable authentication",
    source="learnetcd.etcd.store_v3.accounts:Accounts.enable",
    citation="etcd 3.4 auth/store.go, AuthEnable",
    clauses=(
        Clause(
            "root is there",
            lambda facts: facts.exists,
            lambda _: "the user root exists",
            lambda _: "the user root does not exist, so no client could disable it again",
        ),
        Clause(
            "root has its role",
            lambda facts: facts.has_role,
            lambda _: "the user root has the role root",
            lambda _: "the user root does not have the role root",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class RemovalFacts:
    """A user, role or grant that is about to be removed."""

    enabled: bool
    """Whether authentication is on."""
    what: str
    """A description, such as `the user root`."""
    is_of_root: bool
    """Whether it is the root user, the root role, or the grant of that role to that user."""


KEEP_ROOT: Rule[RemovalFacts] = Rule(
    name="remove a user or a role",
    source="learnetcd.etcd.store_v3.accounts:Accounts.protect_root",
    citation="etcd 3.4 auth/store.go, UserDelete, UserRevokeRole and RoleDelete",
    clauses=(
        Clause(
            "root keeps its rights",
            lambda facts: not (facts.enabled and facts.is_of_root),
            lambda facts: f"the cluster does not need {printable(facts.what)}",
            lambda facts: f"authentication is enabled and requires {printable(facts.what)}",
        ),
    ),
)

# --- what is granted ----------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class GrantedFacts:
    """A user's role or a role's permission that is about to be revoked."""

    what: str
    """The name of the role, or the key of the permission."""
    owner: str
    """The user or role that it is revoked from."""
    is_granted: bool


def _build_revoke_rule(kind: str, method: str) -> Rule[GrantedFacts]:
    return Rule(
        name=f"revoke a {kind}",
        source=f"learnetcd.etcd.store_v3.accounts:Accounts.revoke_{kind}",
        citation=f"etcd 3.4 auth/store.go, {method}",
        clauses=(
            Clause(
                f"{kind} is granted",
                lambda facts: facts.is_granted,
                lambda facts: f"{printable(facts.owner)} has the {kind} {printable(facts.what)}",
                lambda facts: (
                    f"{printable(facts.owner)} does not have the {kind} {printable(facts.what)}"
                ),
            ),
        ),
    )


REVOKE_ROLE = _build_revoke_rule("role", "UserRevokeRole")
REVOKE_PERMISSION = _build_revoke_rule("permission", "RoleRevokePermission")

# --- clients ------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class LogInFacts:
    """A user whose password has been verified."""

    name: str
    enabled: bool
    has_password: bool
    """Whether the user exists and has a password."""


LOG_IN: Rule[LogInFacts] = Rule(
    name="authenticate a user",
    source="learnetcd.etcd.store_v3.accounts:Accounts.log_in",
    citation="etcd 3.4 auth/store.go, Authenticate",
    clauses=(
        Clause(
            "authentication is on",
            lambda facts: facts.enabled,
            lambda _: "authentication is enabled",
            lambda _: "authentication is disabled, so no client needs a token",
        ),
        Clause(
            "user has a password",
            lambda facts: facts.has_password,
            lambda facts: f"the user {printable(facts.name)} has a password",
            lambda facts: f"there is no user {printable(facts.name)} with a password",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class AccessFacts:
    """A client that wants to read or write keys, while authentication is on."""

    caller: Caller
    auth_revision: int
    """The current auth revision."""
    kind: PermissionType
    keys: KeyRange
    is_open: bool
    """Whether the user exists and has roles that grant access to these keys."""


def _describe_access(facts: AccessFacts) -> str:
    """Describe the requested access, such as `read a to c`."""
    low, high = facts.keys
    access = f"{facts.kind.name.lower()} {format_bytes(low)}"
    if high is None:
        return f"{access} and all later keys"
    if high == low + b"\0":  # a single key
        return access
    return f"{access} to {format_bytes(high)}"


ACCESS: Rule[AccessFacts] = Rule(
    name="read or write keys",
    source="learnetcd.etcd.store_v3.access:require_keys",
    citation="etcd 3.4 auth/store.go, isOpPermitted",
    clauses=(
        Clause(
            "client has a name",
            lambda facts: facts.caller.auth_revision > 0,
            lambda facts: f"the client is {printable(facts.caller.name)}",
            lambda _: "the client is not authenticated",
        ),
        Clause(
            "users and roles are the same",
            lambda facts: facts.caller.auth_revision >= facts.auth_revision,
            lambda _: "no user or role has changed since the client authenticated",
            lambda _: "users or roles have changed since the client authenticated",
        ),
        Clause(
            "a role opens the keys",
            lambda facts: facts.is_open,
            lambda facts: f"{printable(facts.caller.name)} may {_describe_access(facts)}",
            lambda facts: (
                f"no role of {printable(facts.caller.name) or 'the client'} may "
                f"{_describe_access(facts)}"
            ),
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class AdminFacts:
    """A client whose request needs the root role, while authentication is enabled."""

    name: str
    has_role: bool
    """Whether the user exists and has the root role."""


ADMINISTER: Rule[AdminFacts] = Rule(
    name="manage the cluster",
    source="learnetcd.etcd.store_v3.access:require_root",
    citation="etcd 3.4 auth/store.go, IsAdminPermitted",
    clauses=(
        Clause(
            "administrator has a name",
            lambda facts: facts.name != "",
            lambda facts: f"the client is {printable(facts.name)}",
            lambda _: "the client is not authenticated",
        ),
        Clause(
            "administrator has the role root",
            lambda facts: facts.has_role,
            lambda facts: f"{printable(facts.name)} has the role root",
            lambda facts: f"{printable(facts.name) or 'the client'} does not have the role root",
        ),
    ),
)

ERRORS: dict[str, errors.Status] = {
    "user is there": errors.USER_NOT_FOUND,
    "role is there": errors.ROLE_NOT_FOUND,
    "user has a name": errors.USER_EMPTY,
    "role has a name": errors.ROLE_EMPTY,
    "name of the user is short enough": NAME_TOO_LONG,
    "name of the role is short enough": NAME_TOO_LONG,
    "name of the user is free": errors.USER_EXISTS,
    "name of the role is free": errors.ROLE_EXISTS,
    "root is there": errors.ROOT_USER_MISSING,
    "root has its role": errors.ROOT_ROLE_MISSING,
    "root keeps its rights": errors.AUTH_INVALID_MANAGEMENT,
    "role is granted": errors.ROLE_NOT_GRANTED,
    "permission is granted": errors.PERMISSION_NOT_GRANTED,
    "authentication is on": errors.AUTH_NOT_ENABLED,
    "user has a password": errors.AUTH_FAILED,
    "client has a name": errors.USER_EMPTY,
    "users and roles are the same": errors.AUTH_OLD_REVISION,
    "a role opens the keys": errors.PERMISSION_DENIED,
    "administrator has a name": errors.USER_EMPTY,
    "administrator has the role root": errors.PERMISSION_DENIED,
}
"""The error returned to the client when each clause fails."""

require = partial(enforce_rule, ERRORS)
"""`require(rule, facts)` raises the error of the first clause that does not hold."""
