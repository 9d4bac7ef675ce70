"""Reasons for leases, and for the TTLs of v2 keys."""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.build_views.v3_keyspace import lease_view
from learnetcd.stepping.session.explain.v3_causes import LESSOR
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons.reason import V3_SERVER
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.labels import lease_label
from learnetcd.view_model.model.reason import NO_REASON, Reason

_KEY_DELETION = "When a lease expires or is revoked, the store deletes its keys."

IN_MEMORY = Reason(
    "lease",
    "Only the leader tracks how much time a lease has left, so renewing or inspecting one adds no "
    "log entry.",
    LESSOR,
)
RESTARTED = Reason(
    "lease",
    "The old leader kept each lease's remaining time in its memory. The new one starts the "
    "countdowns again, so that no lease expires early.",
    LESSOR,
)
KEY_EXPIRED = Reason(
    "expire",
    "Only the leader's clock decides when a TTL ends. The deletion goes through the log, so all "
    "members delete the key at the same index.",
    states=("leaders-clock",),
)


def granted(lease: int, ttl: int) -> Reason:
    """What a new lease does."""
    rule = (
        "The leader counts that time down. Unless a client renews the lease, it expires, and "
        "every key attached to it is deleted."
    )
    return Reason("lease", rule, LESSOR).given(f"Lease {lease_label(lease)} has a TTL of {ttl} s.")


def restarted(extra_ms: int) -> Reason:
    """Why a change of leader makes leases last longer."""
    rule = (
        "Only the old leader knew how much time each lease had left. So that none expires early, "
        f"the new one counts from the full TTL, plus an election timeout of {extra_ms:,} ms."
    )
    return Reason("lease", rule, f"{LESSOR}, Promote")


def ended_since_grant(lease: int) -> Reason:
    """Why a client gets a lease that no longer exists."""
    facts = f"The grant succeeded, but a later entry has already ended lease {lease_label(lease)}."
    return Reason("lease", "A response reports only its own entry's result.", V3_SERVER).given(
        facts
    )


def renewed(lease: int, ttl: int) -> Reason:
    """What a keep-alive does."""
    return IN_MEMORY.given(f"The countdown of lease {lease_label(lease)} starts again at {ttl} s.")


def attached(key: str, lease: int) -> Reason:
    """What it means that a put names a lease."""
    facts = f"The put attaches {key} to lease {lease_label(lease)}."
    return Reason("write", _KEY_DELETION, LESSOR).given(facts)


def detached(key: str, lease: int) -> Reason:
    """What a put without a lease does to a key that had one."""
    facts = f"The put names no lease, so it detaches {key} from lease {lease_label(lease)}."
    rule = "The key now stays when that lease ends."
    return Reason("write", rule, "etcd 3.4 mvcc/kvstore_txn.go, put").given(facts)


def missing(lease: int) -> Reason:
    """Why a request cannot use a lease."""
    facts = f"Lease {lease_label(lease)} has expired, was revoked, or was never granted."
    return Reason("rejected", "A lease that has ended cannot be used again.", LESSOR).given(facts)


def expired(lease: int) -> Reason:
    """Why a leader revokes a lease."""
    facts = f"No renewal of lease {lease_label(lease)} reached the leader within its TTL."
    rule = (
        "Each new leader counts that time from the start. The revocation goes through the log, "
        "so that all members delete the same keys."
    )
    return Reason("expire", rule, f"{LESSOR}, etcdserver/server.go").given(facts)


def revoked(lease: int) -> Reason:
    """Why a lease ends before its time."""
    rule = "That ends it at once, and deletes any keys attached to it in a single revision."
    return Reason("lease", rule, LESSOR).given(f"A client has revoked lease {lease_label(lease)}.")


def ended(lease: int, step: Step, world: World) -> Reason:
    """Why a lease has ended in a step. The leader's own revocations have no request ID."""
    for _, event in step.events:
        if not isinstance(event, EntryApplied) or not isinstance(event.command, V3Request):
            continue
        entry = GroundTruth(world).committed_entry(event.index)
        if entry and event.command.message == LeaseRevokeRequest(lease):
            return revoked(lease) if entry_request_id(entry) else expired(lease)
    return Reason("expire", _KEY_DELETION, LESSOR)


def countdown(world: World) -> Reason:
    """What the passing of time does to the lease that will expire first, if there is one."""
    leader = GroundTruth(world).leader
    if not leader:
        return NO_REASON
    member = world.member(leader)
    views = [lease_view(member, lease) for _, lease in member.v3.store.leases.by_id]
    remaining = [(view.left, view.id) for view in views if view.left is not None]
    if not remaining:
        return NO_REASON
    seconds, lease = min(remaining)
    facts = (
        f"By {member_name(leader)}'s clock, lease {lease_label(lease)} expires within "
        f"{seconds + 1} s unless a client renews it."
    )
    rule = "etcd cannot tell a slow or frozen client from a dead one."
    return Reason("countdown", rule, LESSOR).given(facts)
