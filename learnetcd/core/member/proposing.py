"""Proposing: how a request gets to the leader, and what the client hears if nothing comes back.

    S1 leads, and dies      PUT a   proposed at S2, sent to S1: lost, and S2 never learns of it
    no leader               PUT b   held at S2
    S3 is elected           PUT b   proposed now
    7 s after it was asked  PUT a   "request timed out, possibly due to previous leader failure"

While the cluster has no leader, a member holds requests back: an election takes a second or two,
and the client sees a slow answer in place of an error. A request that was proposed already is never
proposed again: it may be in some log, and would then happen twice.

**Batches.** While the disk is busy, new requests wait for it, and are proposed together:

    disk       sync (5) ............ | sync (6 7 8) ............ | sync (9 10 11 12)
    proposed   5                     | 6 7 8                     | 9 10 11 12
    comes        PUT b, PUT c, PUT d |  PUT e, PUT f ...

No client waits longer for that: entries 6 to 8 could not be on the disk any sooner, and an answer
needs them there. But one append with three entries costs each member hardly more than an append
with one: it is sent, written, acknowledged and committed once.

**Hand-over.** While a leader hands over, other members may still forward requests to it. It holds
them as well, and passes them to the next leader. So a gentle stop of a leader loses no request.

**Time-outs.** The error names a probable reason, if the member knows one: a new leader was found
within two election timeouts after the request came. That is as long as it may take to notice that a
leader is gone, and to elect another. (A lost connection is a reason, too, but the member knows no
connections: see `learnetcd.etcd.api.answers`.)

**Too large.** A request that the log can't hold is refused before it is proposed: a leader that
can't write an entry stops, and so would the next leader.

Source: etcd 3.4 raft/node.go (run: without a leader it takes no proposals, forwarded ones neither),
etcdserver/server.go (parseProposeCtxErr); Thesis §10.2.2 for the batches.

Differs: a leader of etcd appends each proposal on its own, and drops proposals that come while it
hands over to another member. Ours appends waiting proposals together, and passes them to the next
leader. etcd also accepts a write of nearly 10 MiB, and then can't read its own log at the next
start; ours refuses such a write.

Next page: `apply`.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.core.raft.configuration import ConfigChange
from learnetcd.core.raft.entry import LARGEST_PAYLOAD, NO_MEMBER
from learnetcd.core.raft.messages import ForwardProposal
from learnetcd.core.raft.replication import ProposalRefused, refusal
from learnetcd.core.store.errors import RAFT_INTERNAL, EtcdError
from learnetcd.core.tracing.clients import ProposalHeld

if TYPE_CHECKING:
    from learnetcd.core.member.member import Member

TIMED_OUT = "etcdserver: request timed out"
LEADER_FAILED = f"{TIMED_OUT}, possibly due to previous leader failure"
TOO_LARGE = "etcdserver: request is too large"


def fits(payload: bytes | ConfigChange) -> bool:
    """Whether the log can hold it."""
    data = payload if isinstance(payload, bytes) else payload.context
    return len(data) <= LARGEST_PAYLOAD


def propose(member: Member, request_id: int, payload: bytes | ConfigChange) -> bool:
    """Let a command or a change be proposed: now (True), or when there is no reason to wait."""
    member.held[request_id] = payload
    reason = why_to_wait(member)
    if reason:
        member.trace(ProposalHeld(request_id, reason))
    else:
        propose_what_is_held(member)
    return not reason


def take_forwarded(member: Member, message: ForwardProposal) -> None:
    """Propose what another member passes on, now or when there is a leader."""
    message = replace(message, payloads=tuple(filter(fits, message.payloads)))
    if not message.payloads:
        return
    if member.config.hold_proposals and refusal(member.raft):
        member.held_for_others += message.payloads
    else:
        member.raft.step(message)


def why_to_wait(member: Member) -> str:
    """Why nothing is proposed now; empty if there is no reason."""
    if not member.config.hold_proposals:
        return ""
    if member.raft.leader == NO_MEMBER:  # another member may lead already, unknown to this one
        return "it is waiting to hear from a leader"
    return refusal(member.raft) or ("its disk is busy" if member.unsaved else "")


def propose_what_is_held(member: Member) -> None:
    """Hand all that was held to the core, as one proposal."""
    held, member.held = member.held, {}
    for_others, member.held_for_others = member.held_for_others, []
    try:
        member.raft.propose(*held.values(), *for_others)
    except ProposalRefused:
        # The core emits the reason as a trace event; the client gets its time-out.
        if member.config.hold_proposals:
            member.held, member.held_for_others = held, for_others


def refresh_leader(member: Member) -> None:
    """Note a new leader, and propose what was held until now."""
    leader = member.raft.leader
    if leader != member.known_leader:
        member.known_leader = leader
        if leader != NO_MEMBER:
            member.leader_since_ms = member.now_ms
    if (member.held or member.held_for_others) and not why_to_wait(member):
        propose_what_is_held(member)


def timed_out(member: Member, since_ms: int) -> EtcdError:
    """The error for a client that has waited in vain since then."""
    election_ms = member.config.election_ticks * member.config.tick_ms
    found_ms = member.leader_since_ms
    leader_failed = found_ms is not None and found_ms - 2 * election_ms < since_ms < found_ms
    return EtcdError(RAFT_INTERNAL, LEADER_FAILED if leader_failed else TIMED_OUT, 0)
