"""Proposing: how a request reaches the leader, and what happens if it gets lost.

    S1 leads, and dies      PUT a   proposed at S2, sent to S1: lost, and S2 never learns of it
    no leader               PUT b   held at S2
    S3 is elected           PUT b   proposed now
    7 s after it arrived    PUT a   "request timed out, possibly due to previous leader failure"

While the cluster has no leader, a member holds new requests. An election takes a second or two, so
the client sees a slow response instead of an error. A request that has already been proposed is
never proposed again, because it may be in some member's log and would then be applied twice.

**Batching.** While the disk is busy, new requests are held and then proposed together:

    disk       sync (5) ............ | sync (6 7 8) ............ | sync (9 10 11 12)
    proposed   5                     | 6 7 8                     | 9 10 11 12
    arriving     PUT b, PUT c, PUT d |  PUT e, PUT f ...

This adds no latency: entries 6 to 8 could not have reached the disk any sooner, and must be durable
before their clients get a response. It saves work, because an append with three entries costs
little more than an append with one. It is sent, written, acknowledged and committed only once.

**Leadership transfer.** During a transfer, other members may still forward requests to the old
leader. It holds these too and forwards them to its successor, so a graceful shutdown of the leader
loses no requests.

**Timeouts.** The error gives leader failure as the probable cause if a new leader appeared within
two election timeouts of the request's arrival, which is how long it can take to detect a failed
leader and elect another. (A lost connection is another possible cause, but the member knows nothing
about connections; see `learnetcd.etcd.api_v2.key_responses`.)

**Oversized requests.** A request that is too large for the log is rejected before it is proposed.
Otherwise the leader would stop when it failed to write the entry, and so would the next leader.

Source: etcd 3.4 raft/node.go (run: without a leader it accepts neither local nor forwarded
proposals), etcdserver/server.go (parseProposeCtxErr); Thesis §10.2.2 for batching.

Differs: an etcd leader appends each proposal separately, and drops proposals that arrive during a
leadership transfer. Ours appends pending proposals as a batch, and forwards them to the next
leader. etcd also accepts a write of nearly 10 MiB and then cannot read its own log on restart; we
reject such a write.

Read next: `etcd.raft.raft`.
"""

from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.etcd.member.request import Handling
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import MAX_PAYLOAD_BYTES, NO_MEMBER
from learnetcd.etcd.raft.messages import ForwardProposal
from learnetcd.etcd.raft.replication import ProposalDroppedError, rejection_reason
from learnetcd.etcd.store_v2.errors import RAFT_INTERNAL, EtcdError
from learnetcd.etcd.tracing.clients import ProposalHeld

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member

TIMED_OUT = "etcdserver: request timed out"
LEADER_FAILED = f"{TIMED_OUT}, possibly due to previous leader failure"
TOO_LARGE = "etcdserver: request is too large"


def fits(payload: bytes | ConfigChange) -> bool:
    """Whether the payload is small enough for a log entry."""
    data = payload if isinstance(payload, bytes) else payload.context
    return len(data) <= MAX_PAYLOAD_BYTES


def propose(member: Member, request_id: int, payload: bytes | ConfigChange) -> Handling:
    """Propose a payload now, or hold it for later."""
    member.held[request_id] = payload
    if reason := hold_reason(member):
        member.trace(ProposalHeld(request_id, reason))
        return Handling.HELD
    propose_held(member)
    return Handling.RAFT_CALLED


def propose_no_op(member: Member) -> None:
    """Propose an empty entry, for which no client waits."""
    with suppress(ProposalDroppedError):  # the core traces the reason
        member.raft.propose(b"")


def handle_forwarded(member: Member, message: ForwardProposal) -> None:
    """Propose requests forwarded by another member, holding them if that is not yet possible."""
    message = replace(message, payloads=tuple(filter(fits, message.payloads)))
    if not message.payloads:
        return
    if member.config.hold_proposals and rejection_reason(member.raft):
        member.held_for_others += message.payloads
    else:
        member.raft.step(message)


def hold_reason(member: Member) -> str:
    """Return the reason for holding proposals, or "" if there is none."""
    if not member.config.hold_proposals:
        return ""
    if member.raft.leader == NO_MEMBER:  # a leader may exist that this member has not heard from
        return "it does not know of a leader"
    if reason := rejection_reason(member.raft):
        return reason
    # With `wait_for_disk`, the core is not polled during an fsync, which batches them anyway.
    if member.unsaved and not member.config.wait_for_disk:
        return "its disk is busy"
    return ""


def propose_held(member: Member) -> None:
    """Pass all held requests to the Raft core as one batch."""
    held, member.held = member.held, {}
    forwarded, member.held_for_others = member.held_for_others, []
    try:
        member.raft.propose(*held.values(), *forwarded)
    except ProposalDroppedError:
        # The core traces the reason. The client gets no error until its request times out.
        if member.config.hold_proposals:
            member.held = held
            member.held_for_others = forwarded


def refresh_leader(member: Member) -> None:
    """Record a leader change, and propose any held requests that no longer need to wait."""
    leader = member.raft.leader
    if leader != member.known_leader:
        member.known_leader = leader
        if leader != NO_MEMBER:
            member.leader_since_ms = member.now_ms
    if (member.held or member.held_for_others) and not hold_reason(member):
        propose_held(member)


def timeout_error(member: Member, since_ms: int) -> EtcdError:
    """Build the timeout error for a request that arrived at `since_ms`."""
    election_ms = member.config.election_ticks * member.config.tick_ms
    leader_since_ms = member.leader_since_ms
    # Noticing a failed leader and electing another takes up to two timeouts.
    leader_failed = (
        leader_since_ms is not None
        and leader_since_ms - 2 * election_ms < since_ms < leader_since_ms
    )
    cause = LEADER_FAILED if leader_failed else TIMED_OUT
    return EtcdError(RAFT_INTERNAL, cause, 0)
