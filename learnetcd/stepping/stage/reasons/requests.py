"""Reasons for what has become of a client's request. Every picture gives the same one."""

from collections.abc import Sequence

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import (
    MembershipRequest,
    V3MemberResponse,
)
from learnetcd.etcd.raft.config import ReadOption
from learnetcd.etcd.store_v2.errors import KEY_NOT_FOUND
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views.request_outcomes import RequestOutcomes, is_read
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.server import removals
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import role_name, running_members
from learnetcd.stepping.stage.frames.clients import request_kind, request_summary
from learnetcd.stepping.stage.reasons import disks, faults, leases, membership, store
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import common_reasons
from learnetcd.view_model.model.reason import NO_REASON, Reason, join_sentences

READ = Reason(
    "read",
    "A linearizable read adds no log entry. When it arrives, the leader notes its commit index, "
    "the read index, and checks that a majority still follows it. The member responds once it has "
    "applied its log that far.",
    "Raft §8; Thesis §6.4",
    states=("read-quorum", "own-entry-before-read"),
)
READ_INDEX = Reason(
    "read-index",
    "A leader may have been replaced without knowing it. Before a linearizable read, it checks "
    "that a majority still follows it.",
    "Raft §8",
    states=("read-quorum",),
)
LEASE_READ = Reason(
    "read",
    "With lease reads, a leader assumes that nobody replaces it within an election timeout, and "
    "serves reads without asking a majority. A pause or a slow clock breaks that assumption.",
    "Thesis §6.4.1",
)
QUORUM_READ = Reason(
    "quorum-read",
    "A v2 quorum read goes through the log like a write, so it sees all earlier writes.",
    "etcd 3.4 etcdserver/v2_server.go",
)
WATCH = Reason(
    "watch",
    "A watch adds no log entry. The member reports each change when it applies that change.",
)
UNACKNOWLEDGED = Reason(
    "unacknowledged",
    "A write commits whether or not its client finds out. A client that repeats the work may "
    "therefore do it twice.",
)
LATE_WRITE = Reason(
    "commit",
    "The entry stayed in a log after its client stopped waiting, and is now committed.",
    "Raft §5.3, §5.4.2",
)
ABANDONED_READ = Reason(
    "read-index",
    "A member repeats a slow request for a read index, and Raft confirms every copy. The member "
    "discards a result for which no client is waiting.",
    "etcd 3.4 etcdserver/v3_server.go",
)
UNKNOWN_READ = Reason("unknown", "The request changes no key, so it is safe to send again.")

_PATHS = {
    "write": common_reasons.WRITE,
    "read": READ,
    "local-read": common_reasons.LOCAL_READ,
    "quorum-read": QUORUM_READ,
    "watch": WATCH,
    "lease": leases.IN_MEMORY,
    "membership": membership.CHANGE,
    "other": NO_REASON,
}
"""How a member serves each kind of request."""


def request_reason(record: ClientRecord, world: World, steps: Sequence[Step]) -> Reason:
    """Why a request is in its present state, which it has reached during these steps."""
    if change := missed_change(world, record):
        facts = (
            f"{member_name(record.member)} had not applied {change.text}, which a client knew of "
            "before this read began."
        )
        return serving_reason(record, world)._replace(topic="stale-read").given(facts)
    match record.outcome:
        case "pending":
            return serving_reason(record, world).given(describe_delay(record, world))
        case "unknown":
            return _no_response(record, world)
        case "refused":
            return _rejection(record, world)
        case "done":
            return _result(record, world, steps)
        case _:
            return _watch(record, world)


def notified(record: ClientRecord) -> Reason:
    """Why a watcher has received its latest notification."""
    latest = record.notices[-1] if record.notices else None
    if isinstance(latest, WatchResponse) and latest.compact_revision:
        return store.compacted(latest.compact_revision)
    rule = (
        f"The watch is on {member_name(record.member)}, which notifies its watchers of each "
        "matching change that it has applied, in order."
    )
    return Reason("notify", rule)


def disconnected(record: ClientRecord, world: World) -> Reason:
    """What it means that a client has lost or closed its connection."""
    if request_kind(record.request) == "watch":
        rule = (
            f"The watch existed only in {member_name(record.member)}'s memory. To miss nothing, "
            "the client must start its next watch right after the last event that it received."
        )
        return Reason("disconnect", rule)
    rule = "Disconnecting does not undo a write, which may still commit."
    if is_read(record.request):
        rule = "Disconnecting abandons the read, which the client can repeat at another member."
    return Reason("disconnect", rule).given(describe_delay(record, world))


def serving_reason(record: ClientRecord, world: World) -> Reason:
    """How a member serves a request of this kind."""
    reason = _PATHS[request_kind(record.request)]
    if reason is READ and world.config(record.member).read_option is ReadOption.LEASE:
        return LEASE_READ
    return reason


def describe_delay(record: ClientRecord, world: World) -> str:
    """Say what keeps a response from its client; "" if nothing does."""
    if not world.clients.state_of(record.client).can_receive(record.member):
        return f"Responses from {member_name(record.member)} do not reach {record.client}."
    obstacle = describe_obstacle(world, record.member)
    match request_kind(record.request):
        case "read" | "lease":
            return join_sentences(_describe_missing_commit(world, record.member), obstacle)
        case "write" | "membership" | "quorum-read" if not obstacle:
            leader = world.member(record.member).raft.leader
            own_disk = disks.describe_slow_disks(world, [record.member])
            return faults.describe_missing_majority(world, leader) or own_disk
        case _:
            return obstacle


def describe_obstacle(world: World, member: int) -> str:
    """Say what keeps a member from a leader's help; "" if nothing does."""
    if not world.alive(member):
        return f"{member_name(member)} is down."
    if world.paused(member):
        return f"{member_name(member)} is paused."
    leader = world.member(member).raft.leader
    if not leader:
        return faults.describe_reach(world, member) or f"{member_name(member)} knows of no leader."
    return (
        faults.describe_silence(world, leader, member)
        or faults.describe_cut(world, member, leader)
        or faults.describe_reach(world, leader)
    )


def _describe_missing_commit(world: World, member: int) -> str:
    """Say that a member's leader cannot serve reads yet (Raft §8), or return ""."""
    leader = world.member(member).raft.leader if world.alive(member) else 0
    if role_name(world, leader) != "leader":
        return ""
    raft = world.member(leader).raft
    has_committed = raft.log.term_at(raft.log.commit_index) == raft.term
    if has_committed or "own-entry-before-read" in raft.config.rules.broken:
        return ""
    return f"The leader {member_name(leader)} first has to commit an entry of term {raft.term}."


def _no_response(record: ClientRecord, world: World) -> Reason:
    obstacle = describe_delay(record, world)
    if not is_read(record.request):
        actual = RequestOutcomes(world).describe(record)
        return common_reasons.UNKNOWN_WRITE.given(obstacle, f"Actual outcome: {actual}.")
    return UNKNOWN_READ.given(obstacle)


def _rejection(record: ClientRecord, world: World) -> Reason:
    answer = record.answer
    if isinstance(answer, V3MemberResponse) and answer.refused:
        return store.v3_rejection(answer.refused)
    if answer and answer.error:
        if is_read(record.request) and answer.error.code == KEY_NOT_FOUND:
            return serving_reason(record, world)
        return store.v2_rejection(answer.error)
    if removals.is_removed(world, record.member):
        return membership.EXIT
    rule = (
        f"{member_name(record.member)} was not running, so the connection was refused. The request "
        "had no effect, and the client can safely send it to another member."
    )
    return Reason("refused", rule)


def _result(record: ClientRecord, world: World, steps: Sequence[Step]) -> Reason:
    request = record.request
    if isinstance(request, MembershipRequest):
        change = membership.changed(world, record.member)
        return change.given(_describe_early_promotion(record, world))
    if isinstance(request, V3Request) and (
        reason := store.v3_result(record, request.message, world, steps)
    ):
        return reason
    if is_read(request):
        return serving_reason(record, world).given(_describe_later_commit(record, world, steps))
    return common_reasons.RESPONSE


def _describe_later_commit(read: ClientRecord, world: World, steps: Sequence[Step]) -> str:
    """Say why a linearizable read may omit a write that is now committed; "" if it omits none."""
    if serving_reason(read, world) is not READ or GroundTruth(world).risk:
        return ""
    is_new = any(step.number == read.answered_in for step in steps)
    if not (is_new and world.alive(read.member)):
        return ""
    logs = (member.raft.log for member in running_members(world))
    log = max(logs, key=lambda log: log.commit_index)
    first = max(log.first_index, world.member(read.member).applied_index + 1)
    for index in range(first, log.commit_index + 1):
        if (write := entry_label(log.entry(index))).pairs:
            return f"The read arrived before {write} was committed, so it need not wait for it."
    return ""


def _describe_early_promotion(record: ClientRecord, world: World) -> str:
    for member, log in GroundTruth(world).logs.items():
        name = member_name(member)
        if not log.last_index and request_summary(record, world) == f"promote {name}":
            return f"{name}'s log is empty, so etcd would have refused to promote it."
    return ""


def _watch(record: ClientRecord, world: World) -> Reason:
    if record.notices:
        return notified(record)
    return WATCH.given(describe_obstacle(world, record.member))
