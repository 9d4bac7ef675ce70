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

from learnetcd.core.member.member import Member
from learnetcd.core.store.store import Store
from learnetcd.etcd.api import accounts
from learnetcd.etcd.api.accounts import User
from learnetcd.etcd.api.http import HttpRequest, HttpResponse, Result, SlowWork
from learnetcd.etcd.api.responses import message
from learnetcd.etcd.api.server_info import Facts

NOT_ALLOWED = message(401, "Insufficient credentials")

Then = Callable[[User | None], Result]
"""Handles a request on behalf of a user, or a guest (None)."""


def identified(
    member: Member, facts: Facts, request: HttpRequest, then: Then, refusal: HttpResponse
) -> Result:
    """Authenticate the request and call `then`, or return `refusal` for bad credentials."""
    header = request.headers.get("authorization", "")
    if not header:
        name = request.certificate_name if facts.client_certificates_count else ""
        return then(accounts.user(member.store, name))
    name, password = name_and_password(header) or ("", "")
    known = accounts.user(member.store, name)
    if known is None:
        return refusal

    def looked_up_again() -> Result:
        now = reload_user(member.store, known)  # looking it up again: the check is slow
        return refusal if now is None else then(now)

    def check() -> Callable[[], Result]:
        is_hers = facts.passwords.matches(password, known.hash)
        return looked_up_again if is_hers else lambda: refusal

    return SlowWork(check)


def reload_user(store: Store, known: User) -> User | None:
    """Reload a user, returning None if they were deleted or their password changed."""
    now = accounts.user(store, known.name)
    return now if now is not None and now.hash == known.hash else None


def name_and_password(header: str) -> tuple[str, str] | None:
    """Parse a Basic Authorization header, returning None if it is malformed."""
    scheme, encoded = header[:6], header[6:]
    if scheme.lower() != "basic ":
        return None
    try:
        text = base64.b64decode(encoded, validate=True).decode("utf-8", "surrogateescape")
    except (binascii.Error, ValueError):
        return None
    name, colon, password = text.partition(":")
    return (name, password) if colon else None


# -- changes of the cluster -------------------------------------------------------------------


def if_root(
    member: Member,
    facts: Facts,
    request: HttpRequest,
    then: Callable[[], Result],
    refusal: HttpResponse,
) -> Result:
    """Call `then`, requiring the root role if authentication is enabled."""
    if not accounts.are_enabled(member.store):
        return then()

    def for_root(who: User | None) -> Result:
        return then() if who is not None and accounts.is_root(who) else refusal

    return identified(member, facts, request, for_root, refusal)


# -- watches ----------------------------------------------------------------------------------


def may_still_watch(store: Store, who: User | None, key: str, *, recursive: bool) -> bool:
    """Whether an existing watcher is still allowed to see events."""
    if not accounts.are_enabled(store):
        return True
    if who is not None:
        who = reload_user(store, who)
        if who is None:
            return False  # the old password may have been stolen
    return accounts.may_use(store, who, key, recursive=recursive, write=False)
