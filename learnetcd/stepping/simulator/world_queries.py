"""Small queries about the current state of a simulated cluster.

    role_name(world, 2)     "leader"
    has_conflict(world)     True when two logs differ at one index
    is_quiet(world)         True when nothing but heartbeats is in flight or pending

Conditions, step sizes, figures and explanations all need the same few facts about a world. Defining
them once here ensures that "quiet" means the same thing everywhere.

Left out: how the state was reached. A world does not keep its history.
"""

import re
from collections.abc import Iterable
from itertools import combinations

from learnetcd.errors import UserError
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.raft.messages import Heartbeat, HeartbeatReply
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator.decisions import (
    ApplyCommitted,
    Cancel,
    Crash,
    Decision,
    Deliver,
    Dispatch,
    Drop,
    Duplicate,
    Expire,
    FinishBackendCommit,
    FireTimer,
    KeepSnapshot,
    Report,
    Sync,
)
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError
from learnetcd.stepping.simulator.invariants import Violation
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World

LOCAL_WORK = (Sync, KeepSnapshot, ApplyCommitted)
"""Work on a member's own disk and store, which involves no other member."""
ALWAYS_AUTOMATIC = (Deliver, FireTimer, Report, Dispatch, Expire, FinishBackendCommit, *LOCAL_WORK)


# --- members --------------------------------------------------------------------------------------


def members(world: World) -> tuple[int, ...]:
    """All members in order, including those that are down."""
    return world.member_ids


def running_members(world: World) -> list[Member]:
    """The members that are alive, in order."""
    return [world.member(member) for member in members(world) if world.alive(member)]


def current_members(world: World) -> tuple[int, ...]:
    """The members in the newest configuration that a running member has applied."""
    running = running_members(world)
    if not running:
        return world.member_ids
    newest = max(running, key=lambda member: member.applied_index)
    return newest.raft.configuration.members


def remaining_ids(world: World) -> list[int]:
    """The members that have been started, except those that have exited after their removal."""
    gone = world.removed_ids.difference(world.alive_ids)
    if gone and world.alive_ids:
        gone = gone.difference(current_members(world))  # it may have been added again
    return [member for member in world.member_ids if member not in gone]


def displayed_role(world: World, member: int) -> str:
    """Like `role_name`, but "learner" for a learner, even one that has not yet heard of that."""
    role = role_name(world, member)
    if role != "follower":
        return role
    newest = max(running_members(world), key=lambda running: running.applied_index)
    return "learner" if newest.raft.configuration.is_learner(member) else role


def raft_of(world: World, member: int) -> Raft:
    """A member's Raft core; `UserError` if the member is down."""
    if member not in world.member_ids:
        known = ", ".join(map(member_name, members(world)))
        raise UserError(f"There is no member {member_name(member)}. The members are {known}.")
    if not world.alive(member):
        raise UserError(f"{member_name(member)} is down. Restart it first.")
    return world.member(member).raft


def role_name(world: World, member: int) -> str:
    """The member's role: follower, pre-candidate, candidate, leader or down."""
    if member not in world.member_ids or not world.alive(member):
        return "down"
    return world.member(member).raft.role.name


def leader_of_latest_term(world: World) -> int:
    """The running leader with the highest term, or 0 if there is none.

    A partitioned former leader may still believe that it is the leader, so the newest one counts.
    """
    leaders = [m.raft for m in running_members(world) if isinstance(m.raft.role, Leader)]
    leaders = [raft for raft in leaders if not load.is_separate(world, raft.id)]
    return max(leaders, key=lambda raft: raft.term).id if leaders else 0


def has_leader(world: World) -> bool:
    """Whether any running member is a leader."""
    return leader_of_latest_term(world) != 0


def has_candidate(world: World) -> bool:
    """Whether some member is a candidate."""
    return any(isinstance(member.raft.role, Candidate) for member in running_members(world))


def term(world: World, member: int) -> int:
    """The member's term, read from its disk if it is down."""
    if world.alive(member):
        return world.member(member).raft.term
    return stored_state(world, member).hard_state.term


def commit_index(world: World, member: int) -> int:
    """A member's commit index; 0 when it is down."""
    return world.member(member).raft.log.commit_index if world.alive(member) else 0


def applied_index(world: World, member: int) -> int:
    """A member's applied index; 0 when it is down."""
    return world.member(member).raft.log.applied_index if world.alive(member) else 0


def last_index(world: World, member: int) -> int:
    """The last index in the member's log, read from its disk if it is down."""
    if world.alive(member):
        return world.member(member).raft.log.last_index
    stored = stored_state(world, member)
    return stored.snapshot.index + len(stored.entries)


def last_compacted(world: World, member: int) -> int:
    """The index of the last entry compacted from the member's log, or 0 if there is none."""
    if world.alive(member):
        return world.member(member).raft.log.snapshot_index
    return stored_state(world, member).snapshot.index


def expand_short_names(world: World, text: str) -> str:
    """Replace real members' short names with their ids in a command such as `crash S8e9e`."""
    for member in world.member_ids:
        name = member_name(member)
        if name != f"S{member}":
            text = re.sub(rf"\b{name}\b", f"S{member}", text)
    return text


def stored_state(world: World, member: int) -> StoredState:
    """The durable contents of the member's disk, to the extent that they are readable."""
    try:
        return world.disk(member).recovered()
    except CorruptDiskError as error:
        return error.stored


def value_at(world: World, member: int, key: str, api: str = "") -> str | None:
    """The value of a key in a member's store; None if it has none, or the member is down.

    The store is that of `api`, which defaults to the setup's.
    """
    if (api or world.setup.api) == V3:
        value = v3_value_at(world, member, key.encode())
        return None if value is None else value.decode(errors="replace")
    if not world.alive(member):
        return None
    node = world.member(member).node_at(key)
    return None if node is None else node.value


def etcd_index(world: World, member: int) -> int:
    """The number of changes applied to the member's v2 store, or 0 if the member is down."""
    return world.member(member).store.etcd_index if world.alive(member) else 0


def revision(world: World, member: int) -> int:
    """The revision of the member's v3 store, or 0 if the member is down."""
    return world.member(member).v3.store.revision if world.alive(member) else 0


def v3_value_at(world: World, member: int, key: bytes) -> bytes | None:
    """Like `value_at`, but for the v3 store."""
    if not world.alive(member):
        return None
    kv = world.member(member).v3.store.keys.get(key)
    return None if kv is None else kv.value


def logs_conflict(one: Raft, other: Raft) -> bool:
    """Whether two logs differ at any index that both contain.

    One comparison is enough. By the Log Matching property (Raft §5.3), logs with the same term at
    an index are identical up to that index, so we only check where the shorter log ends.
    """
    index = min(one.log.last_index, other.log.last_index)
    one_term = one.log.term_at(index)
    other_term = other.log.term_at(index)
    if one_term is None or other_term is None:
        return False  # the entry has been compacted
    return one_term != other_term


def has_conflict(world: World) -> bool:
    """Whether the logs of any two running members conflict."""
    cores = [member.raft for member in running_members(world)]
    return any(logs_conflict(one, other) for one, other in combinations(cores, 2))


# --- majorities -----------------------------------------------------------------------------------


def reachable_voters(world: World, member: int) -> tuple[int, ...]:
    """The running, unpaused voters with a two-way link to the member, including itself."""
    voters = raft_of(world, member).configuration.voters
    return tuple(voter for voter in voters if are_in_contact(world, member, voter))


def are_in_contact(world: World, member: int, other: int) -> bool:
    """Whether a running member can exchange messages with another."""
    if world.paused(member) or not world.alive(other) or world.paused(other):
        return False
    blocked = world.cuts | world.network.mismatches
    return (member, other) not in blocked and (other, member) not in blocked


def synced_index(world: World, member: int) -> int:
    """How far a running member's log is synced.

    Its `durable_index` lags behind this if its term has changed during an fsync.
    """
    running = world.member(member)
    log = running.raft.log
    if log.pending_snapshot:
        return log.durable_index
    limits = [batch.entries[0].index - 1 for batch in running.unsaved if batch.entries]
    return max(log.durable_index, min([log.saving_index, *limits]))


def reaches_a_quorum(world: World, member: int) -> bool:
    """Whether the member can communicate with a majority of the voters."""
    voters = raft_of(world, member).configuration.voters
    return len(reachable_voters(world, member)) >= majority(len(voters))


def can_commit(world: World) -> bool:
    """Whether there is a leader that reaches a majority."""
    leader = leader_of_latest_term(world)
    return leader != 0 and reaches_a_quorum(world, leader)


def can_elect(world: World) -> bool:
    """Whether any member could win an election among the voters it can reach.

    Raft §5.4.1: a voter rejects a candidate whose log is less up to date than its own.
    """
    return any(_can_win_election(world, member.raft) for member in running_members(world))


def _can_win_election(world: World, raft: Raft) -> bool:
    voters = raft.configuration.voters
    logs = [world.member(voter).raft.log for voter in reachable_voters(world, raft.id)]
    ours = raft.log.last_term, raft.log.last_index
    votes = sum(ours >= (log.last_term, log.last_index) for log in logs)
    return raft.id in voters and votes >= majority(len(voters))


# --- pending work ---------------------------------------------------------------------------------


def is_heartbeat(packet: Packet) -> bool:
    """Whether a message is a heartbeat or a reply to one."""
    return isinstance(packet.message, Heartbeat | HeartbeatReply)


def will_arrive(world: World, packet: Packet) -> bool:
    """Whether a message will reach a running member if nobody intervenes."""
    is_stopped = packet.held or world.network.blocked(packet)
    return not is_stopped and not packet.lost and world.alive(packet.receiver)


def local_work(world: World, members: Iterable[int]) -> Decision | None:
    """The next disk or store task among these members, or None if there is none."""
    tasks = [
        (key, decision)
        for member in members
        for key, decision, _ in world.machine(member).tasks()
        if isinstance(decision, LOCAL_WORK)
    ]
    if not tasks:
        return None
    _due_key, earliest = min(tasks, key=lambda task: task[0])
    return earliest


def is_quiet(world: World) -> bool:
    """Whether no local work is pending and only heartbeats can still arrive."""
    has_traffic = any(will_arrive(world, p) and not is_heartbeat(p) for p in world.packets())
    if has_traffic or world.has_server_work():
        return False
    tasks = (task for member in world.member_ids for task in world.machine(member).tasks())
    return all(isinstance(decision, FireTimer) for _, decision, _ in tasks)


def has_response(world: World, request_id: int) -> bool:
    """Whether a client request has received a response."""
    record = world.clients.get(request_id)
    return record is not None and record.answer is not None


def notification_count(world: World, request_id: int) -> int:
    """The number of events a watcher has received."""
    record = world.clients.get(request_id)
    return 0 if record is None else len(record.notices)


def has_violation(world: World) -> bool:
    """Whether any invariant has been violated in this run."""
    return bool(violated_invariants(world))


def violations(world: World) -> tuple[Violation, ...]:
    """The violations in this run, in order. There are none if the run is not checked."""
    return () if world.judge is None else world.judge.violations


def violated_invariants(world: World) -> tuple[str, ...]:
    """The names of the invariants violated in this run, in order."""
    return tuple(violation.name for violation in violations(world))


# --- decisions ------------------------------------------------------------------------------------


def member_of(decision: Decision) -> int:
    """The member that a decision concerns; 0 when it concerns the world."""
    if isinstance(decision, Deliver | Drop):
        return decision.receiver
    member = getattr(decision, "member", 0)
    return member if isinstance(member, int) else 0


def is_automatic(world: World, decision: Decision) -> bool:
    """Whether a decision follows from the run itself rather than from a user action.

    A drop or duplication can be either. It follows from the run if it would have happened anyway.
    """
    if isinstance(decision, Drop | Duplicate):
        return any(due.decision == decision for due in world.choices())
    if isinstance(decision, Crash):
        return decision.is_removed
    if isinstance(decision, Cancel):
        return decision.is_at_deadline
    is_load = world.load.interval_ms > 0 and load.is_write(decision)
    return is_load or isinstance(decision, ALWAYS_AUTOMATIC)
