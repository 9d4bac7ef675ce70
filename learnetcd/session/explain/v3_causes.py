"""Explanations for the v3 store: responses, revisions and leases.

    c2 asked S3: if version(lock)=0 then put lock=ben else get lock.
      - the version of lock is 1, not equal to 0            etcd 3.4 etcdserver/apply.go
        one comparison does not hold, so it took its else branch

When a rule rejects a request, the error carries that rule's verdict. A transaction's choice of
branch comes from the trace, because the member reports it when it applies the transaction.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.api_v3.v3_words import event_in_words
from learnetcd.core.member.request import V3Answer
from learnetcd.core.mvcc.errors import RefusedByRule
from learnetcd.core.mvcc.rules import COMPARE, shown
from learnetcd.core.mvcc.watch import event_of
from learnetcd.core.tracing import member_name
from learnetcd.core.tracing.clients import RequestAnswered
from learnetcd.core.tracing.v3 import BranchTaken
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb import errors
from learnetcd.core.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.core.wire.rpcpb.lease import (
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.core.wire.rpcpb.watch import WatchResponse
from learnetcd.errors import UserError
from learnetcd.session.build_views.narration import Story
from learnetcd.session.build_views.request_outcomes import is_read
from learnetcd.session.build_views.v3_keyspace import lease_view
from learnetcd.session.explain.subjects import Explanation, Line, verdict_lines
from learnetcd.simulator import world_queries
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.world import World
from learnetcd.text import id_text

LESSOR = "etcd 3.4 lease/lessor.go"
CHECKS = "etcd 3.4 etcdserver/api/v3rpc/key.go"

REFUSED_UNSEEN = {
    errors.DUPLICATE_KEY: "all that a transaction does is one revision, so it writes a key once",
    errors.TOO_MANY_OPERATIONS: "a transaction has at most --max-txn-ops operations in each list",
    errors.KEY_NOT_PROVIDED: "every key has at least one byte",
    errors.NOT_LEADER: "only the leader measures how long leases live",
    errors.REQUEST_TOO_LARGE: "an entry of the log is larger than --max-request-bytes",
    errors.NO_SPACE: "the database is as large as --quota-backend-bytes allows",
}
"""The reasons why a member rejects a request without examining its keys."""

# --- answers --------------------------------------------------------------------------------------


def how_it_was_answered(
    story: Story, record: ClientRecord, request: V3Request, answer: V3Answer
) -> Iterator[Line]:
    """Yield the reasons for a response."""
    me, message = member_name(record.member), request.message
    if isinstance(message, TxnRequest):
        yield from how_it_chose(story, record)
    if isinstance(answer.refused, RefusedByRule):
        yield from verdict_lines(answer.refused.verdict)
    elif answer.refused is not None:
        why = REFUSED_UNSEEN.get(answer.refused.status, str(answer.refused))
        yield "-", why, CHECKS
    elif not is_read(request):
        yield "+", f"its entry is committed, and {me} has applied it", "Raft §5.3"
    elif isinstance(message, LeaseKeepAliveRequest | LeaseTimeToLiveRequest):
        yield "+", "the leader answers out of its memory: no entry is written", LESSOR
        if says_no_lease(answer.response):
            lease = id_text(message.ID)
            yield "-", f"lease {lease} has ended, or never was: to etcd that is no error", LESSOR
    elif isinstance(message, RangeRequest) and message.serializable:
        yield "+", f"answered from {me}'s own keys, which may be old", "etcd v3: serializable"
    else:
        text = "a quorum confirmed the leader, and everything up to its commit was applied"
        yield "+", text, "Thesis §6.4"


def says_no_lease(response: Message | None) -> bool:
    """Whether a keep-alive or TTL response means that the lease does not exist."""
    return (isinstance(response, LeaseKeepAliveResponse) and response.TTL == 0) or (
        isinstance(response, LeaseTimeToLiveResponse) and response.grantedTTL == 0
    )


def how_it_chose(story: Story, record: ClientRecord) -> Iterator[Line]:
    """Yield a transaction's comparisons, as evaluated by the member that responded."""
    branch = None
    for member, event in story.heard(record.answered_in):
        if member != record.member:
            continue
        if isinstance(event, BranchTaken):
            branch = event
        elif isinstance(event, RequestAnswered) and event.request_id == record.request_id:
            break
    if branch is None:
        return  # the request was rejected before any comparison
    for held, found in sorted(branch.comparisons):
        yield "+" if held else "-", found, COMPARE.citation
    why = "all comparisons hold" if branch.succeeded else "a comparison does not hold"
    yield " ", f"{why}, so it took its {branch.branch} branch", ""


def how_to_watch_on(record: ClientRecord) -> Line:
    """Explain how a client resumes a watch that has ended or may end."""
    where = "etcd 3.4 mvcc/watchable_store.go"
    last = record.notices[-1] if record.notices else None
    if isinstance(last, WatchResponse) and last.compact_revision:
        forgotten = f"the events before revision {last.compact_revision} are forgotten"
        return "-", f"{forgotten}: the client must read the keys anew, and watch from there", where
    me = member_name(record.member)
    return " ", f"if {me} dies, it can watch on elsewhere: from the revision after its last", where


# --- revisions and leases -------------------------------------------------------------------------


def why_revision(world: World, member: int, revision: int) -> Explanation:
    """Explain what a revision changed and which reads see it."""
    world_queries.core(world, member)  # raises if the member is down
    me, keys = member_name(member), world.member(member).v3.store.keys
    changes = list(keys.changes(revision, revision))
    if not changes:
        raise UserError(f"{me} has no revision {revision}.")
    told = ", ".join(event_in_words(event_of(change)) for change in changes)
    title = f"Revision {revision}: {told}."
    lines: list[Line] = []
    for change in changes:
        key = shown(change.kv.key)
        past = [one.revision.main for one in keys.past(change.kv.key)]
        last = min((one - 1 for one in past if one > revision), default=None)
        first = max(revision, keys.compact_revision)
        where = f"at the revisions {first} to {last}" if last else f"from revision {first} on"
        where = f"at revision {first}" if first == last else where
        if change.is_tombstone:
            before = None if change.previous is None else keys.records.get(change.previous)
            if before is not None and before.kv.lease:
                had = f"{key} had lease {id_text(before.kv.lease)}"
                lines.append((" ", f"{had}: a key goes at the latest when its lease ends", LESSOR))
            what = f"a read of {key} finds nothing"
        else:
            made = f"it is version {change.kv.version} of {key}"
            since = f"which revision {change.kv.create_revision} created"
            lines.append((" ", f"{made}, {since}", "etcd 3.4 mvcc/key_index.go"))
            what = f"a read of {key} finds this"
        lines.append((" ", f"{what} {where}", ""))
    return Explanation(title, tuple(lines))


def why_lease(world: World, member: int, lease_id: int) -> Explanation:
    """Explain when a lease expires and whose clock measures its TTL."""
    world_queries.core(world, member)  # raises if the member is down
    me, found = member_name(member), world.member(member).v3.store.leases.by_id.get(lease_id)
    if found is None:
        return Explanation(f"{me} has no lease {id_text(lease_id)}: it has ended, or never was.")
    lease = lease_view(world.member(member), found)
    measured = f"{me} leads and measures its time: the log holds no deadline"
    if lease.left is None:
        measured = f"{me} does not lead, so it does not measure the time of leases"
    keys = ", ".join(lease.keys) or "no key"
    return Explanation(f"Lease {id_text(lease_id)}, {lease.clock}.", (
        ("+" if lease.left is not None else "-", measured, LESSOR),
        (" ", f"a client that keeps it alive gives it {lease.ttl} s again", ""),
        (" ", f"when its time is up, the leader proposes its end; {keys} will go with it", ""),
    ))  # fmt: skip
