"""The moves that are possible in each state, and the bounds on faults and requests.

    S1 leads, an append is in flight to S2      deliver S1>S2 4     put S1 c2 /x 2    campaign S2
                                                crash S1 ...        (what the bounds still allow)

In a simulation, every event has a time. A search has no clock: any message or task may be next, and
the others are simply late. Delays and partitions therefore need no moves of their own. A message
that never arrives counts as lost, and an election timer may fire at any time (`campaign`).

An unbounded search would never end, because there can always be another election. Each run
therefore has a limit on the number of elections, writes, crashes and so on (`Bounds`). According to
the small scope hypothesis, most bugs need very few of each, and `check model --broken all` confirms
that here.

Requests go only to members that believe they are the leader, since others would just forward them.

Source: small scopes, Jackson, *Software Abstractions*.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache

from learnetcd.etcd.member.request import KeyRequest, MembershipRequest, Method, ReadKind, Request
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.roles import Leader
from learnetcd.stepping.simulator.decisions import (
    ApplyCommitted,
    Campaign,
    Crash,
    Decision,
    Deliver,
    Drop,
    Duplicate,
    FireTimer,
    Restart,
    SetWallClock,
    StartMember,
    Submit,
    Sync,
)
from learnetcd.stepping.simulator.network import PacketKey
from learnetcd.stepping.simulator.setup import FILES
from learnetcd.stepping.simulator.world import World

HOUR_MS = 3_600_000
"""How far ahead a skewed clock is."""

TEARS = 4
"""How many of the many possible outcomes of a torn write are tried."""

MAX_ADDED = 2
"""How many members can be added. Two changes are enough for disjoint majorities."""

LONG_VALUE_LENGTH = 2_000
"""The length of a value that spans several disk sectors."""

TTL = 60
"""The TTL of keys, in seconds, in runs with clock skew."""


@dataclass(frozen=True, slots=True)
class Bounds:
    """How many events of each kind are still allowed."""

    elections: int = 2
    writes: int = 2
    crashes: int = 1
    reads: int = 0
    changes: int = 0
    """Additions and removals of members."""
    heartbeats: int = 0
    duplicates: int = 0
    losses: int = 0
    clocks: int = 0
    """Jumps of a wall clock by an hour. While one is still allowed, writes have a TTL."""

    def after(self, decision: Decision) -> Bounds:
        """The bounds after an event of this kind."""
        kind = bound_kind_of(decision)
        return decrement_bound(self, kind) if kind else self


@cache  # a search sees the same few bounds repeatedly
def decrement_bound(bounds: Bounds, kind: str) -> Bounds:
    """Return the bounds with one fewer event of this kind."""
    return replace(bounds, **{kind: getattr(bounds, kind) - 1})


KINDS: dict[type[Decision], str] = {
    Campaign: "elections",
    Crash: "crashes",
    FireTimer: "heartbeats",
    Duplicate: "duplicates",
    Drop: "losses",
    SetWallClock: "clocks",
}
"""The bound that each type of decision counts against. For requests, it depends on the request."""


def bound_kind_of(decision: Decision) -> str:
    """Return the field of `Bounds` that a decision counts against, or "" if there is none."""
    if not isinstance(decision, Submit):
        return KINDS.get(type(decision), "")
    request = decision.request
    if isinstance(request, MembershipRequest):
        return "changes"
    if isinstance(request, KeyRequest) and request.method is Method.GET:
        return "reads"
    return "writes"


def moves(world: World, bounds: Bounds) -> list[Decision]:
    """List all possible next decisions, with work in progress first and faults last."""
    return [
        *progress_moves(world, bounds),
        *request_moves(world, bounds),
        *fault_moves(world, bounds),
    ]


def progress_moves(world: World, bounds: Bounds) -> Iterator[Decision]:
    """Moves for in-flight messages and the members' running tasks."""
    starting: set[int] = set()
    for member in world.alive_ids:
        machine = world.machine(member)
        if machine.sync is not None:
            yield Sync(member)
        if machine.apply is not None:
            yield ApplyCommitted(member)
        for added in world.member(member).raft.configuration.voters:
            if added not in world.member_ids and added not in starting:
                starting.add(added)
                yield StartMember(added)
    for sender, receiver, number, copy in oldest_packets(world):
        yield Deliver(sender, receiver, number, copy)
        if bounds.losses:
            yield Drop(sender, receiver, number, copy)
        if bounds.duplicates and not copy:
            yield Duplicate(sender, receiver, number, copy)


def oldest_packets(world: World) -> list[PacketKey]:
    """The oldest message on each link, plus all duplicates."""
    keys = []
    last_sender = last_receiver = 0
    for key in sorted(world.network.packets):  # by link, and then oldest first
        sender, receiver, _, copy = key
        if copy:
            keys.append(key)
        elif sender != last_sender or receiver != last_receiver:
            keys.append(key)
            last_sender, last_receiver = sender, receiver
    return keys


def request_moves(world: World, bounds: Bounds) -> Iterator[Decision]:
    """Moves for client requests to leaders, and for the leaders' timers."""
    next_id = world.clients.last_id + 1
    for member in world.alive_ids:
        raft = world.member(member).raft
        if not isinstance(raft.role, Leader):
            continue
        if bounds.writes:
            yield Submit(member, next_id, write_request(world, bounds))
        if bounds.reads:
            read = KeyRequest(Method.GET, "/x", read=ReadKind.INDEX)
            yield Submit(member, next_id, read)
        if bounds.changes:
            for change in possible_changes(world, member):
                yield Submit(member, next_id, MembershipRequest(ConfigChange((change,))))
        if bounds.heartbeats:
            yield FireTimer(member)


def write_request(world: World, bounds: Bounds) -> Request:
    """A put of a unique value. With file-backed disks, it is long enough for a crash to tear."""
    value = str(world.clients.last_id + 1)
    if world.setup.disks == FILES:
        value *= LONG_VALUE_LENGTH
    ttl = TTL if bounds.clocks else None
    return KeyRequest(Method.PUT, "/x", value, ttl=ttl)


def possible_changes(world: World, leader: int) -> Iterator[Change]:
    """The removal of each other voter, and the addition of a new one."""
    voters = world.member(leader).raft.configuration.voters
    for voter in voters:
        if voter != leader:
            yield Change(ChangeKind.REMOVE, voter)
    new = max(*voters, *world.member_ids) + 1
    if new <= max(world.setup.members) + MAX_ADDED:
        yield Change(ChangeKind.ADD_VOTER, new)


def fault_moves(world: World, bounds: Bounds) -> Iterator[Decision]:
    """Moves that inject faults."""
    for member in world.member_ids:
        if not world.alive(member):
            yield Restart(member)
            continue
        raft = world.member(member).raft
        if bounds.elections and raft.promotable and not isinstance(raft.role, Leader):
            yield Campaign(member)
        if bounds.crashes:
            disk = world.disk(member)
            # A crash keeps any prefix of the unsynced records.
            yield from (Crash(member, kept) for kept in range(disk.written - disk.synced + 1))
            if world.setup.disks == FILES:
                yield from (Crash(member, torn=torn) for torn in range(1, TEARS + 1))
        if bounds.clocks:
            ahead = world.setup.wall_ms + world.clock(member) + HOUR_MS
            yield SetWallClock(member, ahead)
