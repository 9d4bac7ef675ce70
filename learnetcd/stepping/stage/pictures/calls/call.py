"""Calls: the recent reads and writes of a run, in the terms of the linearizability checker.

Time is counted in steps, which also order the events of one millisecond.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, V3MemberResponse
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.wire.rpcpb.errors import NO_SPACE
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    TxnRequest,
    TxnResponse,
)
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.histories import history
from learnetcd.stepping.simulator.histories.history import KeyResponse, Operation
from learnetcd.stepping.simulator.histories.v3_operation import written_ranges
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.stepping.stage.pictures.calls import single_key
from learnetcd.util.fast_dataclass import fast_dataclass

RECENT = 40
"""How many requests, and how many log entries, are examined."""

StoreKey = tuple[bool, str]
"""Whether a key is in the v3 store, and its name. Both stores can have a key of one name."""


@fast_dataclass(frozen=True, slots=True, eq=False)
class ClientCall:
    """A request for keys, and what became of it."""

    record: ClientRecord
    request: KeyRequest | None
    """The request in v2 terms; None if the checker has no model of it."""
    response: KeyResponse | None
    applied_at: tuple[int, ...]
    """Its committed log entries: several if the network has duplicated a forwarded write."""
    has_written: bool | None = None
    """Whether it has created a revision, which is known only for a program's client."""

    @property
    def id(self) -> int:
        """The ID of the request."""
        return self.record.request_id

    @property
    def key(self) -> str:
        """The key, for display."""
        if self.request is None:
            return ""
        return self.request.path if self.is_v3 else self.request.key.removeprefix("/")

    @property
    def store_key(self) -> StoreKey:
        """The key, together with the store that it is in."""
        return self.is_v3, self.key

    @property
    def is_v3(self) -> bool:
        """Whether it uses the v3 API, which has a store of its own."""
        return isinstance(self.record.request, V3Request)

    @property
    def is_read(self) -> bool:
        """Whether it reads a single key."""
        return self.request is not None and self.request.method is Method.GET

    @property
    def is_pending(self) -> bool:
        """Whether the client is still waiting."""
        return self.record.answer is None

    @property
    def has_unknown_outcome(self) -> bool:
        """Whether it timed out or lost its connection."""
        return self.record.outcome == Outcome.UNKNOWN.value

    @property
    def may_have_exceeded_quota(self) -> bool:
        """Whether it got NOSPACE after it was committed, in which case it may have been applied."""
        answer = self.record.answer
        if not self.applied_at or not isinstance(answer, V3MemberResponse):
            return False
        return answer.refused is not None and answer.refused.status == NO_SPACE

    @property
    def is_indeterminate_write(self) -> bool:
        """Whether it may change a key at any time, although its client has stopped waiting."""
        return self.has_unknown_outcome and self.request is not None and not self.is_read

    @property
    def had_no_effect(self) -> bool:
        """Whether it is known to have been applied without changing a key."""
        return bool(self.applied_at) and self.has_written is False

    @property
    def is_rejected(self) -> bool:
        """Whether it failed. A read that finds no key has not failed."""
        answer = self.record.answer
        response = answer.response if isinstance(answer, V3MemberResponse) else None
        is_understood = self.request is not None or self.has_written is False
        if is_understood and isinstance(response, TxnResponse):
            return not response.succeeded
        if self.response is None:
            return self.record.outcome == Outcome.REFUSED.value
        return not (self.response.done or self.is_read)

    @property
    def start(self) -> float:
        """When it was sent."""
        return self.record.asked_in

    @property
    def end(self) -> float:
        """When the client stopped waiting."""
        if self.is_pending:
            return float("inf")
        # Half a step gives a length even to a call that is answered at once.
        return max(self.record.answered_in, self.start) + 0.5

    def operations(self) -> list[Operation]:
        """What the checker has to place: the call itself, and then each duplicate."""
        if self.request is None:
            return []
        if self.has_written is False and (self.is_pending or self.has_unknown_outcome):
            return []  # even if it is committed, its comparison may have failed
        if self.response is None and (self.is_read or self.is_rejected):
            return []  # it has neither changed the key nor revealed its value
        is_open = self.is_pending or self.has_unknown_outcome
        end = None if is_open else self.end
        first = Operation(f"c{self.id}", self.start, end, self.request, self.response)
        duplicates = 0 if self.is_read else len(self.applied_at) - 1
        return [first, *(replace(first, returned=None, told=None) for _ in range(duplicates))]


def recent_calls(world: World) -> list[ClientCall]:
    """The latest calls, and older ones whose outcome was unknown and which took effect lately."""
    applied = _applied_requests(world)
    records = world.clients.latest(RECENT)
    if len(world.clients) > RECENT and not world.setup.others_outside:
        older = (world.clients.get(id_) for id_ in sorted(applied) if id_ < records[0].request_id)
        records = [*(old for old in older if old and old.outcome != "done"), *records]
    calls = (_call_from_record(record, applied.get(record.request_id, ())) for record in records)
    return [_with_known_effect(call, world) for call in calls if call]


def _with_known_effect(call: ClientCall, world: World) -> ClientCall:
    """Say whether a program's call has written. If so, its conditions no longer need a model."""
    request = call.record.request
    if call.record.client not in world.clients.states or not isinstance(request, V3Request):
        return call
    has_written = call.id in world.clients.writers.values()
    call = replace(call, has_written=has_written)
    applied = max((member.applied_index for member in running_members(world)), default=0)
    if not has_written:  # what a committed entry does is not known until it is applied
        call = replace(
            call, applied_at=tuple(index for index in call.applied_at if index <= applied)
        )
    if call.has_written and call.request is None and (put := single_key.sole_put(request.message)):
        return replace(call, request=single_key.to_key_request(put))
    return call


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


def _call_from_record(record: ClientRecord, applied_at: tuple[int, ...]) -> ClientCall | None:
    request = record.request
    answer = record.answer
    if isinstance(request, KeyRequest):
        if not history.is_single_key(request):
            return ClientCall(record, None, None, applied_at)
        if not (answer and (answer.event or answer.error)) or answer.outcome is Outcome.UNKNOWN:
            return ClientCall(record, request, None, applied_at)
        return ClientCall(record, request, history.to_key_response(answer), applied_at)
    if not isinstance(request, V3Request):
        return None
    message = request.message
    if not isinstance(message, RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest):
        return None
    translated = single_key.to_key_request(message)
    if translated and isinstance(answer, V3MemberResponse) and answer.response is not None:
        response = single_key.to_key_response(translated, answer.response)
        return ClientCall(record, translated, response, applied_at)
    return ClientCall(record, translated, None, applied_at)


def may_change_key(other: ClientCall, call: ClientCall) -> bool:
    """Whether `other` can change the key of `call` in a way that the checker has no model of."""
    request = other.record.request
    if call.request is None or other.is_v3 != call.is_v3 or other.has_written is False:
        return False
    if isinstance(request, V3Request):
        key = call.key.encode("utf-8", "surrogateescape")
        ranges = written_ranges(request.message)
        is_modeled = other.request is not None and not other.may_have_exceeded_quota
        return not is_modeled and any(key in keys for keys in ranges)
    assert isinstance(request, KeyRequest)
    is_modeled = other.request is not None and request.ttl is None and other.key == call.key
    is_write = request.method is not Method.GET
    return is_write and not is_modeled and history.paths_overlap(request.key, call.request.key)
