r"""Clients: how a member handles a request, and when it may respond.

    GET  local     served immediately from this member's store; may be stale
    GET  index     get a read index from the leader; respond once it is applied here
    GET  quorum \
    any write    > propose it; respond once its entry is applied here
    change      /
    watch          confirm immediately, then notify of events as they occur (`watches`)

Those are the requests of the v2 API. A v3 write is proposed in the same way (`v3_clients`), and
`v3_reads` serves the rest of v3.

The member that received a request is the one that responds, and only after it has applied the entry
itself (Raft §5.3; etcd's wait list). A client that keeps using the same member therefore reads its
own writes. The request ID is stored in the entry, in the encoded command or in the context of a
membership change, so that the member can find the waiting client when it applies the entry.

A proposal may be lost on its way to the leader, or the leader may be deposed, without the member
finding out. The request then times out, and the client is told that the outcome is *unknown*.
Reporting failure would be wrong, because the entry may still be in some member's log and be
committed later.

Source: etcd 2.3 etcdserver/server.go, Do; Thesis §6.4 for the read index.

Left out: detecting duplicate requests (in Raft §8, clients assign serial numbers). Clients that
must not repeat a write can use the v2 API's compare-and-swap.

Read next: `etcd.member.api_v3.v3_clients`.
"""

from typing import TYPE_CHECKING, TypeAlias, assert_never

from learnetcd.etcd.member import leases, proposals, watches
from learnetcd.etcd.member.api_v3 import v3_clients, v3_reads
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.command import Command, expiration_time_ns
from learnetcd.etcd.member.effects import Effect, Reply
from learnetcd.etcd.member.execution import result_of, to_client_result
from learnetcd.etcd.member.request import (
    AuthRequest,
    ClusterRequest,
    Handling,
    KeyRequest,
    MemberResponse,
    MembershipRequest,
    Method,
    Outcome,
    ReadKind,
    Request,
    WatchRequest,
    with_request_id,
)
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.ready import ReadReady
from learnetcd.etcd.store_v2.errors import INVALID_FORM, EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing.clients import (
    LocalReadAnswered,
    ReadAnswerWaits,
    RequestAnswered,
    RequestForgotten,
    RequestReceived,
    RequestTimedOut,
    WatchBegan,
)
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member


Result: TypeAlias = Event | EtcdError | Message | RpcError | None
"""A request's result: an event or an error in v2, a message or `RpcError` in v3."""


@fast_dataclass(frozen=True, slots=True)
class PendingRequest:
    """A client that is waiting for a response."""

    request_id: int
    request: Request
    since_ms: int
    """When the request arrived, on the member's clock."""


# -- asking -----------------------------------------------------------------------------------


def submit(member: Member, request_id: int, request: Request, effects: list[Effect]) -> Handling:
    """Serve a request now or leave it pending."""
    member.trace(RequestReceived(request_id, request))
    match request:
        case V3Request():
            return v3_clients.submit(member, request_id, request, effects)
        case KeyRequest(is_local_read=True):
            result = read(member, request)
            reply(member, request_id, request, result, effects, event_type=LocalReadAnswered)
        case KeyRequest(method=Method.GET, read=ReadKind.INDEX):
            register_pending(member, request_id, request)
            request_read_index(member, request_id)
            return Handling.RAFT_CALLED
        case KeyRequest() | ClusterRequest() | AuthRequest():
            register_pending(member, request_id, request)
            payload = command_of(member, request_id, request).encode()
            return propose_if_fits(member, request_id, payload, effects)
        case MembershipRequest():
            register_pending(member, request_id, request)
            change = with_request_id(request.change, request_id)
            return propose_if_fits(member, request_id, change, effects)
        case WatchRequest():
            watch(member, request_id, request, effects)
        case _:
            assert_never(request)
    return Handling.ANSWERED


def propose_if_fits(
    member: Member, request_id: int, payload: bytes | ConfigChange, effects: list[Effect]
) -> Handling:
    """Propose a payload unless it is too large."""
    if proposals.fits(payload):
        return proposals.propose(member, request_id, payload)
    too_large = EtcdError(INVALID_FORM, proposals.TOO_LARGE, 0)
    respond_if_waiting(member, request_id, too_large, effects)
    return Handling.ANSWERED


def read(member: Member, request: KeyRequest) -> Event | EtcdError:
    """Read from this member's v2 store."""
    return to_client_result(result_of(member.store, request, now_ns=member.wall_ns))


def command_of(
    member: Member, request_id: int, request: KeyRequest | ClusterRequest | AuthRequest
) -> Command:
    """Convert a v2 request to a log command. A TTL becomes a deadline that all members share."""
    if isinstance(request, KeyRequest) and request.ttl is not None:
        return Command(request_id, request, expiration_time_ns(member.wall_ns, request.ttl))
    return Command(request_id, request)


def watch(member: Member, request_id: int, request: WatchRequest, effects: list[Effect]) -> None:
    """Start a v2 watch, or reject it if its start index is no longer in the event history."""
    try:
        event = watches.register_watcher(member, request_id, request)
    except EtcdError as error:
        reply(member, request_id, request, error.with_traceback(None), effects)
        return
    waiting_response = MemberResponse(
        Outcome.WAITING,
        raft_index=member.applied_index,
        raft_term=member.raft.term,
        etcd_index=member.store.etcd_index,
    )
    effects.append(Reply(request_id, waiting_response))
    member.trace(WatchBegan(request_id, request))
    if event is not None:
        watches.notify_watcher(member, request_id, event, effects, done=not request.stream)


def cancel(member: Member, request_id: int) -> None:
    """Drop all state for a client that has disconnected. It gets no response."""
    if (
        request_id in member.waiting
        or request_id in member.watchers
        or request_id in member.v3.watchers
    ):
        member.trace(RequestForgotten(request_id))
    member.watchers.cancel(request_id)
    member.v3.watchers.cancel(request_id)
    member.waiting.pop(request_id, None)
    member.held.pop(request_id, None)
    member.asked_reads.pop(request_id, None)
    member.fresh_reads.pop(request_id, None)


def register_pending(member: Member, request_id: int, request: Request) -> None:
    """Register a pending request."""
    assert request_id not in member.waiting, f"request {request_id} was submitted twice"
    member.waiting[request_id] = PendingRequest(request_id, request, member.now_ms)


# -- answering --------------------------------------------------------------------------------


def respond_if_waiting(
    member: Member, request_id: int, result: Result, effects: list[Effect]
) -> None:
    """Respond to a request if its client is still waiting on this member."""
    # An entry carries its request's ID. Every member applies it, but only one has that ID here.
    waiting = member.waiting.pop(request_id, None)
    if waiting is not None:
        reply(member, request_id, waiting.request, result, effects)


def reply(
    member: Member,
    request_id: int,
    request: Request,
    result: Result,
    effects: list[Effect],
    event_type: type[RequestAnswered] = RequestAnswered,
) -> None:
    """Send a request's result to its client."""
    if isinstance(result, Message | RpcError):
        response: MemberResponse = v3_clients.build_response(member, result)
    else:
        response = build_response(member, result)
    effects.append(Reply(request_id, response))
    member.trace(event_type(request_id, request, response))


def build_response(member: Member, result: Event | EtcdError | None) -> MemberResponse:
    """Wrap a result in a `MemberResponse`, along with this member's indexes and term."""
    event: Event | None = None
    error: EtcdError | None = None
    if isinstance(result, EtcdError):
        outcome = Outcome.REFUSED
        error = result
    else:
        outcome = Outcome.DONE
        event = result
    return MemberResponse(
        outcome,
        event,
        error,
        member.applied_index,
        member.raft.term,
        member.store.etcd_index,
    )


# -- linearizable reads -----------------------------------------------------------------------


def request_read_index(member: Member, request_id: int) -> None:
    """Request the index that this store must reach before it can serve a linearizable read."""
    member.asked_reads[request_id] = member.now_ms
    member.raft.read(request_id)  # unique per run, so a stale response cannot match it


def deadline(member: Member) -> int | None:
    """Return the time of the next timeout or read index retry; None if nothing is pending."""
    first = earliest_timeout(member)
    # A read that is waiting for its read index also counts as a waiting client.
    if first is None or (retry_at := next_read_retry(member)) is None:
        return first
    return min(first, retry_at)


def next_read_retry(member: Member) -> int | None:
    """Return when to retry the oldest outstanding read index request, if there is one."""
    for requested_ms in member.asked_reads.values():  # the first is the oldest
        return requested_ms + member.config.ask_again_ms
    return None


def retry_read_indexes(member: Member) -> None:
    """Retry overdue read index requests, which were lost or had no leader to go to."""
    while (due := next_read_retry(member)) is not None and due <= member.now_ms:
        request_id = next(iter(member.asked_reads))
        del member.asked_reads[request_id]  # move it to the back of the queue
        request_read_index(member, request_id)


def handle_read_index(member: Member, ready: ReadReady, effects: list[Effect]) -> None:
    """Record a read index. The read can be served once the store has applied that index."""
    if member.asked_reads.pop(ready.context, None) is None:
        return  # the read timed out, or this is a duplicate response to a retry
    read_index = ready.read_index
    if leases.can_renew_before_apply(member, member.waiting[ready.context].request, read_index):
        read_index = member.applied_index
    member.fresh_reads[ready.context] = read_index
    if read_index > member.applied_index:
        member.trace(ReadAnswerWaits(ready.context, read_index, member.applied_index))
    serve_linearizable_reads(member, effects)


def serve_linearizable_reads(member: Member, effects: list[Effect]) -> None:
    """Serve the linearizable reads whose read index has now been applied."""
    if not member.fresh_reads:
        return
    applied_index = member.applied_index
    for request_id, read_index in list(member.fresh_reads.items()):
        if read_index <= applied_index:
            pending = member.waiting[request_id]
            request = pending.request
            if member.v3.is_locked and v3_reads.is_range_or_txn(request):
                continue
            if leases.must_await_entry(member, pending):
                continue
            del member.fresh_reads[request_id]
            if isinstance(request, V3Request):
                v3_reads.resume_after_read_index(member, request_id, request, effects)
                continue
            assert isinstance(request, KeyRequest), f"request {request_id} is not a read: {request}"
            respond_if_waiting(member, request_id, read(member, request), effects)


# -- giving up --------------------------------------------------------------------------------


def earliest_timeout(member: Member) -> int | None:
    """Return when the oldest pending request times out, or None if there is none."""
    # All requests have the same timeout and the clock is monotonic, so the oldest expires first.
    for waiting in member.waiting.values():
        return waiting.since_ms + member.config.request_timeout_ms
    return None


def expire(member: Member, effects: list[Effect]) -> None:
    """Report an unknown outcome for each request that has timed out."""
    timeout_ms = member.config.request_timeout_ms
    while (due := earliest_timeout(member)) is not None and due <= member.now_ms:
        oldest_id = next(iter(member.waiting))
        waiting = member.waiting.pop(oldest_id)
        member.held.pop(waiting.request_id, None)
        member.asked_reads.pop(waiting.request_id, None)
        member.fresh_reads.pop(waiting.request_id, None)
        timed_out = proposals.timeout_error(member, waiting.since_ms)
        effects.append(Reply(waiting.request_id, MemberResponse(Outcome.UNKNOWN, error=timed_out)))
        member.trace(RequestTimedOut(waiting.request_id, waiting.request, timeout_ms))
