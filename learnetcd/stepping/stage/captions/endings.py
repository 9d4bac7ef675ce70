"""Endings: the captions of a cluster in which nothing more will happen.

A cluster never stops. A leader keeps sending heartbeats, and a member without a majority keeps
starting elections. After one round of that, the caption says so, and suggests what to try.
"""

from learnetcd.etcd.raft.messages import (
    RequestVote,
)
from learnetcd.etcd.raft.roles import Candidate
from learnetcd.etcd.tracing import elections, member_name
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import calls, world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.advice import suggestions
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.reasons import faults, replication
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step, Tracer, is_uneventful
from learnetcd.view_model.model.sentence import Sentence, Suggestion
from learnetcd.view_model.wording import CaptionSubject


def ending_caption(span: Span, rounds: int, *, gives_advice: bool) -> Caption | None:
    """The caption after this many uneventful rounds; None if something may still happen."""
    world = span.after
    if not _is_at_rest(world):
        return None
    if not span.causes and (waiting := _describe_missing_no_op(world)):
        return waiting
    caption = _describe_rest(span)
    caption = Caption(caption.sentence, caption.reason.given(_describe_etcd_difference(span)))
    if gives_advice and (choices := suggestions(world)):
        advice = choices[rounds % len(choices)]  # they take turns
        sentence = Sentence(caption.sentence, Suggestion(f" Try {advice.action}."))
        return Caption(sentence, caption.reason.given(advice.note))
    return caption


def _describe_missing_no_op(world: World) -> Caption | None:
    """Say so if the leader's last entry only waits for an entry of the leader's own term."""
    leader = world_queries.leader_of_latest_term(world)
    if not world_queries.can_commit(world) or not calls.lacks_first_entry(world, leader):
        return None
    log = world.member(leader).raft.log
    if log.commit_index == log.last_index:
        return None
    template = "{leader} has not committed entry {index}. A no-op or a new write would commit it."
    reason = replication.NO_OP_MISSING
    return say(template, reason, leader=CaptionSubject(leader), index=log.last_index)


def _describe_rest(span: Span) -> Caption:
    world = span.after
    cause = span.causes[0].cause if span.causes else None
    if cause and cause.kind == "timeout":
        template = "{who} starts an election, but cannot win a majority."
        if _has_campaigned(span.before, cause.member):
            template = "{who} tries again, but cannot win a majority."
        reason = faults.STALLED.given(_describe_defeats(world, cause.member))
        return say(template, reason, who=CaptionSubject(cause.member))
    if not GroundTruth(world).has_quorum:
        reason = faults.NO_QUORUM._replace(topic="stalled").given(faults.describe_best_reach(world))
        return say("Without a majority, nothing more can commit.", reason)
    if blocker := _blocking_leader(world):
        template = "{leader} cannot commit, but its heartbeats prevent an election."
        reason = faults.UNANSWERED.given(faults.describe_reach(world, blocker))
        return say(template, reason._replace(topic="stalled"), leader=CaptionSubject(blocker))
    deposed = _describe_deposed_leader(world)
    if stranded := _leader_without_majority(world):
        template = "{leader} still acts as leader, but in etcd it would step down."
        reason = faults.STRANDED_LEADER.given(deposed)
        return say(template, reason, leader=CaptionSubject(stranded))
    if cause or world_queries.has_candidate(world):
        leader = CaptionSubject(world_queries.leader_of_latest_term(world))
        template = "{leader} leads the majority, and nothing more will change that."
        return say(template, faults.IDLE.given(deposed), leader=leader)
    return say("Nothing more will happen, except heartbeats.", faults.IDLE.given(deposed))


def _describe_etcd_difference(span: Span) -> str:
    """Say how etcd's defaults would change this ending; "" if they would not."""
    world = span.after
    cause = span.causes[0].cause if span.causes else None
    if cause and cause.kind == "timeout" and not world.config(cause.member).pre_vote:
        return f"In etcd, PreVote would keep {member_name(cause.member)}'s term from rising."
    if leader := _leader_without_majority(world):
        name = member_name(leader)
        return (
            f"In etcd, CheckQuorum would make {name} step down, as it does in the profile etcd-3.5."
        )
    return ""


def _leader_without_majority(world: World) -> int:
    """A leader that keeps its role only because CheckQuorum is off; or 0."""
    for member in world.alive_ids:
        if world_queries.role_name(world, member) != "leader":
            continue
        if not world.config(member).check_quorum and faults.describe_reach(world, member):
            return member
    return 0


def _has_campaigned(world: World, member: int) -> bool:
    """Whether a member is a candidate, or has lost its own election in its current term."""
    raft = world.member(member).raft
    return isinstance(raft.role, Candidate) or (raft.vote == member and not raft.leader)


def _describe_deposed_leader(world: World) -> str:
    """Say that a member still acts as the leader of an earlier term, or return ""."""
    truth = GroundTruth(world)
    for member in world.alive_ids:
        if world_queries.role_name(world, member) == "leader" and truth.is_deposed(member):
            name = member_name(member)
            return f"{name} has not heard of the later term, so it still believes that it leads."
    return ""


def _blocking_leader(world: World) -> int:
    """A leader without a majority that all members hear, and that never steps down; or 0."""
    leader = GroundTruth(world).leader
    if not leader or world.config(leader).check_quorum or world_queries.can_commit(world):
        return 0
    for member in world_queries.running_members(world):
        if member.raft.leader != leader or faults.describe_silence(world, leader, member.id):
            return 0
    return leader


def _describe_defeats(world: World, candidate: int) -> str:
    """Say why a member loses one election after another."""
    if reach := faults.describe_reach(world, candidate):
        return reach
    leader = GroundTruth(world).leader
    if not leader:
        return ""
    silence = faults.describe_silence(world, leader, candidate)
    return f"{silence} The majority still follows {member_name(leader)}.".lstrip()


def _is_at_rest(world: World) -> bool:
    """Whether nothing more will happen without the user.

    This runs a copy of the world until every election timer could have fired, and every message
    has arrived.
    """
    if _expects_input(world):
        return False
    needs_leader = GroundTruth(world).has_quorum and not world_queries.can_commit(world)
    if needs_leader and not _blocking_leader(world):
        return False
    wait_ms = max(world.config(member).election_wait_ms for member in world.member_ids)
    until = max((due.at for due in world.choices()), default=world.now) + wait_ms
    tracer = Tracer(world, shows_disks=False)
    while tracer.world.now <= until and (decision := tracer.world.next_decision()):
        step = tracer.step(decision)
        if not is_uneventful(step) or _may_depose_a_leader(step, tracer.world):
            return False
    return _log_positions(tracer.world) == _log_positions(world)  # a slow disk may still catch up


def _log_positions(world: World) -> list[tuple[int, int]]:
    logs = (member.raft.log for member in world_queries.running_members(world))
    return [(log.durable_index, log.applied_index) for log in logs]


def _expects_input(world: World) -> bool:
    """Whether real clients, a deadline or chance could end a long calm."""
    is_live = bool(world.setup.beginnings)
    if is_live or world.load.interval_ms or world.clients.pending:
        return True
    if any(world.network.fault_rates) or world.network.loss_rules:
        return True
    members = world_queries.running_members(world)
    return any(member.store.deadlines or member.v3.store.leases.by_id for member in members)


def _may_depose_a_leader(step: Step, world: World) -> bool:
    """Whether a candidate has a link to a leader's side, whose term it will eventually pass."""
    if not step.has(elections.ElectionStarted):
        return False
    requests = [packet for packet in step.sent if isinstance(packet.message, RequestVote)]
    voters = [packet.receiver for packet in requests if world_queries.will_arrive(world, packet)]
    return any(world.member(voter).raft.leader for voter in voters if not world.paused(voter))
