"""The clients in a frame: the latest requests and their responses, in a few words each."""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.etcd.kubernetes.objects import format_object_name
from learnetcd.etcd.kubernetes.writes import parse_write
from learnetcd.etcd.member.api_v3.v3_reads import is_serializable
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import (
    ClusterRequest,
    KeyRequest,
    MembershipRequest,
    Method,
    Outcome,
    ReadKind,
    Request,
    V3MemberResponse,
    WatchRequest,
)
from learnetcd.etcd.wire.rpcpb.kv import (
    RangeRequest,
    RangeResponse,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveRequest, LeaseTimeToLiveRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchProgressRequest
from learnetcd.stepping.labels.entries import learners_after
from learnetcd.stepping.labels.requests import request_label, with_locality
from learnetcd.stepping.labels.responses import event_labels, range_response_label
from learnetcd.stepping.session.build_views.cluster_view import (
    MAX_VISIBLE_EVENTS,
    describe_result,
    requested_revision,
)
from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.session.views import ClientView
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import is_single_key_read
from learnetcd.stepping.simulator.log_tables import history
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.view_model.facts.messages import MAX_CLIENTS
from learnetcd.view_model.labels import Label, join_labels, option, value_label
from learnetcd.view_model.model import Client, ClientState

OK = Label("OK")
NOT_FOUND = Label("not found")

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

_V2_READS = {ReadKind.LOCAL: "local-read", ReadKind.QUORUM: "quorum-read", ReadKind.INDEX: "read"}


def clients_from_world(world: World) -> tuple[Client, ...]:
    """The clients to draw, with their stale reads marked."""
    records = client_records(world)
    if records and records[-1].outcome == "done":
        records.append(_last_to_finish(records))
    records = [record for record in records[:-1] if record.is_open] + records[-1:]
    recent = {record.request_id for record in records}
    older = (
        world.clients[id_] for id_ in world.clients.pending[-MAX_CLIENTS:] if id_ not in recent
    )
    records = [*filter(is_drawn, older), *records]
    clients = latest_clients([client_from_record(record) for record in records])
    return tuple(annotate_client(client, world) for client in clients)


def request_kind(request: Request) -> str:
    """How a member serves a request: "write", "read", "local-read", "watch" and so on."""
    match request:
        case WatchRequest() | V3Request(WatchCreateRequest() | WatchProgressRequest()):
            return "watch"
        case KeyRequest(method=Method.GET):
            return _V2_READS[request.read]
        case V3Request(RangeRequest() | TxnRequest() as message) if is_read(request):
            return "local-read" if is_serializable(message) else "read"
        case V3Request(LeaseKeepAliveRequest() | LeaseTimeToLiveRequest()):
            return "lease"
        case MembershipRequest():
            return "membership"
        case _:
            return "other" if is_read(request) else "write"


def _last_to_finish(records: Sequence[ClientRecord]) -> ClientRecord:
    """The last request, unless an earlier one succeeded later, or timed out at the same member."""
    member = records[-1].member
    finished = [
        record
        for record in reversed(records)
        if record.outcome == "done" or (record.outcome == "unknown" and record.member == member)
    ]
    return max(finished, key=lambda record: record.answered_in)


def client_records(world: World) -> list[ClientRecord]:
    """The latest requests of clients."""
    return list(filter(is_drawn, world.clients.latest(_RECENT_REQUESTS)))


def is_drawn(record: ClientRecord) -> bool:
    """Whether a request is a client's, and does not build a table's logs or announce a member."""
    return record.client != history.CLIENT and not isinstance(record.request, ClusterRequest)


def client_from_record(record: ClientRecord) -> Client:
    """A client's request, and a short form of the response."""
    request = with_locality(request_label(record.request), record.request)
    if outcome := _outcome_of_transaction(record):
        state, response = outcome
    else:
        state = CLIENT_STATES[record.outcome]
        response = _short_response(record, request.verb)
    return Client(record.request_id, record.member, request, state, response)


def _short_response(record: ClientRecord, verb: str) -> str:
    """The response in a few words, given the verb of the request's label."""
    state = CLIENT_STATES[record.outcome]
    answer = record.answer
    if state == "unknown":
        return "no response"
    if record.outcome == "ended" and not record.notices:
        return "ended"
    if answer is None or answer.outcome is Outcome.WAITING:
        return join_labels(event_labels(record.notices[-MAX_VISIBLE_EVENTS:]))
    if isinstance(answer, V3MemberResponse) and isinstance(answer.response, RangeResponse):
        return _read_result(record, answer.response, verb)
    if state != "ok":
        return describe_result(record)
    has_content = verb == "get" or record.notices or isinstance(answer, V3MemberResponse)
    # The revision in the response to a compaction is not the one that was compacted.
    if not has_content or verb in ("put", "compact"):
        return OK
    return value_label(describe_result(record))


def _read_result(record: ClientRecord, response: RangeResponse, verb: str) -> str:
    revision = requested_revision(record) or (response.header.revision if response.header else 0)
    # A user can also put an ordinary value under the key of an object.
    if verb == "get object" and any(format_object_name(kv.key, kv.value) for kv in response.kvs):
        return f"resourceVersion {response.kvs[0].mod_revision}"
    if verb == "list":
        return f"{len(response.kvs)} found, resourceVersion {revision}"
    pairs = range_response_label(response)
    if is_single_key_read(record.request):
        return pairs or NOT_FOUND
    return Label(pairs or f"{response.count} keys", option(str(revision), " at revision {}"))


def request_summary(record: ClientRecord, world: World) -> Label:
    """The label of a request. Only the world can tell a promotion from an addition."""
    if not isinstance(record.request, MembershipRequest):
        return request_label(record.request)
    changes = [
        earlier.request.change
        for earlier in world.clients.latest(_RECENT_REQUESTS)
        if isinstance(earlier.request, MembershipRequest)
        and earlier.outcome == "done"
        and earlier.request_id < record.request_id
    ]
    return request_label(record.request, learners_after(learners_in(world), changes))


def learners_in(world: World) -> set[int]:
    """The members that some running member regards as learners."""
    configurations = (member.raft.configuration for member in running_members(world))
    return {learner for configuration in configurations for learner in configuration.learners}


def annotate_client(client: Client, world: World) -> Client:
    """Add what only the world shows: that a request is a promotion, or that a read is stale."""
    record = world.clients[client.id]
    if isinstance(record.request, MembershipRequest):
        return replace(client, request=request_summary(record, world))
    if missed_change(world, record):
        return replace(client, state="stale")
    return client


def _outcome_of_transaction(record: ClientRecord) -> tuple[ClientState, str] | None:
    """What a transaction's branch means to its client, which may be kube-apiserver."""
    request = record.request.message if isinstance(record.request, V3Request) else None
    response = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    if not isinstance(request, TxnRequest) or not isinstance(response, TxnResponse):
        return None
    write = parse_write(request)
    if write is None or response.header is None:
        reads = (result.response_range for result in response.responses if result.response_range)
        found = option(
            join_labels(range_response_label(read) or NOT_FOUND for read in reads), ": {}"
        )
        if response.succeeded:
            return "ok", Label(OK, found) if found else OK
        return "failed", Label("comparison failed", found)
    if response.succeeded:
        return "ok", f"OK, version {response.header.revision}"
    if write.verb == "create":
        return "failed", "already exists"
    return "failed", "conflict"


def client_from_view(view: ClientView, member: int = 0) -> Client:
    """A request that has no record in a world."""
    state = CLIENT_STATES.get(view.outcome, "waiting")
    response = view.result
    if state == "waiting":
        response = ""
    elif state == "ok" and Label(view.label).verb == "put":
        response = "OK"
    return Client(view.id, member, view.label, state, response)


def latest_clients(clients: Sequence[Client]) -> tuple[Client, ...]:
    """The latest request, after the earlier ones that still wait."""
    waiting = [client for client in clients[:-1] if client.state in ("waiting", "watching")]
    return (*waiting, *clients[-1:])[-MAX_CLIENTS:]
