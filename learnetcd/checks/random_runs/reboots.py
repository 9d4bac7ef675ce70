"""Reboots: disturbances that make a crash undo as much as possible.

    S2's disk hangs    S2 campaigns    crash, keep 2 of 3 records    restart    S2 campaigns again
                          a vote for S2 is held ......................................... arrives

Independent random faults almost never line up like this: an fsync is over in a few milliseconds,
successive crashes hit different members, and a member restarts long after its messages are gone.
Each run therefore has one *unlucky* member that gets most of these faults, and each disturbance is
a burst of decisions that no other disturbance interrupts.
"""

from collections.abc import Callable, Iterable, Iterator

from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.etcd.raft.messages import RequestVote, RequestVoteReply
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Crash,
    Cut,
    Decision,
    Heal,
    Hold,
    Release,
    Restart,
    SlowDisk,
)
from learnetcd.stepping.simulator.setup import FILES
from learnetcd.stepping.simulator.world import World

MAX_CRASHES = 3

MAX_WAIT = 60
"""How many decisions may pass between two crashes of one burst."""


def pick_victim(world: World, rng: RandomStream, candidates: list[int]) -> int:
    """Pick a member, which is usually the run's unlucky one."""
    founders = world.setup.members
    unlucky = founders[world.setup.seed % len(founders)]
    return unlucky if unlucky in candidates and not rng.one_in(4) else rng.pick(candidates)


def unsynced_records(world: World, member: int) -> int:
    """How many records a crash could take from a member."""
    return world.disk(member).written - world.disk(member).synced


def fast_disk(member: int) -> SlowDisk:
    """Make a disk fast."""
    return SlowDisk(member, low=1, high=3)


def hang_disk(world: World, rng: RandomStream) -> list[Decision]:
    """One disk takes several election timeouts for each sync, and the others are fast."""
    victim = pick_victim(world, rng, list(world.member_ids))
    config = world.config(victim)
    slow_ms = 3 * config.election_ticks * config.tick_ms
    others = [fast_disk(member) for member in world.member_ids if member != victim]
    return [SlowDisk(victim, low=slow_ms, high=slow_ms), *others]


def isolate(world: World, rng: RandomStream) -> list[Decision]:
    """A member is cut off, so that it later writes many entries, and their term, in one batch."""
    victim = pick_victim(world, rng, list(world.member_ids))
    others = [member for member in world.member_ids if member != victim]
    links = [(victim, other) for other in others] + [(other, victim) for other in others]
    return [Cut(tuple(sorted(links)))] if links else []


def hold_votes(world: World, rng: RandomStream) -> list[Decision]:
    """The votes and vote requests in flight are held, so that they can outlive several crashes."""
    return [
        Hold(*packet.key)
        for packet in world.packets()
        if isinstance(packet.message, RequestVote | RequestVoteReply)
        and not packet.held
        and rng.one_in(2)
    ]


def reboot(world: World, rng: RandomStream) -> Iterator[Decision]:
    """A member crashes in mid-write and is back at once, up to three times in a row.

    After one crash, it is sent all that it lost in a single batch, which the next crash can tear.
    """
    running = [member for member in world.alive_ids if not world.paused(member)]
    if not running:
        return
    member = pick_victim(world, rng, running)
    if world.cuts and rng.one_in(2):
        yield Heal()
    for _ in range(rng.between(1, MAX_CRASHES)):
        yield from run_until_writing(world, member, records=rng.pick((1, 2, 2)))
        if rng.one_in(4):
            yield Campaign(member)
        yield tear(world, rng, member)
        yield Restart(member)
    if rng.one_in(2):
        yield fast_disk(member)
    if rng.one_in(2):
        yield Campaign(member)
        yield from [Release(*packet.key) for packet in world.packets() if packet.held]


def run_until_writing(world: World, member: int, records: int) -> Iterator[Decision]:
    """Let the cluster run until a member has this many unsynced records, but not for long."""
    for _ in range(MAX_WAIT):
        decision = world.next_decision()
        if decision is None or unsynced_records(world, member) >= records:
            return
        yield decision


def tear(world: World, rng: RandomStream, member: int) -> Crash:
    """A crash in mid-write. A batch ends with its hard state, so losing only that is common."""
    if world.setup.disks == FILES and rng.one_in(2):
        return Crash(member, torn=rng.between(1, 1_000_000))
    count = unsynced_records(world, member)
    return Crash(member, kept=rng.pick((0, max(count - 1, 0), rng.below(count + 1))))


BURSTS: dict[str, Callable[[World, RandomStream], Iterable[Decision]]] = {
    "hang": hang_disk,
    "isolate": isolate,
    "hold votes": hold_votes,
    "reboot": reboot,
}
"""The disturbances that consist of several decisions in a row."""
