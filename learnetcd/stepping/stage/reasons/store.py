"""Reasons for what the store has done with a request: its result, or its rejection."""

from collections.abc import Iterable

from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.store_v2 import errors as v2_errors
from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.store_v3.rules import COMPACT, GRANT, LeaseFacts, format_bytes
from learnetcd.etcd.tracing.clients import RequestAnswered
from learnetcd.etcd.tracing.v3 import BranchTaken
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.stepping.session.explain.v3_causes import EARLY_REJECTION_REASONS, is_missing_lease
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons import leases
from learnetcd.stepping.stage.reasons.reason import V3_SERVER
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.text import printable, shorten
from learnetcd.view_model import common_reasons
from learnetcd.view_model.model.reason import Reason

MAX_CAUSE_LENGTH = 60

CONCURRENT = Reason(
    "write",
    "Each request waits in its own handler, so one event can end the wait of several.",
    V3_SERVER,
)
TRANSACTION = Reason(
    "transaction",
    "A transaction compares and then runs one branch as a single step, so no other write can come "
    "in between.",
    "etcd 3.4 etcdserver/apply.go, Txn",
)
UNCHANGED = Reason("unchanged", "Only a committed write or an expiry changes a key.")
LOST_UPDATE = Reason(
    "write",
    "A plain put overwrites whatever is there. A write that first compares the key with what the "
    "client has read would have failed instead.",
)
V2_REJECTIONS = {
    v2_errors.KEY_NOT_FOUND: "The store has no key {cause}.",
    v2_errors.COMPARE_FAILED: "The write has a condition, and what it expects differs from what "
    "the store has: {cause}. The store checks and writes in one step, so nothing changes.",
    v2_errors.KEY_EXISTS: "The request may only create {cause}, but that key already exists.",
    v2_errors.EVENT_INDEX_CLEARED: "The v2 store keeps only its latest events. A watcher that "
    "needs older ones must read the keys again, and watch from there.",
}


def v3_result(
    record: ClientRecord, request: Message, world: World, steps: Iterable[Step]
) -> Reason | None:
    """The reason for a successful response; None if the store has nothing particular to add."""
    response = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    header = getattr(response, "header", None)
    revision = header.revision if header else 0
    match request, response:
        case kv.PutRequest() as put, _ if put.lease:
            return leases.attached(format_bytes(put.key), put.lease)
        case kv.PutRequest(key=key, ignore_lease=False), _ if old := _lease_at(
            world, record.member, key, revision - 1
        ):
            return leases.detached(format_bytes(key), old)
        case kv.PutRequest(key=key), _:
            return common_reasons.RESPONSE.given(
                f"The put of {format_bytes(key)} has created revision {revision}."
            )
        case _, kv.DeleteRangeResponse(deleted=deleted):
            return _deleted(deleted, revision)
        case kv.TxnRequest(), _:
            return TRANSACTION.given(_describe_comparison(record, steps))
        case kv.RangeRequest() as get, _ if get.revision > 0:
            rule = "The store keeps each key's old versions until they are compacted."
            return Reason("read", rule).given(f"The read asks for revision {get.revision}.")
        case _, lease.LeaseGrantResponse(ID=id_) if _lacks_lease(world, record.member, id_):
            return leases.ended_since_grant(id_)
        case kv.CompactionRequest() as compaction, _:
            return compacted(compaction.revision)
        case _:
            return _lease_result(request, response)


def _lacks_lease(world: World, member: int, lease_id: int) -> bool:
    return world.alive(member) and lease_id not in world.member(member).v3.store.leases


def _lease_at(world: World, member: int, key: bytes, revision: int) -> int:
    """The lease that a key had at a revision, as far as a member still knows; otherwise 0."""
    if not world.alive(member):
        return 0
    version = world.member(member).v3.store.keys.get(key, revision)
    return version.lease if version else 0


def _lease_result(request: Message, response: Message | None) -> Reason | None:
    match request, response:
        case _, lease.LeaseGrantResponse(ID=id_, TTL=ttl):
            return leases.granted(id_, ttl)
        case lease.LeaseRevokeRequest(ID=id_), _:
            return leases.revoked(id_)
        case (lease.LeaseKeepAliveRequest(ID=id_) | lease.LeaseTimeToLiveRequest(ID=id_), _) if (
            is_missing_lease(response)
        ):
            return leases.missing(id_)
        case _, lease.LeaseKeepAliveResponse(ID=id_, TTL=ttl):
            return leases.renewed(id_, ttl)
        case _:
            return None


def _deleted(keys: int, revision: int) -> Reason:
    if not keys:
        return Reason("write", f"No key matches, so the store stays at revision {revision}.")
    rule = "It adds a tombstone, so the older versions stay readable until they are compacted."
    return Reason("write", rule).given(f"The deletion has created revision {revision}.")


def _describe_comparison(record: ClientRecord, steps: Iterable[Step]) -> str:
    """The comparison that decided a transaction: the first false one, or else the first."""
    branch = None
    events = [event for step in steps if step.number == record.answered_in for event in step.events]
    for _, event in events:
        if isinstance(event, BranchTaken):
            branch = event
        elif isinstance(event, RequestAnswered) and event.request_id == record.request_id:
            break
    if branch is None or not branch.comparisons:
        return ""
    text = next(text for holds, text in branch.comparisons if holds == branch.succeeded)
    if branch.succeeded:
        return f"Every comparison holds: {text}."
    return f"A comparison fails: {text}."


def compacted(revision: int) -> Reason:
    """What a compaction discards and keeps."""
    rule = (
        f"Compaction removes the versions that were already replaced or deleted at revision "
        f"{revision}. Current values stay, but no read or watch can start before that revision."
    )
    return Reason("compaction", rule, "etcd 3.4 mvcc/kvstore.go")


def v3_rejection(error: RpcError) -> Reason:
    """Why a member or its store has rejected a v3 request."""
    if isinstance(error, RuleViolationError):
        verdict = error.verdict
        if isinstance(verdict.facts, LeaseFacts):
            return leases.missing(verdict.facts.lease)
        text = f"The request fails because {verdict.because()}."
        if verdict.rule in (COMPACT, GRANT):
            text += " Raft only orders requests: the store checks this one after its commit."
        return Reason("rejected", text, verdict.rule.citation)
    if cause := EARLY_REJECTION_REASONS.get(error.status):
        return Reason("rejected", f"The request fails because {cause}.")
    return Reason("rejected")


def v2_rejection(error: v2_errors.EtcdError) -> Reason:
    """Why the v2 store has rejected a request."""
    cause = shorten(printable(error.cause), MAX_CAUSE_LENGTH)
    return Reason("rejected", V2_REJECTIONS.get(error.code, "").format(cause=cause))
