"""The disks of a world: what a sync makes safe, and what a crash leaves."""

import pytest

from learnetcd.etcd.raft.roles import Follower
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Crash,
    Deliver,
    Restart,
    SlowDisk,
    StartMember,
    Sync,
)
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World
from tests.stepping.simulator.worlds import led_by, put, role, run_for


def test_a_sync_makes_durable_only_what_was_written_before_it_began():
    world = led_by(2, disk_ms=(50, 50))
    run_for(world, 300)
    disk = world.disk(2)
    safe = disk.synced
    put(world, 2)
    put(world, 2, value="2")
    world.decide(Sync(2))
    assert world.disk(2).synced == safe + 1
    world.decide(Sync(2))
    assert world.disk(2).synced == safe + 2
    with pytest.raises(ImpossibleDecisionError, match="S2 does not have a pending fsync"):
        world.decide(Sync(2))


def test_writes_that_come_while_the_disk_is_busy_are_synced_together():
    """Group commit: else a slow disk falls behind without end."""
    world = led_by(2, disk_ms=(80, 80))
    run_for(world, 300)
    safe = world.disk(2).synced
    for number in range(10):
        put(world, 2, value=str(number))
    world.decide(Sync(2))
    world.decide(Sync(2))
    assert world.disk(2).synced == safe + 10


def test_disk_slowdown_takes_effect_at_the_next_sync():
    world = led_by(2)
    world.decide(SlowDisk(2, 300, 300))
    put(world, 2)
    assert world.machine(2).sync.due == world.now + 300


def test_a_member_that_crashed_before_its_sync_has_not_voted():
    """Raft Figure 2: the vote is on disk before the answer leaves."""
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    world.decide(Deliver(2, 1, 1))
    assert world.member(1).raft.vote == 2
    assert not [packet for packet in world.packets() if packet.link == (1, 2)]
    world.decide(Crash(1, 0))
    world.decide(Restart(1))
    assert (world.member(1).raft.term, world.member(1).raft.vote) == (0, 0)


def test_a_restarted_member_knows_term_vote_and_log_and_nothing_more():
    world = led_by(2)
    put(world, 2)
    run_for(world, 300)
    before = world.member(1).raft
    world.decide(Crash(1, 0))
    world.decide(Restart(1))
    after = world.member(1).raft
    assert (after.term, after.vote, after.log.last_index) == (before.term, before.vote, 1)
    assert role(world, 1) is Follower
    assert after.leader == 0
    assert after.log.commit_index == 0, "in the paper the commit index is volatile"


def test_a_member_that_lost_its_disk_starts_as_a_new_incarnation():
    """etcd #13509: it forgot its vote."""
    world = led_by(2)
    put(world, 2)
    run_for(world, 300)
    world.decide(Crash(1, 0))
    world.decide(StartMember(1))
    assert world.member(1).raft.term == 0
    assert world.machine(1).incarnation == 2
