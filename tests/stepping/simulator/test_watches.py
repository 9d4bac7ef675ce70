"""Clients of a simulated cluster who watch, give keys a time to live, and go away."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, WatchRequest
from learnetcd.stepping.simulator import schedule
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Cancel,
    Crash,
    PassTime,
    Restart,
    Skew,
    Submit,
)
from learnetcd.stepping.simulator.formatting import notifications_text
from learnetcd.stepping.simulator.language import conditions, scene_commands
from learnetcd.stepping.simulator.setup import WALL_MS, Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term


def world_with_leader(**setup):
    world = World(Setup(profile="etcd-3.3", **setup))
    world.decide(Campaign(1))
    assert schedule.run(world, until=lambda now: leader_of_latest_term(now) == 1)
    return world


def submit(world, member, request):
    request_id = world.clients.last_id + 1
    world.decide(Submit(member, request_id, request))
    return request_id


def run_ms(world, ms):
    until = world.now + ms
    schedule.run(world, until=lambda now: now.next_at() is None or now.next_at() > until)


def test_a_watchers_events_are_in_its_client_record():
    world = world_with_leader()
    once = submit(world, 2, WatchRequest("/x"))
    stream = submit(world, 3, WatchRequest("/x", stream=True))
    assert [world.clients[id].outcome for id in (once, stream)] == ["watching", "watching"]
    for value in "12":
        submit(world, 1, KeyRequest(Method.PUT, "/x", value))
        run_ms(world, 300)
    assert notifications_text(world.clients[once].notices) == "set x=1"
    assert notifications_text(world.clients[stream].notices) == "set x=1, set x=2"
    assert [world.clients[id].outcome for id in (once, stream)] == ["told", "watching"]
    assert world.clients.watching == (stream,)


def test_a_watch_dies_with_its_member():
    world = world_with_leader()
    watcher = submit(world, 2, WatchRequest("/x"))
    world.decide(Crash(2))
    assert world.clients[watcher].outcome == "ended"
    assert world.clients[watcher].answer.outcome is Outcome.WAITING


def test_a_cancelled_client_gets_no_more_events():
    world = world_with_leader(knobs=(("hold_proposals", False),))  # a held write would be dropped
    watcher = submit(world, 2, WatchRequest("/x"))
    writer = submit(world, 1, KeyRequest(Method.PUT, "/x", "1"))
    world.decide(Cancel(2, watcher))
    world.decide(Cancel(1, writer))
    run_ms(world, 300)
    assert world.clients[watcher].outcome == "ended"
    assert world.clients[writer].answer.outcome is Outcome.UNKNOWN
    assert world.member(2).node_at("/x").value == "1", "the write is carried out all the same"
    assert len(world.member(2).watchers) == 0
    for member, client in ((2, watcher), (1, writer), (1, 99)):
        with pytest.raises(ImpossibleDecisionError, match="is not pending"):
            world.decide(Cancel(member, client))


def test_each_member_reads_the_wall_clock_at_startup():
    world = world_with_leader()
    for member in world.member_ids:
        assert world.member(member).wall_minus_now_ms == WALL_MS


def test_clock_skew_affects_the_wall_clock_and_survives_a_crash():
    world = world_with_leader()
    world.decide(Skew(2, 2000))
    began = world.now
    world.decide(PassTime(began + 1000))
    run_ms(world, 100)
    ahead = world.member(2).wall_ns - world.member(1).wall_ns
    assert ahead > 900_000_000
    world.decide(Crash(2))
    world.decide(Restart(2))
    assert world.member(2).wall_ns // 1_000_000 == WALL_MS + world.clock(2)


def test_a_forked_world_has_independent_watchers():
    world = world_with_leader()
    watcher = submit(world, 1, WatchRequest("/x", stream=True))
    fork = world.fork()
    submit(fork, 1, KeyRequest(Method.PUT, "/x", "1", ttl=1))
    run_ms(fork, 2000)
    events = notifications_text(fork.clients[watcher].notices)
    assert events == "set x=1 ttl 1, expire x, expire x"
    assert not world.clients[watcher].notices
    assert world.digest() != fork.digest()


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("put S1 x=1 ttl:5", "put S1 c1 /x 1 ttl:5"),
        ("put S1 x=a b ttl:5 prev_value:z", 'put S1 c1 /x "a b" prev_value:z ttl:5'),
        ("put S1 x ttl:5 refresh:on", 'put S1 c1 /x "" ttl:5 refresh:on'),
        ("post S1 jobs=mow", "post S1 c1 /jobs mow"),
        ("delete S2 d recursive:on", "delete S2 c1 /d recursive:on"),
        ("get S2 d index recursive:on", "get S2 c1 /d index recursive:on"),
        ("watch S2 d recursive stream since:7", "watch S2 c1 /d recursive stream since:7"),
    ],
)
def test_a_typed_command_becomes_the_matching_request(typed, meant):
    (decision, *_) = scene_commands.parse(typed).plan(world_with_leader())
    assert decision.text() == meant


def test_cancel_finds_the_member_that_received_the_request():
    world = world_with_leader()
    watcher = submit(world, 3, WatchRequest("/x"))
    (decision, *_) = scene_commands.parse(f"cancel c{watcher}").plan(world)
    assert decision == Cancel(3, watcher)
    with pytest.raises(UserError, match="There is no request c9"):
        scene_commands.parse("cancel c9").plan(world)


def test_a_condition_can_count_a_watchers_events():
    world = world_with_leader()
    watcher = submit(world, 1, WatchRequest("/x", stream=True))
    once, twice = (conditions.parse(f"told c{watcher}{times}") for times in ("", " 2"))
    assert not once.holds(world)
    submit(world, 1, KeyRequest(Method.PUT, "/x", "1"))
    run_ms(world, 300)
    assert (once.holds(world), twice.holds(world)) == (True, False)
