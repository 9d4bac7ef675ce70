"""The network of a world: messages that are cut off, lost, held, copied or late."""

import pytest

from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, ReadKind
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Crash,
    Delay,
    Deliver,
    Drop,
    Duplicate,
    FireTimer,
    Heal,
    Hold,
    Release,
    Restart,
    Submit,
    Sync,
)
from learnetcd.stepping.simulator.schedule import run
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World
from tests.stepping.simulator.worlds import cut, led_by, put, run_for


def test_a_message_across_a_partition_is_lost_at_its_arrival_time():
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    world.decide(cut("1|23", world))
    assert (2, 1, 1, 0) in world.network.packets
    run(world, until=lambda world: not any(p.receiver == 1 for p in world.packets()))
    assert world.now == 10
    assert world.member(1).raft.term == 0


def test_a_message_gets_through_if_the_cut_heals_in_time():
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    world.decide(cut("1|23", world))
    world.decide(Heal())
    run_for(world, 15)
    assert world.member(1).raft.term == 1


def test_a_one_way_cut_lets_the_other_way_through():
    world = led_by(2)
    world.decide(cut("2>1", world))
    assert Drop in {type(due.decision) for due in _after_heartbeat(world)}
    run(world, until=lambda world: world.member(1).raft.term > 1, max_steps=500)
    assert world.member(1).raft.term > 1, "it hears no leader, and stands"


def _after_heartbeat(world):
    world.decide(FireTimer(2))
    return world.choices()


def test_a_quorum_read_at_a_partitioned_leader_gets_no_response():
    """Raft §8; the sixth step of the fourth demo."""
    world = led_by(1)
    put(world, 1)
    run_for(world, 300)
    world.decide(cut("1|23", world))
    reads = {}
    for kind in ReadKind:
        reads[kind] = world.clients.last_id + 1
        world.decide(Submit(1, reads[kind], KeyRequest(Method.GET, "/x", read=kind)))
    run_for(world, 3000)
    responses = {kind: world.clients[request_id].answer for kind, request_id in reads.items()}
    assert responses[ReadKind.LOCAL].event.node.value == "1"
    assert responses[ReadKind.QUORUM] is None
    assert responses[ReadKind.INDEX] is None
    run_for(world, 4000)
    assert world.clients[reads[ReadKind.INDEX]].answer.outcome is Outcome.UNKNOWN


def test_a_message_to_a_dead_member_is_lost():
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    world.decide(Crash(1, 0))
    run_for(world, 10)
    assert 1 not in {packet.receiver for packet in world.packets()}


def test_a_held_message_waits_until_it_is_released():
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    world.decide(Hold(2, 1, 1))
    with pytest.raises(ImpossibleDecisionError, match="S2>S1 1 is held"):
        world.decide(Deliver(2, 1, 1))
    run_for(world, 300)
    assert world.packet((2, 1, 1, 0)).held
    world.decide(Release(2, 1, 1))
    assert world.packet((2, 1, 1, 0)).arrives_at == world.now
    world.decide(Deliver(2, 1, 1))


def test_duplicate_message_is_delivered_and_cannot_be_duplicated_again():
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    world.decide(Duplicate(2, 1, 1))
    with pytest.raises(ImpossibleDecisionError, match="is a copy"):
        world.decide(Duplicate(2, 1, 1, 1))
    world.decide(Deliver(2, 1, 1, 1))
    world.decide(Deliver(2, 1, 1))
    assert world.member(1).raft.vote == 2


def test_random_drops_and_duplicates_are_recorded_as_decisions():
    world = World(Setup(seed=1, weather=(300, 300, 0)))
    kinds = set()
    for _ in range(300):
        decision = world.next_decision()
        kinds.add(type(decision))
        world.decide(decision)
    assert {Drop, Duplicate, Deliver} <= kinds


def test_link_slowdown_applies_to_later_messages():
    world = led_by(2)
    world.decide(Delay(2, 1, 500, 500))
    world.decide(FireTimer(2))
    arrivals = {packet.receiver: packet.arrives_at - world.now for packet in world.packets()}
    assert arrivals == {1: 500, 3: 10}


# --- snapshots ------------------------------------------------------------------------------------


def world_with_snapshot_in_flight():
    """S3 was away for so long that S1 sends it a snapshot."""
    world = led_by(1, knobs=(("snapshot_entries", 5), ("keep_entries", 0)))
    world.decide(Crash(3, 0))
    for number in range(20):
        put(world, 1, value=str(number))
        run_for(world, 100)
    world.decide(Restart(3))
    run(world, until=lambda world: "snapshot" in _kinds(world))
    return world


@pytest.mark.parametrize("lost", [True, False])
def test_a_leader_gets_a_delivery_report_for_its_snapshot(lost):
    """Design lesson N1: else it waits for ever when the snapshot is lost."""
    world = world_with_snapshot_in_flight()
    if lost:
        (packet,) = [p for p in world.packets() if type(p.message).__name__ == "InstallSnapshot"]
        world.decide(Drop(*packet.key))
    run_for(world, 3000)
    assert len(set(logs(world))) == 1
    assert world.member(3).raft.log.snapshot_index > 0
    assert not world.network.reports


def logs(world):
    return [world.member(m).raft.log.last_index for m in world.alive_ids]


def test_a_snapshot_from_a_crashed_sender_is_not_reported():
    world = world_with_snapshot_in_flight()
    world.decide(Crash(1, 0))
    run_for(world, 50)
    assert not world.network.reports


def _kinds(world):
    names = (type(packet.message).__name__ for packet in world.packets())
    return {"snapshot" for name in names if name == "InstallSnapshot"}
