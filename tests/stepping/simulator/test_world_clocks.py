"""Time in a world: it passes, clocks run fast or slow, and timers go by them."""

from learnetcd.etcd.raft.roles import Candidate
from learnetcd.stepping.simulator.decisions import FireTimer, PassTime, SetTimer, Skew
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from tests.stepping.simulator.worlds import role


def test_passing_time_does_nothing_else():
    world = World(Setup())
    before = world.checkpoint_digest()
    world.decide(PassTime(500))
    assert world.now == 500
    assert world.checkpoint_digest() != before
    world.decide(PassTime(100))
    assert world.now == 500


def test_a_fast_clock_fires_early():
    world = World(Setup(first_timers=((1, 14), (2, 11), (3, 18))))
    world.decide(Skew(3, 2000))
    assert world.machine(3).timer.due == 900
    assert world.next_decision() == FireTimer(3)
    world.decide(FireTimer(3))
    assert (world.now, world.clock(3), world.clock(1)) == (900, 1800, 900)
    assert role(world, 3) is Candidate


def test_a_clock_never_jumps_when_its_rate_changes():
    world = World(Setup())
    for rate, ms in ((2000, 100), (500, 300), (1000, 350)):
        before = world.clock(1)
        world.decide(Skew(1, rate))
        assert world.clock(1) == before
        world.decide(PassTime(ms))
    assert world.clock(1) == 200 + 100 + 50


def test_a_timer_fires_as_soon_as_its_clock_reaches_the_deadline():
    for rate in (800, 999, 1001, 1237):
        world = World(Setup(first_timers=((1, 10), (2, 19), (3, 19))))
        world.decide(Skew(1, rate))
        due = world.machine(1).timer.due
        machine = world.machine(1)
        assert machine.clock(due) >= 1000 > machine.clock(due - 1)


def test_a_set_timer_fires_after_the_given_ticks():
    world = World(Setup())
    world.decide(PassTime(300))
    world.decide(SetTimer(1, 5))
    assert world.machine(1).timer.due == 800
