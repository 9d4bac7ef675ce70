"""Forks of a world are independent, and watching one changes nothing."""

from learnetcd.stepping.simulator.decisions import Campaign, Crash, FireTimer, Sync
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from tests.stepping.simulator.worlds import led_by, put, run_for


def test_a_fork_evolves_like_the_original_world():
    world = led_by(2)
    put(world, 1)
    fork = world.fork()
    assert fork.digest() == world.digest()
    run_for(world, 2000)
    run_for(fork, 2000)
    assert fork.digest() == world.digest()


def test_a_fork_and_its_world_are_independent():
    world = led_by(2)
    put(world, 1)
    fork, before = world.fork(), world.digest()
    second = fork.fork()
    run_for(fork, 1000)
    fork.decide(Crash(1, 0))
    assert world.digest() == before
    run_for(world, 500)
    assert second.digest() == before


def test_only_the_fork_with_a_tracer_emits_events():
    world, events = led_by(2), []
    fork = world.fork(tracer=lambda member, event: events.append((member, event)))
    world.decide(FireTimer(2))
    assert events == []
    before = world.fork()
    fork.decide(Campaign(1))
    assert events
    assert {member for member, _ in events} == {1}
    assert world.digest() == before.digest()


def test_an_observer_sees_every_input_with_its_effects():
    world, seen = World(Setup()), []
    world.observer = lambda world, member, input, effects: seen.append(
        (world.step, member, type(input).__name__, [type(effect).__name__ for effect in effects])
    )
    world.decide(Campaign(2))
    world.decide(Sync(2))
    assert [call[:3] for call in seen] == [(1, 2, "CampaignAsked"), (2, 2, "WalSynced")]
    assert "SyncWal" in seen[0][3]
