"""A client's request, and how its response becomes a value or an exception."""

from typing import TYPE_CHECKING, cast

from learnetcd.errors import (
    NoSpaceError,
    OutcomeUnknownError,
    RequestError,
    RequestRejectedError,
    UserError,
)
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Outcome, V3MemberResponse
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.errors import NO_SPACE
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.hooks.common.request import LIMIT_MS, CommonRequest
from learnetcd.hooks.entry import Change
from learnetcd.hooks.literals import Status
from learnetcd.stepping.cluster.decoding import decode_change
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Cancel
from learnetcd.stepping.simulator.formatting import request_text
from learnetcd.util.text import bytes_to_text, strictly_printable

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.member import Member
    from learnetcd.stepping.cluster.runner import Runner


class Request[Result](CommonRequest[Result]):
    """A request that a client has sent, which may still be waiting for its response."""

    __slots__ = ("_runner", "_sent")

    def __init__(self, runner: "Runner", sent: ClientRecord) -> None:
        self._runner = runner
        self._sent = sent

    @property
    def name(self) -> str:
        """What sentences and scene commands call it, such as `c1`."""
        return f"c{self._sent.request_id}"

    @property
    def command(self) -> str:
        """What it asks for, such as `put x=1`."""
        return strictly_printable(request_text(self._sent.request))

    @property
    def member(self) -> Member:
        """The member to which it was sent."""
        return self._runner.member(self._sent.member)

    @property
    def sent_ms(self) -> int:
        """When it was sent."""
        return self._sent.asked_at

    @property
    def status(self) -> Status:
        """`pending`, and then `ok`, `rejected` or `unknown`. A watch that has ended is `closed`."""
        return status_of(self._record())

    @property
    def latency_ms(self) -> int | None:
        """How long the client waited, or None while it still does."""
        record = self._record()
        if record.answer is None:
            return None
        return record.answered_at - record.asked_at

    @property
    def error(self) -> RequestError | None:
        """The exception that `result` raises, if the request has failed."""
        return error_of(self._record())

    @property
    def changes(self) -> list[Change]:
        """The changes that a watch has received so far."""
        return changes_of(self._record())

    def _wait_until_registered(self) -> None:
        """Let a member that was just added join, and then accept or reject this watch."""
        if self._record().answer or not self._runner.may_run or self.member.paused:
            return
        failure = f"`{self.command}` was not registered"
        self._runner.run_until(lambda: self._record().answer, LIMIT_MS, failure)

    def _run_until_done(self, limit_ms: int, failure: str) -> None:
        self._runner.run_until(self._has_ended, limit_ms, failure)

    def _has_ended(self) -> bool:
        return not self._runner.world.clients.is_open(self._sent.request_id)

    def _result(self) -> Result:
        return cast("Result", _result_of(self._record()))

    def cancel(self) -> None:
        """Disconnect the client, unless it is done. A write may still take effect."""
        if not self.done:
            self._runner.execute(Cancel(self._sent.member, self._sent.request_id))

    def _record(self) -> ClientRecord:
        """Return the request's current record. `_sent` is the one that this object began with."""
        record = self._runner.world.clients.get(self._sent.request_id)
        if record is None or not _is_same_request(record, self._sent):
            raise UserError(f"The cluster was rewound to before `{self.command}` was sent.")
        return record

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Request):
            return NotImplemented
        return _is_same_request(self._sent, other._sent)

    def __hash__(self) -> int:
        return hash(self._sent.request_id)

    def _describe_failure(self) -> str:
        return _failure_reason(self._record())

    def _describe_result(self) -> str:
        record = self._record()
        match record.answer:
            case V3MemberResponse(response=kv.RangeResponse() | kv.TxnResponse()):
                return repr(_result_of(record))
        return ""


def _is_same_request(first: ClientRecord, second: ClientRecord) -> bool:
    """Compare two requests. Their IDs do not suffice, because a rewind frees them again."""
    return (
        first.asked_in == second.asked_in
        and first.member == second.member
        and first.request == second.request
    )


def status_of(record: ClientRecord) -> Status:
    """Classify the state of a request."""
    if record.answer is None or record.watches:
        return "pending"
    match record.answer.outcome:
        case Outcome.DONE:
            return "ok"
        case Outcome.UNKNOWN:
            return "unknown"
        case Outcome.WAITING if _compaction_notice(record) is None:
            return "closed"
        case _:
            return "rejected"


def error_of(record: ClientRecord) -> RequestError | None:
    """Build the exception of a request that has failed."""
    status = status_of(record)
    if status not in ("rejected", "unknown"):
        return None
    request = f"`{request_text(record.request)}` at {member_name(record.member)}"
    refusal = record.answer.refused if isinstance(record.answer, V3MemberResponse) else None
    if refusal is not None and refusal.status == NO_SPACE:
        return NoSpaceError(f"{request} failed, but may have been applied: {refusal}.")
    if status == "rejected":
        return RequestRejectedError(f"{request} was rejected: {_failure_reason(record)}.")
    return OutcomeUnknownError(f"The outcome of {request} is unknown: {_failure_reason(record)}.")


def _failure_reason(record: ClientRecord) -> str:
    response = record.answer
    assert response is not None, "a pending request has not failed"
    if notice := _compaction_notice(record):
        return f"the history before revision {notice.compact_revision} has been compacted"
    if isinstance(response, V3MemberResponse):
        return str(response.refused)
    if response.outcome is Outcome.REFUSED:
        return str(response.error or "the member is down, or has been removed")
    waited_ms = record.answered_at - record.asked_at
    if response.error is None:
        return f"the connection was closed after {waited_ms:,} ms without a response"
    return f"it timed out after {waited_ms:,} ms"


def _compaction_notice(record: ClientRecord) -> WatchResponse | None:
    """Return the response that ended a watch whose revision was compacted, if there is one."""
    match record.notices:
        case (*_, WatchResponse(canceled=True) as notice):
            return notice
    return None


def changes_of(record: ClientRecord) -> list[Change]:
    """Return the changes that a watch has received."""
    changes = []
    for notice in record.notices:
        if isinstance(notice, WatchResponse):
            changes += [decode_change(event.kv) for event in notice.events if event.kv]
    return changes


def _result_of(record: ClientRecord) -> object:
    """Reduce a response to the value that its client wants. Rare ones stay etcd's messages."""
    request = record.request
    answer = record.answer
    assert answer is not None, "a pending request has no result"
    if not isinstance(request, V3Request) or not isinstance(answer, V3MemberResponse):
        return answer.event
    match answer.response:
        case kv.PutResponse(header=header) if header:
            return header.revision
        case kv.RangeResponse(kvs=pairs):
            values = {bytes_to_text(pair.key): bytes_to_text(pair.value) for pair in pairs}
            if isinstance(request.message, kv.RangeRequest) and request.message.range_end:
                return values
            return next(iter(values.values()), None)  # a single key, which may be missing
        case kv.DeleteRangeResponse(deleted=deleted):
            return deleted
        case kv.TxnResponse(succeeded=succeeded):
            return succeeded
        case lease.LeaseGrantResponse(ID=lease_id):
            return lease_id
        case lease.LeaseKeepAliveResponse(TTL=ttl) | lease.LeaseTimeToLiveResponse(TTL=ttl):
            return ttl
        case lease.LeaseRevokeResponse() | kv.CompactionResponse():
            return None
        case WatchResponse():
            return changes_of(record)
        case response:
            return response
