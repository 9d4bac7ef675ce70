"""A call to a simulated member: submit a request, wait, give up, and read the outcome.

    sent = calls.submit(world, 1, request)
    world.decide(sent)
    while world.clients[sent.request_id].answer is None and world.now < deadline:
        world.decide(calls.next_decision(world, deadline))
    calls.response_to(world, sent.request_id)

`server` does the rest for every client. These functions only return decisions, because each client
executes them in its own way: the apiserver in a loop like this one, the prompt as tasks, programs
under trio, and the exercises as scene commands.
"""

from collections.abc import Sequence

from learnetcd.etcd.member.api_v3.v3_reads import is_serializable
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import MemberResponse, Outcome, Request
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.stepping.simulator.decisions import Cancel, Decision, PassTime, Submit
from learnetcd.stepping.simulator.server import routing
from learnetcd.stepping.simulator.world import World


class NoResponseError(Exception):
    """A request has ended, but no member has responded to it."""


class NotConnectedError(NoResponseError):
    """The connection was refused, so the request has no effect."""


class ConnectionLostError(NoResponseError):
    """The connection closed without a response. The request may still take effect."""


def is_up(world: World, member: int) -> bool:
    """Whether a member can accept a request."""
    return world.alive(member) and not world.paused(member)


def submit(world: World, member: int, request: Request, client: str = "") -> Submit:
    """The decision that sends a request, with the next request ID."""
    return Submit(member, world.clients.last_id + 1, request, client)


def next_decision(world: World, deadline: int) -> Decision:
    """What happens next while a client waits: whatever is due, or else its deadline passes."""
    decision = world.next_decision_by(deadline)
    return PassTime(deadline) if decision is None else decision


def cancel(world: World, request_id: int) -> Cancel:
    """The decision by which a client gives up on a request, or closes its watch."""
    return Cancel(world.clients[request_id].member, request_id)


def response_to(world: World, request_id: int) -> MemberResponse:
    """Return what the member has sent, or raise `NoResponseError` if it has sent nothing.

    A member that times out does respond: with an error, and an unknown outcome.
    """
    response = world.clients[request_id].answer
    if response is None:
        raise ConnectionLostError
    if response.outcome is Outcome.UNKNOWN and response.error is None:
        raise ConnectionLostError  # the member crashed, or the client gave up
    if world.clients[request_id].is_connection_refused:
        raise NotConnectedError
    return response


def needs_first_commit(request: Request) -> bool:
    """Whether a v3 request adds no entry, but needs a leader that has committed one in its term."""
    match request:
        case V3Request(RangeRequest(serializable=serializable)):
            return not serializable
        case V3Request(TxnRequest() as transaction):
            return is_read_only(transaction) and not is_serializable(transaction)
        case _:
            return routing.needs_lease_clock(request)


def lacks_first_entry(world: World, leader: int) -> bool:
    """Whether a leader has no entry of its term. In many scenes, it appends no no-op by itself."""
    if not is_up(world, leader):
        return False
    raft = world.member(leader).raft
    return raft.log.last_term != raft.term


def fail_over[Name: (int, str)](member: Name, candidates: Sequence[Name]) -> Name:
    """The member to try after one that has failed: the next candidate, or else the first."""
    for candidate in candidates:
        if candidate > member:
            return candidate
    return candidates[0] if candidates else member
