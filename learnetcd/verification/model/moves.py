"""Moves: all that may happen next in a search, and the bounds on faults and requests.

    S1 leads, an append is on its way to S2     deliver S1>S2 4     put S1 c2 /x 2    campaign S2
                                                crash S1 ...        (what the bounds still allow)

In a simulation each event has its time. A search has no time: any message or task may be next, and
the others are just late. So there are no delays and no cuts here: a message that never arrives
counts as lost, and an election timer may fire at any time (`campaign`).

Without bounds a search would never end, because another election may follow each one. So each run
has a highest number of elections, writes, crashes ... (`Bounds`). Most bugs need very few of each:
that is the small scope hypothesis, and `check model --broken all` confirms it here.

Writes and reads go to members that believe to lead; the others would only forward them.

Source: small scopes, Jackson, *Software Abstractions*.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache

from learnetcd.core.member.request import KeyRequest, MembershipRequest, Method, ReadKind, Request
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.core.raft.roles import Leader
from learnetcd.simulator.decisions import (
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
    Submit,
    Sync,
)
from learnetcd.simulator.setup import FILES
from learnetcd.simulator.world import World

HOUR_MS = 3_600_000
"""A wrong clock is ahead by this time."""

TEARS = 4
"""The outcomes of a torn crash that are tried; there are many more."""

LONG = 2_000
"""Characters of a value that takes several sectors of a disk."""

TTL = 60
"""Seconds that a key lives in runs in which clocks are wrong."""


@dataclass(frozen=True, slots=True)
class Bounds:
    """How many events of each kind are still allowed."""

    elections: int = 2
    writes: int = 2
    crashes: int = 1
    reads: int = 0
    changes: int = 0
    """Members removed."""
    heartbeats: int = 0
    duplicates: int = 0
    losses: int = 0
    clocks: int = 0
    """Wall clocks set an hour ahead; while there may be one, writes have a time to live."""

    def after(self, decision: Decision) -> Bounds:
        """The bounds after an event of this kind."""
        kind = kind_of(decision)
        return one_less(self, kind) if kind else self


@cache  # a search meets the same few again and again
def one_less(bounds: Bounds, kind: str) -> Bounds:
    """The bounds with one event less of a kind."""
    return replace(bounds, **{kind: getattr(bounds, kind) - 1})


KINDS: dict[type[Decision], str] = {
    Campaign: "elections",
    Crash: "crashes",
    FireTimer: "heartbeats",
    Duplicate: "duplicates",
    Drop: "losses",
    SetWallClock: "clocks",
}
"""The bound for each kind of decision; for requests, the kind of request decides."""


def kind_of(decision: Decision) -> str:
    """The bound that a decision counts against; "" if it counts against none."""
    if not isinstance(decision, Submit):
        return KINDS.get(type(decision), "")
    request = decision.request
    if isinstance(request, MembershipRequest):
        return "changes"
    return "reads" if getattr(request, "method", None) is Method.GET else "writes"


def moves(world: World, bounds: Bounds) -> list[Decision]:
    """All possible next decisions: running work first, faults last."""
    return [*under_way(world, bounds), *asked(world, bounds), *trouble(world, bounds)]


def under_way(world: World, bounds: Bounds) -> Iterator[Decision]:
    """Messages on their way, and running tasks of members."""
    for member in world.alive_ids:
        machine = world.machine(member)
        if machine.sync is not None:
            yield Sync(member)
        if machine.apply is not None:
            yield ApplyCommitted(member)
    for due in oldest_packets(world):
        yield Deliver(*due)
        if bounds.losses:
            yield Drop(*due)
        if bounds.duplicates and not due[3]:
            yield Duplicate(*due)


def oldest_packets(world: World) -> list[tuple[int, int, int, int]]:
    """On each link the oldest message, and all copies."""
    found = []
    last_sender = last_receiver = 0
    for key in sorted(world.network.packets):
        sender, receiver, _, copy = key
        if copy:
            found.append(key)
        elif sender != last_sender or receiver != last_receiver:
            found.append(key)
            last_sender, last_receiver = sender, receiver
    return found


def asked(world: World, bounds: Bounds) -> Iterator[Decision]:
    """Requests of clients to leaders, and the leaders' timers."""
    next_id = world.clients.last_id + 1
    for member in world.alive_ids:
        raft = world.member(member).raft
        if not isinstance(raft.role, Leader):
            continue
        if bounds.writes:
            yield Submit(member, next_id, write(world, bounds))
        if bounds.reads:
            read = KeyRequest(Method.GET, "/x", read=ReadKind.INDEX)
            yield Submit(member, next_id, read)
        if bounds.changes:
            for other in raft.configuration.voters:
                if other != member:
                    yield Submit(member, next_id, removal_of(other))
        if bounds.heartbeats:
            yield FireTimer(member)


def write(world: World, bounds: Bounds) -> Request:
    """A put; no two put the same value. In files, a long one: so that a crash can tear it."""
    value = str(world.clients.last_id + 1) * (LONG if world.setup.disks == FILES else 1)
    return KeyRequest(Method.PUT, "/x", value, ttl=TTL if bounds.clocks else None)


def removal_of(member: int) -> Request:
    """A change of members."""
    return MembershipRequest(ConfigChange((Change(ChangeKind.REMOVE, member),)))


def trouble(world: World, bounds: Bounds) -> Iterator[Decision]:
    """Faults."""
    for member in world.member_ids:
        if not world.alive(member):
            yield Restart(member)
            continue
        raft = world.member(member).raft
        if bounds.elections and raft.promotable and not isinstance(raft.role, Leader):
            yield Campaign(member)
        if bounds.crashes:
            yield Crash(member)
            if world.setup.disks == FILES:
                yield from (Crash(member, 0, torn) for torn in range(1, TEARS + 1))
        if bounds.clocks:
            ahead = world.setup.wall_ms + world.clock(member) + HOUR_MS
            yield SetWallClock(member, ahead)
