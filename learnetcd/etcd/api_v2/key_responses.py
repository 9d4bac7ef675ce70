"""Converting the member's `MemberResponse` to a key request into an HTTP response.

    done       200, or 201 for a key that is new     {"action":"set","node":{...}}
    refused    400, 403, 404, 412 ...                {"errorCode":100,"message":"Key not found",...}
    unknown    500                                   {"errorCode":300,...}: it may have happened
    waiting    200, and a body without an end        each event in a line, when there is one

The headers report this member's progress: `X-Etcd-Index` counts writes to the store, while
`X-Raft-Index` and `X-Raft-Term` refer to the log. A client that reads a key and then watches it
starting at the next etcd index misses no events:

    GET /v2/keys/x                               X-Etcd-Index: 7
    GET /v2/keys/x?wait=true&waitIndex=8         every later event

An **unknown** outcome comes with a probable cause. The member detects leader failures
(`learnetcd.etcd.member.proposals`). This module also detects lost connections: at some point while
the request was pending, this member was disconnected from the leader or, if it is the leader, from
a quorum.

A watcher receives the response headers immediately, which confirms that the watch is registered.
The body ends after the first event, unless the watch is a stream.

Source: etcd 3.4 etcdserver/api/v2http/client.go (writeKeyEvent, handleKeyWatch),
etcdserver/api/v2error/error.go (the status of each code); etcdserver/server.go,
parseProposeCtxErr.
"""

from dataclasses import replace

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import Headers, HttpResponse
from learnetcd.etcd.api_v2.responses import JSON
from learnetcd.etcd.member.cluster import members as cluster_members
from learnetcd.etcd.member.proposals import TIMED_OUT
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.store_v2 import event_json
from learnetcd.etcd.store_v2.errors import (
    COMPARE_FAILED,
    DIRECTORY_NOT_EMPTY,
    KEY_EXISTS,
    KEY_NOT_FOUND,
    NOT_A_FILE,
    RAFT_INTERNAL,
    UNAUTHORIZED,
    EtcdError,
)
from learnetcd.etcd.store_v2.event import Event

STATUS = {
    KEY_NOT_FOUND: 404,
    COMPARE_FAILED: 412,
    NOT_A_FILE: 403,
    KEY_EXISTS: 412,
    DIRECTORY_NOT_EMPTY: 403,
    UNAUTHORIZED: 401,
    RAFT_INTERNAL: 500,
}
"""The HTTP status for each error code. All other codes map to 400."""

WRITE_ACTIONS = {"set", "create", "update", "compareAndSwap"}
"""Actions for which the client supplied the value and may not want it echoed."""

CONNECTION_LOST = f"{TIMED_OUT}, possibly due to connection lost"


def to_http_response(
    cluster: tuple[str, str], omit_node: bool, response: MemberResponse
) -> HttpResponse:
    """Build the HTTP response for a `MemberResponse`. `cluster` is the cluster ID header."""
    event = response.event
    if event is not None:
        status = 201 if event.created else 200
        body = f"{format_event(event, omit_node)}\n".encode()
        return HttpResponse(status, headers(cluster, response), body)
    if response.outcome is Outcome.WAITING:
        return HttpResponse(200, headers(cluster, response))
    assert response.error is not None, f"neither an event nor an error: {response}"
    return error_response(cluster, response.error)


def format_event(event: Event, omit_node: bool) -> str:
    """Format an event as JSON. With `omit_node`, a write reports only its action."""
    if omit_node and event.action in WRITE_ACTIONS:
        return f'{{"action":"{event.action}"}}'
    return event_json.encode_event(event)


def headers(cluster: tuple[str, str], response: MemberResponse) -> Headers:
    """Build the headers that report the member's indexes and term."""
    return (
        JSON,
        cluster,
        ("X-Etcd-Index", str(response.etcd_index)),
        ("X-Raft-Index", str(response.raft_index)),
        ("X-Raft-Term", str(response.raft_term)),
    )


def error_response(cluster: tuple[str, str], error: EtcdError) -> HttpResponse:
    """The response for an error."""
    index = ("X-Etcd-Index", str(error.index))
    body = f"{event_json.encode_error(error)}\n".encode()
    return HttpResponse(STATUS.get(error.code, 400), (JSON, cluster, index), body)


def event_chunk(event: Event) -> bytes:
    """Build the body chunk that notifies a watcher of an event."""
    return f"{event_json.encode_event(event)}\n".encode()


# -- unknown ----------------------------------------------------------------------------------


def with_timeout_cause(call: Call, waited_s: float, response: MemberResponse) -> MemberResponse:
    """Add the probable cause to the `MemberResponse` of a call that timed out after `waited_s`."""
    error = response.error
    if error is None or error.cause != TIMED_OUT or stayed_connected_to_leader(call, waited_s):
        return response
    return replace(response, error=EtcdError(error.code, CONNECTION_LOST, error.index))


def stayed_connected_to_leader(call: Call, seconds: float) -> bool:
    """Whether this member stayed connected to the leader, or its quorum, for `seconds`."""
    member = call.member
    connected_for_s = call.facts.connected_for_s
    leader = member.raft.leader
    if leader == NO_MEMBER:
        return True  # no known leader to be disconnected from
    if leader != member.id:
        return connected_for_s(leader) > seconds
    members = cluster_members(member.store)
    connected = [
        peer for peer in members if peer.id == member.id or connected_for_s(peer.id) > seconds
    ]
    return len(connected) >= majority(len(members))
