"""Calls: the recent reads and writes of a run, in the terms of the linearizability checker.

Time is counted in steps, which also order the events of one millisecond.
"""

from collections.abc import Sequence

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, ReadKind, V3MemberResponse
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.wire.rpcpb.errors import NO_SPACE
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    TxnRequest,
    TxnResponse,
)
from learnetcd.stepping.labels.requests import request_label
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.histories import history
from learnetcd.stepping.simulator.histories.v3_operation import written_ranges
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.stepping.stage.pictures.calls import single_key
from learnetcd.util.key_model import KeyResponse
from learnetcd.view_model.labels import Label, pair_label
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.requests.history import RECENT, Call

READ_KINDS = {ReadKind.LOCAL: "local", ReadKind.QUORUM: "quorum"}


def recent_calls(world: World) -> list[Call]:
    """The latest calls, and older ones whose outcome was unknown and which took effect lately."""
    applied = _applied_requests(world)
    records = world.clients.latest(RECENT)
    if len(world.clients) > RECENT and not world.setup.others_outside:
        older = (world.clients.get(id_) for id_ in sorted(applied) if id_ < records[0].request_id)
        records = [*(old for old in older if old and old.outcome != "done"), *records]
    return [
        _call_from_record(record, applied.get(record.request_id, ()), world)
        for record in records
        if _is_for_keys(record)
    ]


def _is_for_keys(record: ClientRecord) -> bool:
    match record.request:
        case KeyRequest() | V3Request(
            RangeRequest() | PutRequest() | DeleteRangeRequest() | TxnRequest()
        ):
            return True
    return False


def _applied_requests(world: World) -> dict[int, tuple[int, ...]]:
    """The indexes of the latest entries that have taken effect, by request ID."""
    indexes: dict[int, tuple[int, ...]] = {}
    for entry in _effective_entries(world):
        request_id = entry_request_id(entry)
        indexes[request_id] = (*indexes.get(request_id, ()), entry.index)
    return indexes


def _effective_entries(world: World) -> Sequence[Entry]:
    """An entry takes effect when it is committed, unless commits have been undone in this run."""
    truth = GroundTruth(world)
    if truth.is_intact:
        return truth.latest_committed(RECENT)
    member = max(running_members(world), key=lambda other: other.applied_index, default=None)
    if member is None:
        return ()
    first = max(member.raft.log.first_index, member.applied_index - RECENT + 1)
    if first > member.applied_index:
        return ()
    return member.raft.log.entries(first, member.applied_index)


def _call_from_record(record: ClientRecord, applied_at: tuple[int, ...], world: World) -> Call:
    request, response = _in_v2_terms(record)
    message = record.request.message if isinstance(record.request, V3Request) else None
    put = message and single_key.sole_put(message)
    has_written = None
    if message and record.client in world.clients.states:  # only a program's writes are known
        has_written = record.request_id in world.clients.writers.values()
        if not has_written:  # what a committed entry does is not known until it is applied
            applied = max((member.applied_index for member in running_members(world)), default=0)
            applied_at = tuple(index for index in applied_at if index <= applied)
        elif put and request is None:  # its conditions no longer need a model
            request = single_key.to_key_request(put)
    key = ""
    if request:
        key = request.path if message else request.key.removeprefix("/")
    label = ""
    if put:
        label = Label("put ", pair_label(put.key, put.value), verb="put")
    elif request is None:
        label = brief_label(request_label(record.request))
    return Call(
        id=record.request_id,
        member=f"S{record.member}",
        store_key=(message is not None, key),
        start=record.asked_in,
        answered=record.answered_in,
        outcome=record.outcome,
        request=request,
        response=response,
        applied_at=applied_at,
        has_written=has_written,
        is_rejected=_is_rejected(record, request, response, has_written),
        label=label,
        kind="conditional put" if put and has_comparison(record) else _read_kind(record, request),
    )


def _in_v2_terms(record: ClientRecord) -> tuple[KeyRequest | None, KeyResponse | None]:
    request = record.request
    answer = record.answer
    if isinstance(request, KeyRequest):
        if not history.is_single_key(request):
            return None, None
        if not (answer and (answer.event or answer.error)) or answer.outcome is Outcome.UNKNOWN:
            return request, None
        return request, history.to_key_response(answer)
    assert isinstance(request, V3Request)
    translated = single_key.to_key_request(request.message)
    if translated and isinstance(answer, V3MemberResponse) and answer.response is not None:
        return translated, single_key.to_key_response(translated, answer.response)
    return translated, None


def _is_rejected(
    record: ClientRecord,
    request: KeyRequest | None,
    response: KeyResponse | None,
    has_written: bool | None,
) -> bool:
    told = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    if isinstance(told, TxnResponse) and (request or has_written is False):
        return not told.succeeded
    if request is None or response is None:
        return record.outcome == Outcome.REFUSED.value
    return not (response.done or request.method is Method.GET)


def _read_kind(record: ClientRecord, request: KeyRequest | None) -> str:
    if request is None or request.method is not Method.GET:
        return ""
    if request.is_local_read and isinstance(record.request, V3Request):
        return "serializable read"
    return f"{READ_KINDS.get(request.read, 'linearizable')} read"


def has_comparison(record: ClientRecord) -> bool:
    """Whether a request is a transaction with a condition."""
    match record.request:
        case V3Request(TxnRequest(compare=comparisons)):
            return bool(comparisons)
    return False


def may_have_exceeded_quota(call: Call, record: ClientRecord) -> bool:
    """Whether a call got NOSPACE after it was committed, in which case it may have been applied."""
    answer = record.answer
    if not call.applied_at or not isinstance(answer, V3MemberResponse):
        return False
    return answer.refused is not None and answer.refused.status == NO_SPACE


def may_change_key(other: Call, call: Call, world: World) -> bool:
    """Whether `other` can change the key of `call` in a way that the checker has no model of."""
    record = world.clients[other.id]
    request = record.request
    is_v3, key = call.store_key
    if isinstance(request, V3Request) != is_v3 or other.has_written is False:
        return False
    if isinstance(request, V3Request):
        encoded = key.encode("utf-8", "surrogateescape")
        is_modeled = other.request is not None and not may_have_exceeded_quota(other, record)
        return not is_modeled and any(encoded in keys for keys in written_ranges(request.message))
    assert isinstance(request, KeyRequest)
    is_same_key = other.request is not None and other.store_key == call.store_key
    is_modeled = is_same_key and request.ttl is None
    is_write = request.method is not Method.GET
    return is_write and not is_modeled and history.paths_overlap(request.key, f"/{key}")
