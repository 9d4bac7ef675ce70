"""Credentials: authenticating a request and checking its user's permissions.

    Authorization: Basic YWxpY2U6c2VjcmV0          alice:secret, in base64

While authentication is disabled, any client may do anything. Once it is enabled, the user is
determined as follows:

    with this header          the named user; the request is rejected if the password is wrong
    with a certificate        the user of that name, if the server checks client certificates
    with neither              a guest

Checking a password is deliberately slow, so that an attacker who steals the hashes cannot try
millions of guesses. The check is therefore `SlowWork`, which runs in a thread without blocking
other requests.

Permissions are checked when a request arrives. For a watch they are checked again on each event,
because a role may have been revoked in the meantime.

Source: RFC 7617 (the header); etcd 3.4 etcdserver/api/v2http/client_auth.go.

Differs: etcd keeps sending events to a watcher that has lost its permission. We end the watch at
the first event that the client may not read.

Differs: a client certificate identifies only the user named by its own common name. etcd also
accepts the common names of the authorities that signed it.
"""

from __future__ import annotations

import base64
import binascii
from collections.abc import Callable

from learnetcd.etcd.api_v2 import accounts
from learnetcd.etcd.api_v2.accounts import User
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Result, SlowWork
from learnetcd.etcd.api_v2.responses import json_error
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.store_v2.store import Store

NOT_ALLOWED = json_error(401, "Insufficient credentials")

UserHandler = Callable[[User | None], Result]
"""Handles a request on behalf of a user, or a guest (None)."""


def authenticate(
    member: Member,
    facts: ServerInfo,
    request: HttpRequest,
    then: UserHandler,
    rejection: HttpResponse,
) -> Result:
    """Authenticate the request and call `then`, or return `rejection` for bad credentials."""
    header = request.headers.get("authorization", "")
    if not header:
        name = request.certificate_name if facts.client_certificates_count else ""
        return then(accounts.find_user(member.store, name))
    credentials = parse_basic_auth(header)
    if credentials is None:
        return rejection
    name, password = credentials
    user = accounts.find_user(member.store, name)
    if user is None:
        return rejection

    def recheck_user() -> Result:
        current = reload_user(member.store, user)  # looking for a change during the slow check
        return rejection if current is None else then(current)

    def check_password() -> Callable[[], Result]:
        is_match = facts.passwords.matches(password, user.hash)
        return recheck_user if is_match else lambda: rejection

    return SlowWork(check_password)


def reload_user(store: Store, user: User) -> User | None:
    """Reload a user, returning None if they were deleted or their password changed."""
    current = accounts.find_user(store, user.name)
    return current if current is not None and current.hash == user.hash else None


def parse_basic_auth(header: str) -> tuple[str, str] | None:
    """Parse a Basic Authorization header, returning None if it is malformed."""
    scheme, _, encoded = header.partition(" ")
    if scheme.lower() != "basic":
        return None
    try:
        text = base64.b64decode(encoded, validate=True).decode("utf-8", "surrogateescape")
    except (binascii.Error, ValueError):
        return None
    name, colon, password = text.partition(":")
    return (name, password) if colon else None


# -- changes of the cluster -------------------------------------------------------------------


def require_root(
    member: Member,
    facts: ServerInfo,
    request: HttpRequest,
    then: Callable[[], Result],
    rejection: HttpResponse,
) -> Result:
    """Call `then`, requiring the root role if authentication is enabled."""
    if not accounts.is_auth_enabled(member.store):
        return then()

    def check_root(user: User | None) -> Result:
        return then() if user is not None and accounts.is_root(user) else rejection

    return authenticate(member, facts, request, check_root, rejection)


# -- watches ----------------------------------------------------------------------------------


def may_still_watch(store: Store, user: User | None, key: str, *, recursive: bool) -> bool:
    """Whether an existing watcher is still allowed to see events."""
    if not accounts.is_auth_enabled(store):
        return True
    if user is not None:
        user = reload_user(store, user)
        if user is None:
            return False  # the old password may have been stolen
    return accounts.may_access(store, user, key, recursive=recursive, write=False)
