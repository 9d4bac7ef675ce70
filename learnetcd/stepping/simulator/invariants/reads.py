"""The read invariant: a linearizable read never returns stale data.

    S1   put x=2 ... done, at index 8
    S2                               get x (quorum) ... x=1, at index 7      stale

A client whose write has been acknowledged may tell other clients about it, so every later read, on
any member, must see that write. Users call this consistency; its formal name is linearizability. A
full check searches for an order of operations that explains all responses. With a log, however,
every response has a number: the index that the responding store had reached. One comparison then
suffices, because a read's index must be at least that of every response that preceded the read.

Source: Raft §8; Thesis §6.4. Local reads make no such guarantee and are not checked.

Left out: the values themselves. G9 checks that equal indexes imply equal stores, and
`linearizability` searches over values.
"""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.inputs import RequestSubmitted
from learnetcd.etcd.member.request import (
    KeyRequest,
    Method,
    Outcome,
    Request,
    V3MemberResponse,
)
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.stepping.simulator.invariants.invariant import Invariant
from learnetcd.stepping.simulator.invariants.step import CLIENT_IO, Step

NO_READ = -1
"""The placeholder lower bound for a request that is not a read."""


class LinearizableReads(Invariant):
    """Ghost state: the highest response index, both now and when each pending read began."""

    id = "G8"
    name = "fresh reads"
    sentence = "A linearizable read reflects every request that completed before it began."
    citation = "Raft §8; Thesis §6.4"
    triggers = CLIENT_IO

    def __init__(self) -> None:
        super().__init__()
        self.highest_response_index = 0
        """The highest index in any response."""
        self.pending: dict[int, tuple[int, int]] = {}
        """(member, lower bound) for each pending request, by request id."""

    def check(self, step: Step) -> str:
        """Record new requests, and check responses against their lower bounds."""
        if isinstance(step.input, RequestSubmitted) and is_consistent(step.input.request):
            floor = self.highest_response_index if is_read(step.input.request) else NO_READ
            self.pending[step.input.request_id] = (step.id, floor)
        for reply in step.replies:
            if reply.request_id not in self.pending:
                continue
            _, floor = self.pending.pop(reply.request_id)
            response = reply.answer
            if response.outcome is Outcome.UNKNOWN:
                continue
            if isinstance(response, V3MemberResponse) and response.refused is not None:
                continue  # an invalid request is rejected at once, without reading the store
            if floor != NO_READ:
                self.checked += 1
            if response.raft_index < floor:
                return (
                    f"it served request {reply.request_id} at index {response.raft_index}, but an "
                    f"earlier request had completed at index {floor}"
                )
            self.highest_response_index = max(self.highest_response_index, response.raft_index)
        return ""

    def handle_crash(self, member: int) -> None:
        """Discard the member's pending requests, which will never get a response."""
        self.pending = {
            request: (owner, floor)
            for request, (owner, floor) in self.pending.items()
            if owner != member
        }


def is_read(request: Request) -> bool:
    """Whether the request is a v2 GET or a v3 Range."""
    if isinstance(request, V3Request):
        return isinstance(request.message, RangeRequest)
    return isinstance(request, KeyRequest) and request.method is Method.GET


def is_consistent(request: Request) -> bool:
    """Whether the request must be linearizable, as all but local and serializable reads must."""
    if isinstance(request, V3Request):
        return not (isinstance(request.message, RangeRequest) and request.message.serializable)
    return not (isinstance(request, KeyRequest) and request.is_local_read)
