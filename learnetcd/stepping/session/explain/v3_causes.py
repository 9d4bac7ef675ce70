"""Explanations for the v3 store: responses, revisions and leases.

    Request c2 to S3 (v3 if version(lock)=0 then put lock=ben else get lock) returned: ...
      - the version of lock is 1, not equal to 0            etcd 3.4 etcdserver/apply.go
        a comparison is false, so the transaction took its else branch

When a rule rejects a request, the error carries that rule's verdict. A transaction's choice of
branch comes from the trace, because the member reports it when it applies the transaction.
"""

from collections.abc import Iterator

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_event
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.rules import COMPARE, format_bytes
from learnetcd.etcd.store_v3.watch import build_event
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.clients import RequestAnswered
from learnetcd.etcd.tracing.v3 import BranchTaken
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.session.build_views.v3_keyspace import lease_view
from learnetcd.stepping.session.explain.subjects import Explanation, Line, verdict_lines
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import format_lease_id

LESSOR = "etcd 3.4 lease/lessor.go"
CHECKS = "etcd 3.4 etcdserver/api/v3rpc/key.go"

EARLY_REJECTION_REASONS = {
    errors.DUPLICATE_KEY: "a transaction is a single revision, so it can write a key only once",
    errors.TOO_MANY_OPERATIONS: "each branch may have at most --max-txn-ops operations",
    errors.KEY_NOT_PROVIDED: "a key must not be empty",
    errors.NOT_LEADER: "only the leader tracks the TTLs of leases",
    errors.NOT_FOR_LEARNERS: "a learner serves only serializable reads",
    errors.REQUEST_TOO_LARGE: "the request is larger than --max-request-bytes",
    errors.NOT_FOR_LEARNERS: "a learner serves only serializable reads and its status",
    errors.NO_SPACE: "the database has reached --quota-backend-bytes",
}
"""The reasons why a member rejects a request without examining its keys."""

# --- responses ------------------------------------------------------------------------------------


def explain_v3_response(
    narrator: TimelineNarrator, record: ClientRecord, request: V3Request, result: V3MemberResponse
) -> Iterator[Line]:
    """Yield the reasons for a response."""
    name = member_name(record.member)
    message = request.message
    if isinstance(message, TxnRequest):
        yield from explain_txn_branch(narrator, record)
    if isinstance(result.refused, RuleViolationError):
        yield from verdict_lines(result.refused.verdict)
    elif result.refused is not None:
        reason = EARLY_REJECTION_REASONS.get(result.refused.status, str(result.refused))
        yield "-", reason, CHECKS
    elif not is_read(request):
        yield "+", f"its entry is committed, and {name} has applied it", "Raft §5.3"
    elif isinstance(message, LeaseKeepAliveRequest | LeaseTimeToLiveRequest):
        yield "+", "the leader responds from memory, without a log entry", LESSOR
        if is_missing_lease(result.response):
            missing = f"lease {format_lease_id(message.ID)} expired or never existed"
            yield "-", f"{missing}; etcd does not report an error", LESSOR
    elif isinstance(message, RangeRequest) and message.serializable:
        yield "+", f"it was served from {name}'s local store", "etcd v3: serializable"
        yield "-", f"the result may be stale: {name} cannot tell if it is behind", "Thesis §6.4"
        yield "~", "every member returns the latest value", "false: Raft §8"
    else:
        text = "a quorum confirmed the leader, and the read index has been applied"
        yield "+", text, "Thesis §6.4"


def is_missing_lease(response: Message | None) -> bool:
    """Whether a keep-alive or TTL response means that the lease does not exist."""
    if isinstance(response, LeaseKeepAliveResponse):
        return response.TTL == 0
    return isinstance(response, LeaseTimeToLiveResponse) and response.grantedTTL == 0


def explain_txn_branch(narrator: TimelineNarrator, record: ClientRecord) -> Iterator[Line]:
    """Yield a transaction's comparisons, as evaluated by the member that responded."""
    branch = None
    for member, event in narrator.trace_events(record.answered_in):
        if member != record.member:
            continue
        if isinstance(event, BranchTaken):
            branch = event
        elif isinstance(event, RequestAnswered) and event.request_id == record.request_id:
            break
    if branch is None:
        return  # the request was rejected before any comparison
    for holds, description in sorted(branch.comparisons):  # the false ones first
        symbol = "+" if holds else "-"
        yield symbol, description, COMPARE.citation
    reason = "all comparisons are true" if branch.succeeded else "a comparison is false"
    yield " ", f"{reason}, so the transaction took its {branch.branch} branch", ""


def explain_watch_resumption(record: ClientRecord) -> Line:
    """Explain how a client resumes a watch that has ended or may end."""
    source = "etcd 3.4 mvcc/watchable_store.go"
    last = record.notices[-1] if record.notices else None
    if isinstance(last, WatchResponse) and last.compact_revision:
        compacted = f"the events before revision {last.compact_revision} were compacted"
        return "-", f"{compacted}: the client must reread the keys and start a new watch", source
    name = member_name(record.member)
    return " ", f"if {name} crashes, the client can resume elsewhere from the next revision", source


# --- revisions and leases -------------------------------------------------------------------------


def explain_revision(world: World, member: int, revision: int) -> Explanation:
    """Explain what a revision changed and which reads see it."""
    world_queries.raft_of(world, member)  # raises if the member is down
    name = member_name(member)
    keys = world.member(member).v3.store.keys
    changes = list(keys.changes(revision, revision))
    if not changes:
        raise UserError(f"{name} has no revision {revision}.")
    events = ", ".join(describe_event(build_event(change)) for change in changes)
    title = f"Revision {revision}: {events}."
    lines: list[Line] = []
    for change in changes:
        key = format_bytes(change.kv.key)
        revisions = _describe_visibility(keys, change.kv.key, revision)
        if change.is_tombstone:
            before = None if change.previous is None else keys.records.get(change.previous)
            if before is not None and before.kv.lease:
                had = f"{key} had lease {format_lease_id(before.kv.lease)}"
                lines.append((" ", f"{had}, and a lease's keys are deleted when it ends", LESSOR))
            lines.append((" ", f"a read of {key} returns nothing {revisions}", ""))
        else:
            version_text = f"it is version {change.kv.version} of {key}"
            since = f"which was created at revision {change.kv.create_revision}"
            lines.append((" ", f"{version_text}, {since}", "etcd 3.4 mvcc/key_index.go"))
            lines.append((" ", f"a read of {key} returns this value {revisions}", ""))
    return Explanation(title, tuple(lines))


def _describe_visibility(keys: KeySpace, key: bytes, revision: int) -> str:
    """Describe the revisions at which a read sees the change that `revision` made to a key."""
    first = max(revision, keys.compact_revision)
    changed_at = [record.revision.main for record in keys.history(key)]
    last = min((later - 1 for later in changed_at if later > revision), default=None)
    if last is None:
        return f"at revision {first} or later"
    if first == last:
        return f"at revision {first}"
    return f"at revisions {first} to {last}"


def explain_lease(world: World, member: int, lease_id: int) -> Explanation:
    """Explain when a lease expires and whose clock measures its TTL."""
    world_queries.raft_of(world, member)  # raises if the member is down
    name = member_name(member)
    stored = world.member(member).v3.store.leases.by_id.get(lease_id)
    if stored is None:
        return Explanation(
            f"{name} has no lease {format_lease_id(lease_id)}: it ended or never existed."
        )
    lease = lease_view(world.member(member), stored)
    if lease.left is None:
        symbol = "-"
        text = f"{name} is not the leader, so it does not track the TTL"
    else:
        symbol = "+"
        text = f"{name} is the leader and tracks the TTL in memory; the log has no deadline"
    keys = ", ".join(lease.keys) or "no keys"
    lines = (
        (symbol, text, LESSOR),
        (" ", f"each keep-alive resets its TTL to {lease.ttl:,} s", ""),
        (" ", f"when it expires, the leader revokes it, which deletes {keys}", ""),
    )
    return Explanation(f"Lease {format_lease_id(lease_id)}, {lease.clock}.", lines)
