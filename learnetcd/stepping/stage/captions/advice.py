"""Advice: what the reader can try in a cluster in which nothing more will happen."""

from typing import NamedTuple

from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import discard, member_name
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.disks.disk_faults import FULL, SOUND
from learnetcd.stepping.simulator.world import World


class Advice(NamedTuple):
    """Something that the reader can do now."""

    action: str
    """What follows "Try"."""
    note: str = ""
    """A sentence for the reason, if the action needs a command."""


def suggestions(world: World) -> list[Advice]:
    """The repairs that the cluster needs, or else some ways to disturb it."""
    repairs = []
    # Healing a link is of no use while one of its ends is down.
    running = set(filter(world.alive, world.member_ids))
    if any(running.issuperset(link) for link in world.cuts):
        repairs.append(Advice("healing the network"))
    members = world_queries.current_members(world)
    needed = {member: repair for member in members if (repair := _repair(world, member))}
    down = [member for member, repair in needed.items() if repair == _restarting(member)]
    # Naming one of several would contradict a key that restarts another.
    merged = (_restarting(*down) if member in down else needed[member] for member in needed)
    repairs += dict.fromkeys(merged)
    if not world_queries.can_commit(world) or (repairs and world_queries.has_candidate(world)):
        return repairs
    write = Advice("writing a key")
    if repairs or len(members) == 1:
        return [*repairs, write]
    return [Advice("partitioning the network"), write, Advice("crashing the leader")]


def _repair(world: World, member: int) -> Advice | None:
    """What to do about a member; None if it runs, or if there is no simple repair."""
    name = member_name(member)
    if member not in world.member_ids:
        if _starts(world, member, decisions.StartMember(member)):
            return Advice(f"starting {name}", f'{name} has not started yet: use "start {name}".')
        return None
    if world.alive(member):
        return Advice(f"resuming {name}") if world.paused(member) else None
    if _has_lost_counted_entries(world, member):
        note = f"{name} lacks entries that this leader has counted, so it would stop again."
        return Advice("crashing the leader", note)
    restart = decisions.Restart(member)
    if _starts(world, member, restart):
        return _restarting(member)
    fault = world.machine(member).disk_fault
    if fault == FULL and _starts(world, member, decisions.FailDisk(member, SOUND), restart):
        note = f'{name}\'s disk is full: it can restart after "disk {name} sound".'
        return Advice(f"repairing {name}'s disk", note)
    if world_queries.can_commit(world):
        note = f"{name} cannot start from its disk, so a new member has to replace it."
        return Advice(f"removing {name}", note)
    return None


def _restarting(*members: int) -> Advice:
    *others, last = map(member_name, members)
    return Advice(f"restarting {', '.join(others)} or {last}" if others else f"restarting {last}")


def _has_lost_counted_entries(world: World, member: int) -> bool:
    """Whether a member has less than it acknowledged. Only a new leader would count again."""
    truth = GroundTruth(world)
    if not truth.leader or not truth.risk:
        return False
    role = world.member(truth.leader).raft.role
    progress = role.progress.get(member) if isinstance(role, Leader) else None
    return progress is not None and progress.match_index > truth.logs[member].last_index


def _starts(world: World, member: int, *steps: decisions.Decision) -> bool:
    """Whether some decisions get a member running, when tried on a copy of the world."""
    trial = world.fork(tracer=discard)
    try:
        for decision in steps:
            trial.decide(decision)
    except decisions.ImpossibleDecisionError:
        return False
    return trial.alive(member)
