"""The keys API: `/v2/keys` and its subpaths.

    GET     /v2/keys/x                        get
    GET     /v2/keys/x?wait=true              watch
    PUT     /v2/keys/x       value=1          set; create, update, compare and swap on conditions
    POST    /v2/keys/queue   value=1          create, in order
    DELETE  /v2/keys/x                        delete; compare and delete on conditions

Parameters are validated in the same order as in etcd, because only the first error is reported:

    the form itself                                      210  Invalid POST form
    prevIndex, waitIndex                                 203  ... index ... is not a number
    recursive, sorted, wait, dir, quorum, stream         209  Invalid field
    wait, with another method than GET                   209
    prevValue, given but empty                           201  PrevValue is Required ...
    noValueOnSuccess                                     209
    ttl, unless it is empty                              202  ... TTL ... is not a number
    prevExist, refresh                                   209
    refresh, with a value; refresh without a ttl         211, 212

They are validated for every method, even where they have no effect. These errors all have index 0,
because the store is not involved. Any other request is executed or rejected by the store.

If authentication is enabled, the user's permissions are checked next (`credentials`). A client
without access to the key gets error 110, even if the key does not exist.

Source: etcd 3.4 etcdserver/api/v2http/client.go, parseKeyRequest.
"""

from __future__ import annotations

import re
from functools import partial

from learnetcd.core.member.request import (
    Answer,
    KeyRequest,
    Method,
    Outcome,
    ReadKind,
    WatchRequest,
)
from learnetcd.core.store.errors import (
    INDEX_NOT_A_NUMBER,
    INVALID_FIELD,
    PREV_VALUE_REQUIRED,
    REFRESH_WITH_VALUE,
    REFRESH_WITHOUT_TTL,
    TTL_NOT_A_NUMBER,
    UNAUTHORIZED,
    EtcdError,
)
from learnetcd.core.store.event import Event
from learnetcd.core.store.path import clean
from learnetcd.etcd.api.accounts import User, are_enabled, may_use
from learnetcd.etcd.api.answers import answer_response, notice, refused, with_reason
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.credentials import identified, may_still_watch
from learnetcd.etcd.api.form import Form, form_of
from learnetcd.etcd.api.http import HttpResponse, Result, Submission

PREFIX = "/v2/keys"

METHODS = {
    "HEAD": Method.GET,
    "GET": Method.GET,
    "PUT": Method.PUT,
    "POST": Method.POST,
    "DELETE": Method.DELETE,
}


def keys(call: Call) -> Result:
    """Handle /v2/keys and its subpaths."""
    request = call.request
    try:
        form = form_of(request)
        asked = request_of(request.method, clean(call.path[len(PREFIX) :]), form)
    except EtcdError as error:
        return refused(call.facts.cluster_header, error)
    if are_enabled(call.member.store):
        return if_allowed(call, form, asked)
    return submission(call, form, asked, None)


def submission(
    call: Call, form: Form, asked: KeyRequest | WatchRequest, who: User | None
) -> Submission:
    """Build the submission on behalf of a user, or a guest (None)."""
    request, facts = call.request, call.facts
    meters = facts.meters
    spares_node = is_true(form, "noValueOnSuccess")
    if isinstance(asked, WatchRequest):
        meters.watches += 1
        respond = partial(answer_response, facts.cluster_header, spares_node)
        return Submission(asked, respond, partial(piece_for_watcher, call, asked, who))
    method = "QGET" if asked.read is ReadKind.QUORUM else request.method
    meters.received[method] += 1
    return Submission(asked, partial(measured_response, call, method, facts.clock(), spares_node))


def if_allowed(call: Call, form: Form, asked: KeyRequest | WatchRequest) -> Result:
    """Build the submission if the request's user has access to the key."""
    member, request = call.member, call.request
    not_allowed = refused(call.facts.cluster_header, NOT_ALLOWED)

    def for_user(who: User | None) -> Result:
        may = may_use(
            member.store,
            who,
            call.path[len(PREFIX) :],  # not normalized: patterns distinguish `/x/` from `/x`
            recursive=asked.recursive,
            write=request.method not in {"GET", "HEAD"},
        )
        return submission(call, form, asked, who) if may else not_allowed

    return identified(member, call.facts, request, for_user, not_allowed)


NOT_ALLOWED = EtcdError(UNAUTHORIZED, "Insufficient credentials", 0)


def piece_for_watcher(
    call: Call, asked: WatchRequest, who: User | None, event: Event
) -> bytes | None:
    """Build the body chunk for an event, or return None if the client has lost access."""
    key = call.path[len(PREFIX) :]
    if not may_still_watch(call.member.store, who, key, recursive=asked.recursive):
        return None
    return notice(event)


def measured_response(
    call: Call, method: str, began: float, spares_node: bool, answer: Answer
) -> HttpResponse:
    """Build the response and record the request's latency."""
    facts = call.facts
    took_s = facts.clock() - began
    if answer.outcome is Outcome.UNKNOWN:
        answer = with_reason(call, took_s, answer)
    response = answer_response(facts.cluster_header, spares_node, answer)
    facts.meters.answered(method, response.status, took_s)
    return response


JUST_A_VALUE = frozenset({"value"})


def request_of(method: str, key: str, form: Form) -> KeyRequest | WatchRequest:
    """Build a request from its parameters, raising `EtcdError` at the first invalid one."""
    if form.keys() <= JUST_A_VALUE:  # the common case, which needs no validation
        return KeyRequest(METHODS[method], key, form.get("value", ""))
    prev_index = number(form, "prevIndex", INDEX_NOT_A_NUMBER)
    since_index = number(form, "waitIndex", INDEX_NOT_A_NUMBER)
    recursive = is_true(form, "recursive")
    is_true(form, "sorted")  # only validated: listings are always sorted
    wait = is_true(form, "wait")
    is_dir = is_true(form, "dir")
    quorum = is_true(form, "quorum") and method == "GET"
    stream = is_true(form, "stream")
    if wait and method != "GET":
        raise EtcdError(INVALID_FIELD, '"wait" can only be used with GET requests', 0)
    if form.get("prevValue") == "":
        raise EtcdError(PREV_VALUE_REQUIRED, '"prevValue" cannot be empty', 0)
    is_true(form, "noValueOnSuccess")  # only validated: it affects just the response
    ttl = number(form, "ttl", TTL_NOT_A_NUMBER) if form.get("ttl") else None
    # These are the only two fields that etcd's error messages leave unquoted.
    prev_exist = is_true(form, "prevExist", "prevExist") if "prevExist" in form else None
    refresh = is_true(form, "refresh", "refresh")
    if refresh:
        check_refresh(form, ttl)
    if wait and not quorum:
        return WatchRequest(key, recursive, stream, since_index)
    return KeyRequest(
        METHODS[method],
        key,
        form.get("value", ""),
        ReadKind.QUORUM if quorum else ReadKind.LOCAL,
        is_dir=is_dir,
        recursive=recursive,
        prev_exist=prev_exist,
        prev_value=form.get("prevValue", ""),
        prev_index=prev_index,
        ttl=ttl,
        refresh=refresh,
    )


def check_refresh(form: Form, ttl: int | None) -> None:
    """Check that a refresh has a TTL and no value."""
    if form.get("value"):
        raise EtcdError(REFRESH_WITH_VALUE, "A value was provided on a refresh", 0)
    if ttl is None:
        raise EtcdError(REFRESH_WITHOUT_TTL, "No TTL value set", 0)


# -- values -----------------------------------------------------------------------------------

TRUTH = dict.fromkeys(("1", "t", "T", "true", "TRUE", "True"), True) | dict.fromkeys(
    ("0", "f", "F", "false", "FALSE", "False"), False
)
"""The spellings of true and false that Go accepts (strconv.ParseBool)."""


def is_true(form: Form, name: str, shown: str = "") -> bool:
    """Parse a boolean parameter, which defaults to False."""
    word = form.get(name)
    if word is None:
        return False
    if word not in TRUTH:
        raise EtcdError(INVALID_FIELD, f"invalid value for {shown or quoted(name)}", 0)
    return TRUTH[word]


_DIGITS = re.compile("[0-9]{1,4000}")
_TOO_LARGE = 1 << 64


def number(form: Form, name: str, code: int) -> int:
    """Parse an unsigned 64-bit integer parameter, which defaults to 0."""
    digits = form.get(name)
    if digits is None:
        return 0
    if not _DIGITS.fullmatch(digits) or (value := int(digits)) >= _TOO_LARGE:
        raise EtcdError(code, f"invalid value for {quoted(name)}", 0)
    return value


def quoted(name: str) -> str:
    """Quote a parameter name as most error messages do."""
    return f'"{name}"'
