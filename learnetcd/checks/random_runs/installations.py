"""Interrupted installations: a member needs the leader's snapshot at the worst moment.

    S2 falls behind      the others compact      S2's disk hangs      crashes      S2 catches up
    alone, or with                               and late messages    tear the     and restarts
    the old leader                               arrive meanwhile     snapshot     once more

Independent faults rarely make a snapshot arrive during an fsync, and rarely tear it. The damage may
also show only at a later restart, after the member has run on. This burst therefore has all these
phases in order, and the details of each are random.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import product

from learnetcd.checks.random_runs.reboots import fast_disk, tear, unsynced_records
from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.etcd.member.request import KeyRequest, MembershipRequest, Method
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.messages import InstallSnapshot
from learnetcd.etcd.raft.roles import Leader
from learnetcd.stepping.simulator.decisions import (
    ApplyCommitted,
    Campaign,
    Crash,
    Cut,
    Decision,
    Deliver,
    Drop,
    Duplicate,
    Heal,
    Hold,
    Release,
    Restart,
    SlowApply,
    SlowDisk,
    Submit,
)
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World

LEARNER = 7
"""The highest member ID, which is least likely to be in use."""

MAX_WAIT = 120
"""How many decisions may pass while the burst waits for something."""


def interrupt_installation(world: World, rng: RandomStream) -> Iterator[Decision]:
    """Make a follower need a snapshot, and disturb its installation."""
    yield Heal()
    yield from map(fast_disk, world.member_ids)
    yield from _run(world, until=lambda: bool(_newest_leader(world)))
    leader = _newest_leader(world)
    followers = [member for member in world.alive_ids if member != leader]
    if not leader or len(followers) < 2:
        return
    victim = followers.pop(rng.below(len(followers)))
    config = world.config(victim)
    slow_ms = rng.pick((1, 3)) * config.election_ticks * config.tick_ms
    if config.wait_for_disk and not rng.one_in(3):
        yield SlowApply(victim, low=5 * slow_ms, high=10 * slow_ms)
        yield from _change_membership(world)

    has_majority_without_both = len(followers) > 2
    minority = [victim, leader] if has_majority_without_both and not rng.one_in(4) else [victim]
    yield from _fall_behind(world, rng, minority, successor=rng.pick(followers))
    yield SlowDisk(victim, low=slow_ms, high=slow_ms)
    yield _cut_off(world, minority[1:])
    if minority == [victim]:  # its term stays, so only late entries can start an fsync
        yield from [Release(*sent.key) for sent in world.packets() if sent.held]
    # A member that waits for its disk is at risk before any crash, and the others after one.
    crashes = rng.pick((1, 1, 1, 2) if config.wait_for_disk else (1, 2, 2, 3))
    for remaining in reversed(range(crashes)):
        yield from _crash_while_writing(world, rng, victim, is_last=not remaining)
    yield from _catch_up(world, rng, victim)


def _fall_behind(
    world: World, rng: RandomStream, minority: list[int], successor: int
) -> Iterator[Decision]:
    """Cut off the victim, perhaps with the leader, and write on both sides."""
    victim = minority[0]
    leader = _newest_leader(world)
    count = world.config(victim).snapshot_entries + 1
    yield _cut_off(world, minority)
    if leader in minority:
        yield from _write(world, leader, rng.between(count, 5 * count))
    yield from _write(world, leader, 1, steps=0)
    yield from [Hold(*sent.key) for sent in world.packets() if sent.receiver == victim]
    if leader in minority:
        yield Campaign(successor)
        yield from _run(world, until=lambda: _newest_leader(world) not in (0, leader))
    if world.machine(victim).apply is not None:  # the snapshot must differ from what waits there
        yield from _change_membership(world)
    yield from _write(world, _newest_leader(world), count)
    yield from _write(world, _newest_leader(world), rng.below(3))  # these follow the snapshot


def _crash_while_writing(
    world: World, rng: RandomStream, victim: int, is_last: bool
) -> Iterator[Decision]:
    """Let late messages arrive during an fsync, and crash while the snapshot is unsynced."""

    def is_due() -> bool:
        batches = world.member(victim).unsaved if world.alive(victim) else ()
        return any(batch.snapshot for batch in batches)

    for decision in _run(world, until=is_due, steps=2 * MAX_WAIT):
        if isinstance(decision, Deliver):
            yield from _disturb_delivery(world, rng, victim, decision, is_last)
        else:
            yield decision
        if _has_entries_behind_snapshot(world, victim) and rng.one_in(2):
            yield ApplyCommitted(victim)
        if not is_last and _held_snapshots(world, victim) and rng.one_in(2):
            break  # before the term is synced
    # Losing only the last record leaves the most behind, and losing all also loses the term.
    kept = max(unsynced_records(world, victim) - 1, 0) if is_last else 0
    yield tear(world, rng, victim) if rng.one_in(3) else Crash(victim, kept)
    yield Restart(victim)
    if not is_last:
        yield from _deliver_snapshot_again(world, victim)


def _disturb_delivery(
    world: World, rng: RandomStream, victim: int, delivery: Deliver, is_last: bool
) -> Iterator[Decision]:
    """Keep a copy of a message from or to the victim, and perhaps repeat an earlier response."""
    if delivery.copy or victim not in (delivery.sender, delivery.receiver):
        yield delivery
    elif delivery.sender == victim or not is_last:
        # Hold the original, because only that can be duplicated again.
        yield from (Duplicate(*delivery.key), Hold(*delivery.key))
    else:
        # Deliver the original, because a leader sends more only once that has arrived.
        copy = replace(delivery, copy=1)
        yield from (Duplicate(*delivery.key), Hold(*copy.key), delivery)
    held = [sent for sent in world.packets() if sent.held and sent.sender == victim]
    if held and rng.one_in(3):
        yield Duplicate(*rng.pick(held).key)


def _catch_up(world: World, rng: RandomStream, victim: int) -> Iterator[Decision]:
    """Let the held messages arrive, the oldest first, and later read the disk again."""
    yield from (fast_disk(victim), SlowApply(victim, low=1, high=3), Heal())
    held = [sent for sent in world.packets() if sent.held and sent.receiver == victim]
    for packet in sorted(held, key=lambda sent: sent.message.term):
        yield from (Release(*packet.key), Deliver(*packet.key))
    yield from [Drop(*sent.key) for sent in world.packets() if sent.held]
    yield from _run(world, steps=rng.between(MAX_WAIT // 4, MAX_WAIT))
    yield from (Crash(victim), Restart(victim))


def _has_entries_behind_snapshot(world: World, victim: int) -> bool:
    """Whether a snapshot has overtaken entries that wait to be applied."""
    if world.machine(victim).apply is None:
        return False
    return world.member(victim).raft.log.pending_snapshot is not None


def _held_snapshots(world: World, victim: int) -> list[Packet]:
    return [
        sent
        for sent in world.packets()
        if sent.held and sent.receiver == victim and isinstance(sent.message, InstallSnapshot)
    ]


def _deliver_snapshot_again(world: World, victim: int) -> Iterator[Decision]:
    """A copy of the snapshot has outlived the crash, and is the first message to arrive."""
    for packet in _held_snapshots(world, victim)[-1:]:
        yield from (Release(*packet.key), Deliver(*packet.key))


def _change_membership(world: World) -> Iterator[Decision]:
    """Add a learner, or remove it again."""
    if leader := _newest_leader(world):
        is_member = LEARNER in world.member(leader).raft.configuration.members
        change = Change(ChangeKind.REMOVE if is_member else ChangeKind.ADD_LEARNER, LEARNER)
        yield Submit(leader, world.clients.last_id + 1, MembershipRequest(ConfigChange((change,))))
        yield from _run(world, steps=MAX_WAIT // 3)


def _write(world: World, member: int, count: int, steps: int = MAX_WAIT // 2) -> Iterator[Decision]:
    for _ in range(count if member else 0):
        request_id = world.clients.last_id + 1
        yield Submit(member, request_id, KeyRequest(Method.PUT, "/a", f"{request_id:<200}"))
    yield from _run(world, steps=steps)


def _run(
    world: World, until: Callable[[], bool] = lambda: False, steps: int = MAX_WAIT
) -> Iterator[Decision]:
    for _ in range(steps):
        if until() or (decision := world.next_decision()) is None:
            return
        yield decision


def _newest_leader(world: World) -> int:
    """The leader with the highest term, or 0."""
    rafts = (world.member(member).raft for member in world.alive_ids)
    _, leader = max(
        ((raft.term, raft.id) for raft in rafts if isinstance(raft.role, Leader)), default=(0, 0)
    )
    return leader


def _cut_off(world: World, part: list[int]) -> Decision:
    rest = [member for member in world.member_ids if member not in part]
    links = {*product(part, rest), *product(rest, part)}
    return Cut(tuple(sorted(links))) if links else Heal()
