"""The clients in a frame: the latest requests and their responses, in a few words each."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from learnetcd.core.kubernetes.keys import RESOURCES, parse_key
from learnetcd.core.kubernetes.writes import object_name_from_key, parse_write
from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import (
    ClusterRequest,
    KeyRequest,
    MembershipRequest,
    Method,
    V3MemberResponse,
)
from learnetcd.core.tracing import member_name
from learnetcd.core.wire.rpcpb.kv import (
    CompactionResponse,
    RangeRequest,
    RangeResponse,
    TxnRequest,
    TxnResponse,
)
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.session.build_views.cluster_view import requested_revision, result_text
from learnetcd.session.stale_reads import missed_change
from learnetcd.session.views import ClientView
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.formatting import is_single_key_read, request_text
from learnetcd.simulator.log_tables import history
from learnetcd.simulator.world import World
from learnetcd.simulator.world_queries import running_members
from learnetcd.stage.labels import short_text
from learnetcd.stage.model import Client, ClientState

MAX_CLIENTS = 3
_RECENT_REQUESTS = 20

CLIENT_STATES: dict[str, ClientState] = {
    "pending": "waiting",
    "done": "ok",
    "told": "ok",
    "refused": "failed",
    "ended": "failed",
    "unknown": "unknown",
    "watching": "watching",
}


def clients_from_world(world: World) -> tuple[Client, ...]:
    """The clients to draw, with their stale reads marked."""
    records = client_records(world)
    if records and records[-1].outcome == "done":  # an earlier request may have succeeded later
        done = [record for record in reversed(records) if record.outcome == "done"]
        records.append(max(done, key=lambda record: record.answered_in))
    clients = latest_clients([client_from_record(record) for record in records])
    return tuple(annotate_client(client, world) for client in clients)


def client_records(world: World) -> list[ClientRecord]:
    """The latest requests, without those that build a table's logs or announce real members."""
    latest = world.clients.latest(_RECENT_REQUESTS)
    return [
        record
        for record in latest
        if record.client != history.CLIENT and not isinstance(record.request, ClusterRequest)
    ]


def client_from_record(record: ClientRecord) -> Client:
    """A client's request, and a short form of the response."""
    object_read = _describe_object_read(record)
    text = object_read or request_text(record.request)
    text = text.removesuffix(" (serializable)")  # it would not fit
    if text.startswith("change "):
        text = short_text(text.removeprefix("change "))
    if outcome := _outcome_of_object_write(record):
        state, response = outcome
    else:
        state = CLIENT_STATES[record.outcome]
        response = _short_response(record, object_read)
    return Client(record.request_id, record.member, text, state, response)


def _short_response(record: ClientRecord, object_read: str) -> str:
    """The response in a few words. `object_read` is the result of `_describe_object_read`."""
    body = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    match body:
        case CompactionResponse():
            return "OK"  # its revision is not the one that was compacted
        case RangeResponse() if object_read.startswith("get"):
            return f"resourceVersion {body.kvs[0].mod_revision}" if body.kvs else "not found"
        case RangeResponse() if object_read and body.header is not None:
            revision = requested_revision(record) or body.header.revision
            return f"{len(body.kvs)} found, resourceVersion {revision}"
    state = CLIENT_STATES[record.outcome]
    if state == "unknown":
        return "no response"
    request = record.request
    is_read = isinstance(request, KeyRequest) and request.method is Method.GET
    has_content = is_read or record.notices or isinstance(record.answer, V3MemberResponse)
    if state == "ok" and (not has_content or request_text(request).startswith("put")):
        return "OK"
    if is_single_key_read(request):
        return re.sub(r" at revision \d+$", "", result_text(record))
    return result_text(record)


def request_summary(record: ClientRecord, world: World) -> str:
    """The text of a request. Raft promotes a learner by adding it again, but users say promote."""
    text = client_from_record(record).request
    if not re.fullmatch(r"add S\d", text):
        return text
    name = text.removeprefix("add ")
    if _was_learner(name, record, world):
        return f"promote {name}"
    return text


def _was_learner(name: str, record: ClientRecord, world: World) -> bool:
    """Whether a member was a learner when a request was sent."""
    for earlier in reversed(world.clients.latest(_RECENT_REQUESTS)):
        is_change = isinstance(earlier.request, MembershipRequest) and earlier.outcome == "done"
        if is_change and earlier.request_id < record.request_id:
            text = request_text(earlier.request)
            if name in text:
                return text.endswith(" learner")
    configurations = [member.raft.configuration for member in running_members(world)]
    return any(name in map(member_name, one.learners) for one in configurations)


def annotate_client(client: Client, world: World) -> Client:
    """Add what only the world shows: that a request is a promotion, or that a read is stale."""
    record = world.clients[client.id]
    if isinstance(record.request, MembershipRequest):
        return replace(client, request=request_summary(record, world))
    if missed_change(world, record):
        return replace(client, state="stale")
    return client


def _describe_object_read(record: ClientRecord) -> str:
    """A read of Kubernetes objects: `get Pod default/web`, `list Pods`, `watch Pods`."""
    request = record.request.message if isinstance(record.request, V3Request) else None
    if not isinstance(request, RangeRequest | WatchCreateRequest):
        return ""
    is_watch = isinstance(request, WatchCreateRequest)
    if not request.range_end:
        name = object_name_from_key(request.key)
        if is_watch or not name:
            return ""
        return f"get {name}"
    key = parse_key(request.key + b"any")  # a made-up name turns the prefix into an object's key
    if key is None or key.kind not in RESOURCES:
        return ""
    verb = "watch" if is_watch else "list"
    return f"{verb} {key.kind}s"


def _outcome_of_object_write(record: ClientRecord) -> tuple[ClientState, str] | None:
    """What a transaction's branch means to kube-apiserver."""
    request = record.request.message if isinstance(record.request, V3Request) else None
    response = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    if not isinstance(request, TxnRequest) or not isinstance(response, TxnResponse):
        return None
    write = parse_write(request)
    if write is None or response.header is None:
        return None
    if response.succeeded:
        return "ok", f"OK, version {response.header.revision}"
    if write.verb == "create":
        return "failed", "already exists"
    return "failed", "conflict"


def client_from_view(view: ClientView, member: int = 0) -> Client:
    """A request that is known only as text."""
    state = CLIENT_STATES.get(view.outcome, "waiting")
    text = view.text.partition(" → ")[0].removeprefix("v3 ")
    response = view.result
    if state == "waiting":
        response = ""
    elif state == "ok" and text.startswith("put "):
        response = "OK"
    return Client(view.id, member, text, state, response)


def latest_clients(clients: Sequence[Client]) -> tuple[Client, ...]:
    """The latest request, after the earlier ones that still wait."""
    waiting = [client for client in clients[:-1] if client.state in ("waiting", "watching")]
    return (*waiting, *clients[-1:])[-MAX_CLIENTS:]
