"""Choices: descriptions of everything that can happen next.

    deliver S1→S2 AppendEntries (3)        in 12 ms
    S1 disk: sync 1 record            in 2 ms
    S3 election timer                 in 640 ms

The world determines what is possible and when, and this module describes it. The list is displayed
before anything in it happens, so that a student can predict the next step.
"""

from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import Choice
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
from learnetcd.stepping.simulator.formatting import message_noun
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count


def choices(world: World, later_ms: int = 0) -> tuple[Choice, ...]:
    """The upcoming events, earliest first, followed by those blocked at a gate."""
    now = world.now + later_ms
    upcoming = tuple(
        Choice(choice_text(world, due.decision), due.decision, max(0, due.at - now))
        for due in world.choices()
    )
    return upcoming + tuple(
        Choice(f"held: {choice_text(world, due.decision)}", due.decision, max(0, due.at - now))
        for due in world.blocked_at_gates()
    )


def choice_text(world: World, decision: Decision) -> str:
    """A short description of one possible event."""
    match decision:
        case Deliver() | Drop() | Duplicate():
            return _message_text(world, decision)
        case FireTimer(member=member):
            return f"{member_name(member)} {_timer_text(world, member)}"
        case Sync(member=member):
            disk = world.disk(member)
            sync = world.machine(member).sync
            records = sync.written - disk.synced if sync else 0
            return f"{member_name(member)} disk: sync {count(records, 'record')}"
        case ApplyCommitted(member=member):
            task = world.machine(member).apply
            through = f" up to {task.number}" if task else ""
            return f"{member_name(member)} store: apply{through}"
        case KeepSnapshot(member=member):
            return f"{member_name(member)} disk: save its snapshot"
        case FinishBackendCommit(member=member):
            return f"{member_name(member)} disk: finish its backend commit"
        case Report(member=member, peer=peer):
            return f"{member_name(member)} learns the status of its snapshot to {member_name(peer)}"
        case Dispatch(member=member, request_id=number):
            return f"{member_name(member)} receives c{number}"
        case Expire(member=member, request_id=number):
            return f"{member_name(member)} request timeout of c{number}"
        case Cancel(request_id=number, is_at_deadline=True):
            return f"the client of c{number} gives up"
        case Crash(member=member, is_removed=True):
            return f"{member_name(member)} exits: it was removed"
        case _:
            return decision.text()


def _message_text(world: World, decision: Deliver | Drop | Duplicate) -> str:
    packet = world.network.packets.get(decision.key)
    kind = message_noun(packet.message) if packet else "message"
    copy = f".{decision.copy}" if decision.copy else ""
    link = f"{member_name(decision.sender)}→{member_name(decision.receiver)}"
    message = f"{link} {kind} ({decision.number}{copy})"
    match decision:
        case Deliver():
            return f"deliver {message}"
        case Duplicate():
            return f"duplicate {message}"
        case Drop():
            return f"drop {message}: {_drop_reason(world, decision)}"


def _drop_reason(world: World, drop: Drop) -> str:
    if (drop.sender, drop.receiver) in world.cuts:
        return "cut"
    return "lost" if world.alive(drop.receiver) else "down"


def _timer_text(world: World, member: int) -> str:
    """Which timer is due first: Raft's, or the timeout of a client's request."""
    state = world.member(member)
    raft = state.raft
    raft_tick = raft.deadline()
    if raft_tick is None:
        return "request timeout"
    raft_deadline_ms = state.started_at + raft_tick * raft.config.tick_ms
    if state.deadline() != raft_deadline_ms:
        return "request timeout"
    return "heartbeat timer" if isinstance(raft.role, Leader) else "election timer"
