"""The members API: list, add, update and remove cluster members.

    GET     /v2/members             all of them
    GET     /v2/members/leader      the leader; 503 while there is none
    POST    /v2/members             {"peerURLs":["http://10.0.0.2:2380"]}    add one         201
    PUT     /v2/members/ID          the same body: its new address                           204
    DELETE  /v2/members/ID          remove it                                                204
    GET     /v2/machines            the client URLs of all, for clients of etcd 0.4

Membership changes go through the log. Every member validates a change when applying it, because
another change may have been committed first. The checks that must run before proposing are in
`member_changes`.

Source: etcd 3.4 etcdserver/api/v2http/client.go (membersHandler).
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial

from learnetcd.core.member import cluster
from learnetcd.core.member.cluster import ClusterMember, name_of
from learnetcd.core.member.request import Answer, Outcome
from learnetcd.core.raft.configuration import ChangeKind
from learnetcd.core.store.event_json import fields, string
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.credentials import NOT_ALLOWED, if_root
from learnetcd.etcd.api.http import HttpResponse, Result, Submission
from learnetcd.etcd.api.member_changes import (
    ID_EXISTS,
    ID_NOT_FOUND,
    ID_REMOVED,
    URL_EXISTS,
    added,
    change_of,
    unsafe_to_add,
    unsafe_to_remove,
)
from learnetcd.etcd.api.peer_urls import BadRequest, peer_urls_in
from learnetcd.etcd.api.responses import JSON, message, not_allowed, text

PREFIX = "/v2/members"


def members(call: Call) -> Result:
    """Handle /v2/members and its subpaths. Changes require the root role."""
    if call.request.method == "GET":
        return with_cluster_header(call)
    return if_root(
        call.member, call.facts, call.request, partial(with_cluster_header, call), NOT_ALLOWED
    )


def with_cluster_header(call: Call) -> Result:
    """Handle the request and add the cluster ID header."""
    return result_of(call).plus((call.facts.cluster_header,))


def result_of(call: Call) -> Result:
    """Dispatch on the HTTP method."""
    name = call.path[len(PREFIX) :].removeprefix("/")
    match call.request.method:
        case "GET":
            return list_members(call, name)
        case "POST":
            return add(call)
        case _ if not name:
            return not_allowed()
        case "PUT":
            return update(call, name)
        case _:
            return remove(call, name)


def machines(call: Call) -> HttpResponse:
    """GET /v2/machines."""
    known = cluster.members(call.member.store)
    return text(", ".join(sorted(url for member in known for url in member.client_urls)))


# -- reading ----------------------------------------------------------------------------------


def list_members(call: Call, name: str) -> HttpResponse:
    """List all members, or only the leader."""
    known = cluster.members(call.member.store)
    if not name:
        return page(200, fields([("members", f"[{','.join(map(member_json, known))}]")]))
    if name != "leader":
        return message(404, "Not found")
    for member in known:
        if member.id == call.member.raft.leader:
            return page(200, member_json(member))
    return message(503, "During election")


def page(status: int, json: str) -> HttpResponse:
    """Build a response containing one line of JSON."""
    return HttpResponse(status, (JSON,), f"{json}\n".encode())


def member_json(member: ClusterMember) -> str:
    """A member as JSON."""
    return fields(
        [
            ("id", string(name_of(member.id))),
            ("name", string(member.name)),
            ("peerURLs", listed_urls(member.peer_urls)),
            ("clientURLs", listed_urls(member.client_urls)),
        ]
    )


def listed_urls(urls: Iterable[str]) -> str:
    """A list of URLs as JSON."""
    return f"[{','.join(map(string, urls))}]"


# -- changing ---------------------------------------------------------------------------------


def add(call: Call) -> Result:
    """POST: add a member. It gets an ID now, but has no name until it starts."""
    try:
        urls = peer_urls_in(call.request)
    except BadRequest as error:
        return message(error.status, str(error))
    member = added(call.member, urls)
    if unsafe_to_add(call.member, call.facts, member):
        return message(500, "Internal Server Error")
    done = page(201, member_json(member))
    refusals = {ID_EXISTS: message(409, ID_EXISTS), URL_EXISTS: message(409, URL_EXISTS)}
    return submission(ChangeKind.ADD_VOTER, member, done, refusals)


def update(call: Call, name: str) -> Result:
    """PUT: update a member's peer URLs."""
    unknown = message(404, f"No such member: {name}")
    member_id = id_named(name)
    if member_id is None:
        return unknown
    try:
        urls = peer_urls_in(call.request)
    except BadRequest as error:
        return message(error.status, str(error))
    member = ClusterMember(member_id, peer_urls=urls)
    refusals = {ID_NOT_FOUND: unknown, URL_EXISTS: message(409, URL_EXISTS)}
    return submission(ChangeKind.UPDATE, member, HttpResponse(204, ()), refusals)


def remove(call: Call, name: str) -> Result:
    """DELETE: remove a member permanently. Its ID is never reused."""
    unknown = message(404, f"No such member: {name}")
    member_id = id_named(name)
    if member_id is None:
        return unknown
    if unsafe_to_remove(call.member, call.facts, member_id):
        return message(500, "Internal Server Error")
    gone = message(410, f"Member permanently removed: {name_of(member_id)}")
    refusals = {ID_NOT_FOUND: unknown, ID_REMOVED: gone}
    return submission(ChangeKind.REMOVE, ClusterMember(member_id), HttpResponse(204, ()), refusals)


def submission(
    kind: ChangeKind,
    member: ClusterMember,
    done: HttpResponse,
    refusals: dict[str, HttpResponse],
) -> Submission:
    """Submit a membership change to the cluster."""
    return Submission(change_of(kind, member), partial(response_to_change, done, refusals))


def response_to_change(
    done: HttpResponse, refusals: dict[str, HttpResponse], answer: Answer
) -> HttpResponse:
    """Build the response to a change. A rejection not in `refusals` is an internal error."""
    if answer.outcome is Outcome.DONE:
        return done
    why = answer.error.cause if answer.error is not None else ""
    return refusals.get(why) or message(500, "Internal Server Error")


def id_named(name: str) -> int | None:
    """Parse a hexadecimal member ID, or return None if it is invalid."""
    digits = "0123456789abcdefABCDEF"
    is_id = name and len(name.lstrip("0")) <= 16 and not set(name) - set(digits)
    return int(name, 16) if is_id else None
