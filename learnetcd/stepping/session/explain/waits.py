"""Explanations of what a pending request is waiting for.

    Request c2 to S2 (get x) is still pending.
      - the leader, S2, has not committed an entry in term 2 yet           Raft §8
        write to S2: committing any entry lets the read proceed

A write goes to the leader, into its log, to a majority, and into the store of the member that
received it. A linearizable read needs a read index instead of an entry. The explanation is about
the first of these steps that the request has not completed.
"""

from enum import StrEnum
from typing import NamedTuple

from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.raft.messages import ForwardProposal, ForwardRead, ForwardReadReply, Message
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import join_member_names, member_name
from learnetcd.stepping.session.build_views.request_outcomes import (
    RequestOutcomes,
    payload_request_id,
)
from learnetcd.stepping.session.explain.commits import explain_stalled_entry
from learnetcd.stepping.session.explain.subjects import Line
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import message_text
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.server import routing
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count

READ_INDEX = "Thesis §6.4"


class Awaited(StrEnum):
    """What a request needs next."""

    RESUME = "resume"
    LEADER = "leader"
    MESSAGE = "message"
    DISK = "disk"
    COMMIT = "commit"
    FIRST_COMMIT = "first commit"
    """The leader's first commit in its term."""
    QUORUM = "quorum"
    APPLY = "apply"
    TIMEOUT = "timeout"
    """Nothing can complete it any more."""


class Wait(NamedTuple):
    """What a request needs next, and the reasons."""

    awaited: Awaited
    lines: list[Line]
    holder: int = 0
    """The member that holds the request, before it has an entry or a read index."""
    message: Message | None = None
    """The message in flight that carries the request, or its read index."""


def explain_wait(outcomes: RequestOutcomes, record: ClientRecord) -> Wait:
    """Explain why a request has no response yet."""
    world = outcomes.world
    name = member_name(record.member)
    if world.paused(record.member):
        return Wait(Awaited.RESUME, [("-", f"{name} is paused", "")])
    member = world.member(record.member)
    if routing.is_locked_out(world, record):
        return Wait(Awaited.DISK, [("-", f"{name}'s backend commit holds the readers' lock", "")])
    if record.request_id in world.clients.queued and record.request_id not in member.waiting:
        queued = ("-", f"{name} {routing.wait_reason(world, record)}", "")
        return Wait(Awaited.LEADER, [queued, *_unreachable_majority(world, record.member)])
    if record.request_id in member.asked_reads:  # it has no read index yet
        return _wait_for_read_index(outcomes.truth, record)
    if record.request_id in member.fresh_reads:  # it has one, which the store must reach
        index = member.fresh_reads[record.request_id]
        behind = f"its read index is {index}, but {name} has applied only {member.applied_index}"
        reasons = explain_stalled_entry(world, record.member, index).lines
        return Wait(Awaited.APPLY, [("-", behind, READ_INDEX), *reasons])
    wait = _wait_for_entry(outcomes, record)
    rule = ("-", f"{name} responds only after it has applied the entry", "Raft §5.3")
    return wait._replace(lines=[rule, *wait.lines])


def explain_silence(truth: GroundTruth, member: int) -> list[Line]:
    """What keeps a running member from applying new changes, and so from notifying its watchers."""
    world = truth.world
    name = member_name(member)
    lines: list[Line] = []
    if peers := sorted(sender for sender, receiver in world.cuts if receiver == member):
        partition = f"a network partition cuts {name} off from {join_member_names(peers)}"
        if truth.leader in peers or not world_queries.reaches_a_quorum(world, member):
            lines.append(("-", partition, ""))
    if not lines:
        lines = _leader_problems(truth, member) or _unreachable_majority(world, member)
    missing = truth.commit_index - world.member(member).applied_index
    if missing > 0:
        entries = count(missing, "committed entry", "committed entries")
        lines.append(("-", f"{name} is behind: it has yet to apply {entries}", ""))
    return lines


def _carries(message: Message, request_id: int) -> bool:
    if isinstance(message, ForwardProposal):
        return request_id in map(payload_request_id, message.payloads)
    return isinstance(message, ForwardRead | ForwardReadReply) and message.context == request_id


def _wait_for_message(world: World, request_id: int) -> Wait | None:
    for packet in world.packets():
        if _carries(packet.message, request_id):
            return Wait(Awaited.MESSAGE, [_describe_flight(world, packet)], message=packet.message)
    for member in world_queries.running_members(world):
        # By etcd's rules, all of a follower's messages wait for its fsync.
        unsent = member.raft.outbox + member.raft.promises
        unsent += (message for batch in member.raft.batches for message in batch.promises)
        if any(_carries(message, request_id) for message in unsent):
            return _wait_for_fsync(member.id)
    return None


def _wait_for_fsync(member: int) -> Wait:
    holding = ("-", f"{member_name(member)} holds it until its fsync completes", "")
    return Wait(Awaited.DISK, [holding], member)


def _wait_for_entry(outcomes: RequestOutcomes, record: ClientRecord) -> Wait:
    world = outcomes.world
    logged = outcomes.find_entry(record)
    if logged and logged.status is EntryStatus.COMMITTED:
        if logged.entry.index <= world_queries.last_compacted(world, record.member):
            skipped = "it received the entry within a snapshot, so the request will time out"
            return Wait(Awaited.TIMEOUT, [("-", skipped, "Raft §7")])
        here = explain_stalled_entry(world, record.member, logged.entry.index)
        return Wait(Awaited.APPLY, [(" ", here.title, ""), *here.lines])
    if logged and logged.status is EntryStatus.UNCOMMITTED:
        if not logged.holders:
            remains = "no log has the entry, but a message in flight or a disk still does"
            return Wait(Awaited.MESSAGE, [(" ", remains, "")])
        # Explain it at the leader if possible, or else at a member that is running.
        leader = outcomes.truth.leader
        holder = max(logged.holders, key=lambda member: (member == leader, world.alive(member)))
        there = explain_stalled_entry(world, holder, logged.entry.index)
        return Wait(Awaited.COMMIT, list(there.lines))
    if wait := _wait_for_append(outcomes.truth, record):
        return wait
    if logged:
        doomed = "its entry conflicts with a later leader's log, so the request will time out"
        return Wait(Awaited.TIMEOUT, [("-", doomed, "Raft §5.3")])
    if world.setup.others_outside:
        return Wait(Awaited.MESSAGE, [(" ", "its entry has not arrived from the leader", "")])
    lost = "no log has it, and a member never retries a write, so the request will time out"
    leadership = _leader_problems(outcomes.truth, record.member)
    return Wait(Awaited.TIMEOUT, [("-", lost, "etcd 3.4 etcdserver/v3_server.go"), *leadership])


def _wait_for_append(truth: GroundTruth, record: ClientRecord) -> Wait | None:
    """Find a write that is still on its way into a leader's log."""
    world = truth.world
    if wait := _wait_for_message(world, record.request_id):
        return wait
    for member in world_queries.running_members(world):
        held = [*member.held, *map(payload_request_id, member.held_for_others)]
        if record.request_id not in held:
            continue
        name = member_name(member.id)
        if member.unsaved and member.raft.leader:
            return _wait_for_fsync(member.id)
        holding = ("-", f"{name} holds it until a leader can accept it", "etcd/raft node.go")
        return Wait(Awaited.LEADER, [holding, *_leader_problems(truth, member.id)], member.id)
    return None


def _wait_for_read_index(truth: GroundTruth, record: ClientRecord) -> Wait:
    world = truth.world
    if wait := _wait_for_message(world, record.request_id):
        return wait
    rafts = (member.raft for member in world_queries.running_members(world))
    if holders := [raft for raft in rafts if record.request_id in _queued_reads(raft)]:
        leader = max(holders, key=lambda raft: raft.term)  # a retry may have reached a new one
        return _wait_at_leader(truth, leader)._replace(holder=leader.id)
    if world.setup.others_outside:
        return Wait(Awaited.MESSAGE, [("-", "it needs a read index from the leader", READ_INDEX)])
    name = member_name(record.member)
    dropped = ("-", "it needs a read index, but no leader has the request for one", READ_INDEX)
    problems = _leader_problems(truth, record.member)
    retry_ms = world.config(record.member).ask_again_ms
    if retry_ms == UNLIMITED:
        never = ("-", f"in this cluster, {name} does not ask again, so the read will time out", "")
        return Wait(Awaited.TIMEOUT, [dropped, *problems, never])
    retry = (" ", f"{name} asks again every {retry_ms:,} ms", "")
    return Wait(Awaited.LEADER, [dropped, *problems, retry])


def _queued_reads(raft: Raft) -> list[int]:
    """The IDs of the requests for which a leader owes a read index."""
    if not isinstance(raft.role, Leader):
        return []
    early = [context for _, context in raft.role.early_reads]
    return early + [read.context for read in raft.role.pending_reads]


def _wait_at_leader(truth: GroundTruth, leader: Raft) -> Wait:
    world = truth.world
    unconfirmed = ("-", "a quorum has not confirmed the leader's leadership yet", READ_INDEX)
    if truth.is_deposed(leader.id):
        over = f"{member_name(leader.id)} does not know yet that its term is over"
        return Wait(Awaited.LEADER, [unconfirmed, ("-", over, "Raft §5.1")])
    if leader.log.term_at(leader.log.commit_index) != leader.term:
        return Wait(Awaited.FIRST_COMMIT, _explain_first_commit(world, leader))
    return Wait(Awaited.QUORUM, [unconfirmed, *_unreachable_majority(world, leader.id)])


def _explain_first_commit(world: World, leader: Raft) -> list[Line]:
    name = member_name(leader.id)
    no_commit = f"the leader, {name}, has not committed an entry in term {leader.term} yet"
    lines: list[Line] = [
        ("-", no_commit, "Raft §8"),
        (" ", "until then, it cannot know which earlier entries are committed", READ_INDEX),
    ]
    if leader.log.last_term != leader.term:
        lines.append((" ", f"write to {name}: committing any entry lets the read proceed", ""))
    return lines + _unreachable_majority(world, leader.id)


def _leader_problems(truth: GroundTruth, member: int) -> list[Line]:
    """What keeps a member from getting a leader's help; nothing if it has a working leader."""
    world = truth.world
    known = world.member(member).raft.leader
    name = member_name(member)
    leader = member_name(known)
    if not known and truth.leader:
        problem = f"{member_name(truth.leader)} is the leader, but {name} does not know that"
    elif not known:
        problem = f"{name} knows of no leader"
    elif world.setup.others_outside:
        return []
    elif not world.alive(known):
        problem = f"{name} still follows {leader}, which is down"
    elif world.paused(known):
        problem = f"{name} follows {leader}, which is paused"
    elif world_queries.role_name(world, known) != "leader" or truth.is_deposed(known):
        problem = f"{leader}'s term as the leader is over, but {name} does not know that yet"
    elif {(member, known), (known, member)} & world.cuts:
        problem = f"the link between {name} and its leader, {leader}, is cut"
    else:
        return []
    return [("-", problem, "Raft §5.2"), *_unreachable_majority(world, member)]


def _unreachable_majority(world: World, member: int) -> list[Line]:
    if world.setup.others_outside or world_queries.reaches_a_quorum(world, member):
        return []
    name = member_name(member)
    if world.paused(member):
        return [("-", f"{name} is paused", "")]
    voters = world.member(member).raft.configuration.voters
    reachable = world_queries.reachable_voters(world, member)
    missing = [voter for voter in voters if voter not in reachable]
    if not missing:
        return [("-", f"{name} has not joined the cluster yet", "")]
    return [("-", f"{name} has no majority: it cannot reach {join_member_names(missing)}", "")]


def _describe_flight(world: World, packet: Packet) -> Line:
    message = f"the {message_text(packet.message)}"
    receiver = member_name(packet.receiver)
    if packet.held:
        return ("-", f"{message} is held", "")
    if world.network.blocked(packet):
        return ("-", f"{message} is in flight, but the link to {receiver} is cut", "")
    if not world.alive(packet.receiver):
        return ("-", f"{message} is in flight, but {receiver} is down", "")
    if world.paused(packet.receiver):
        return ("-", f"{message} is in flight, but {receiver} is paused", "")
    return (" ", f"{message} is in flight", "")
