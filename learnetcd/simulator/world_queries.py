"""A moment of a cluster: small questions about the present state of a world.

    role_name(world, 2)     "leader"
    has_conflict(world)     True when two logs differ at one index
    is_quiet(world)         True when nothing is on its way or to be done, heartbeats apart

Conditions, grains, pictures and explanations all ask the same few questions about a world. This
page answers them once, so that "quiet" means one thing everywhere.

Left out: how the moment came about. A world knows no past.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from learnetcd.core.member.member import Member
from learnetcd.core.raft.entry import Stored
from learnetcd.core.raft.messages import Heartbeat, HeartbeatReply
from learnetcd.core.raft.quorum import majority
from learnetcd.core.raft.raft import Raft
from learnetcd.core.raft.roles import Candidate, Leader
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.simulator.decisions import (
    ApplyCommitted,
    Decision,
    Deliver,
    Drop,
    Duplicate,
    FireTimer,
    KeepSnapshot,
    Report,
    Sync,
)
from learnetcd.simulator.disks.disk import DiskRefused
from learnetcd.simulator.network import Packet
from learnetcd.simulator.words import client_line
from learnetcd.simulator.world import World

LOCAL_WORK = (Sync, KeepSnapshot, ApplyCommitted)
"""The work of a member's own disk and store: no other member takes part."""


# --- members --------------------------------------------------------------------------------------


def members(world: World) -> tuple[int, ...]:
    """All members, dead ones too, in order."""
    return world.member_ids


def living(world: World) -> list[Member]:
    """The members that are alive, in order."""
    return [world.member(member) for member in members(world) if world.alive(member)]


def core(world: World, member: int) -> Raft:
    """A member's Raft core; `UserError` if the member is down."""
    if member not in world.member_ids:
        known = ", ".join(member_name(known) for known in members(world))
        raise UserError(f"There is no member {member_name(member)}. There are: {known}.")
    if not world.alive(member):
        raise UserError(f"{member_name(member)} is down: it has no memory. Start it again first.")
    return world.member(member).raft


def role_name(world: World, member: int) -> str:
    """What a member is: follower, pre-candidate, candidate, leader or down."""
    if member not in world.member_ids or not world.alive(member):
        return "down"
    return world.member(member).raft.role.name


def leader_of_latest_term(world: World) -> int:
    """The living leader of the highest term; 0 when there is none.

    An old leader that was cut off may still believe that it leads: the newest one counts.
    """
    leaders = [m.raft for m in living(world) if isinstance(m.raft.role, Leader)]
    return max(leaders, key=lambda raft: raft.term).id if leaders else 0


def has_leader(world: World) -> bool:
    """Whether some member leads."""
    return leader_of_latest_term(world) != 0


def has_candidate(world: World) -> bool:
    """Whether some member is a candidate."""
    return any(isinstance(member.raft.role, Candidate) for member in living(world))


def term(world: World, member: int) -> int:
    """A member's term; of a member that is down, the one on its disk."""
    if world.alive(member):
        return world.member(member).raft.term
    return on_disk(world, member).hard_state.term


def commit_index(world: World, member: int) -> int:
    """A member's commit index; 0 when it is down."""
    return world.member(member).raft.log.commit_index if world.alive(member) else 0


def applied_index(world: World, member: int) -> int:
    """A member's applied index; 0 when it is down."""
    return world.member(member).raft.log.applied_index if world.alive(member) else 0


def last_index(world: World, member: int) -> int:
    """The last index of a member's log; of a member that is down, the one on its disk."""
    if world.alive(member):
        return world.member(member).raft.log.last_index
    stored = on_disk(world, member)
    return stored.snapshot.index + len(stored.entries)


def last_forgotten(world: World, member: int) -> int:
    """The entry before the first one of a member's log, for which a snapshot stands; 0 if none."""
    if world.alive(member):
        return world.member(member).raft.log.snapshot_index
    return on_disk(world, member).snapshot.index


def with_ids(world: World, text: str) -> str:
    """Replace the short names of real members in a typed act by their ids: `crash S8e9e`."""
    for member in world.member_ids:
        name = member_name(member)
        if name != f"S{member}":
            text = re.sub(rf"\b{name}\b", f"S{member}", text)
    return text


def on_disk(world: World, member: int) -> Stored:
    """The durable content of a member's disk, as far as it can be read."""
    try:
        return world.disk(member).recovered()
    except DiskRefused as refused:
        return refused.stored


def value_at(world: World, member: int, key: str) -> str | None:
    """The value of a key in a member's store; None if it has none, or the member is down."""
    if not world.alive(member):
        return None
    node = world.member(member).node_at(key)
    return None if node is None else node.value


def etcd_index(world: World, member: int) -> int:
    """How many changes a member's v2 store has seen; 0 if the member is down."""
    return world.member(member).store.etcd_index if world.alive(member) else 0


def v3_value_at(world: World, member: int, key: bytes) -> bytes | None:
    """The same for the v3 store."""
    if not world.alive(member):
        return None
    kv = world.member(member).v3.store.keys.get(key)
    return None if kv is None else kv.value


def conflicts(one: Raft, other: Raft) -> bool:
    """Whether two logs differ at some index that both have.

    One look is enough: by the Log Matching property (Raft §5.3), logs with the same term at an
    index are the same up to there. So they differ if they differ where the shorter one ends.
    """
    index = min(one.log.last_index, other.log.last_index)
    terms = one.log.term_at(index), other.log.term_at(index)
    return None not in terms and terms[0] != terms[1]


def has_conflict(world: World) -> bool:
    """Whether the logs of two living members differ at one index."""
    cores = [member.raft for member in living(world)]
    return any(conflicts(a, b) for place, a in enumerate(cores) for b in cores[:place])


# --- majorities -----------------------------------------------------------------------------------


def reached(world: World, member: int) -> tuple[int, ...]:
    """The voters that run and have a link to a member in both directions; it reaches itself."""
    if world.paused(member):
        return ()
    return tuple(
        voter
        for voter in core(world, member).configuration.voters
        if world.alive(voter) and not world.paused(voter)
        if not {(member, voter), (voter, member)} & world.cuts
    )


def reaches_a_quorum(world: World, member: int) -> bool:
    """Whether a member can work with a majority of the voters."""
    return len(reached(world, member)) >= majority(len(core(world, member).configuration.voters))


def can_commit(world: World) -> bool:
    """Whether there is a leader that reaches a majority."""
    leader = leader_of_latest_term(world)
    return leader != 0 and reaches_a_quorum(world, leader)


def can_elect(world: World) -> bool:
    """Whether some member can win an election: a majority is there, and its log is not behind.

    Raft §5.4.1: a voter refuses a candidate whose log is behind its own.
    """
    return any(_can_win(world, member.raft) for member in living(world))


def _can_win(world: World, raft: Raft) -> bool:
    voters = raft.configuration.voters
    logs = [world.member(voter).raft.log for voter in reached(world, raft.id)]
    ours = raft.log.last_term, raft.log.last_index
    votes = sum(ours >= (log.last_term, log.last_index) for log in logs)
    return raft.id in voters and votes >= majority(len(voters))


# --- what is under way ----------------------------------------------------------------------------


def is_heartbeat(packet: Packet) -> bool:
    """Whether a message is a heartbeat or a reply to one."""
    return isinstance(packet.message, Heartbeat | HeartbeatReply)


def will_arrive(world: World, packet: Packet) -> bool:
    """Whether a message reaches a living member if nothing else is done."""
    is_stopped = packet.held or world.network.blocked(packet)
    return not is_stopped and not packet.lost and world.alive(packet.receiver)


def local_work(world: World, members: Iterable[int]) -> Decision | None:
    """The next work of the disks and stores of these members; None when there is none."""
    tasks = [
        (key, decision)
        for member in members
        for key, decision, _ in world.machine(member).tasks()
        if isinstance(decision, LOCAL_WORK)
    ]
    return min(tasks, key=lambda task: task[0])[1] if tasks else None


def is_quiet(world: World) -> bool:
    """Whether nothing is on its way or to be done, heartbeats apart."""
    on_its_way = any(will_arrive(world, p) and not is_heartbeat(p) for p in world.packets())
    return not on_its_way and local_work(world, world.member_ids) is None


def is_answered(world: World, request_id: int) -> bool:
    """Whether a client request got its answer."""
    record = world.clients.get(request_id)
    return record is not None and record.answer is not None


def state_of_request(world: World, request_id: int) -> str:
    """What became of a client request, as scenes say it: `c1 done x=1`; "" if there is none."""
    record = world.clients.get(request_id)
    return "" if record is None else client_line(record)


def times_told(world: World, request_id: int) -> int:
    """How many events a watching client got."""
    record = world.clients.get(request_id)
    return 0 if record is None else len(record.notices)


def has_violation(world: World) -> bool:
    """Whether an invariant was broken in this run."""
    return bool(violated(world))


def violated(world: World) -> tuple[str, ...]:
    """The invariants that were broken in this run, by name, in order."""
    return () if world.judge is None else tuple(one.name for one in world.judge.violations)


# --- decisions ------------------------------------------------------------------------------------


def member_of(decision: Decision) -> int:
    """The member that a decision concerns; 0 when it concerns the world."""
    if isinstance(decision, Deliver | Drop):
        return decision.receiver
    member = getattr(decision, "member", 0)
    return member if isinstance(member, int) else 0


def happens_by_itself(world: World, decision: Decision) -> bool:
    """Whether a decision follows from the run, and is no act of a person.

    A lost or duplicated message can be either: it follows from the run if it would happen anyway.
    """
    if isinstance(decision, Drop | Duplicate):
        return any(due.decision == decision for due in world.choices())
    return isinstance(decision, (Deliver, FireTimer, Report, *LOCAL_WORK))
