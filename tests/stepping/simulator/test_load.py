"""A steady load writes as time passes, and is part of the run."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import load, world_queries
from learnetcd.stepping.simulator.decisions import Crash, Pause, Resume, SetLoad, parse
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from tests.stepping.simulator.worlds import led_by, run_for


def loaded(key="counter"):
    world = led_by(2, profile="etcd-3.5", knobs=(("hold_proposals", True),))
    world.decide(SetLoad(4, key))
    return world


def test_clients_write_to_the_leader_at_the_given_rate():
    world = loaded()
    run_for(world, 999)
    writes = load.writes(world)
    assert [write.asked_at for write in writes] == [150, 400, 650, 900]
    assert {(write.member, write.outcome) for write in writes} == {(2, "done")}
    assert world_queries.v3_value_at(world, 1, b"counter") == b"4"


def test_a_key_that_ends_with_a_slash_gives_each_write_its_own_key():
    world = loaded("orders/")
    run_for(world, 499)
    values = [world_queries.v3_value_at(world, 2, b"orders/%d" % n) for n in (1, 2, 3)]
    assert values == [b"1", b"2", None]


def test_a_restarted_load_does_not_repeat_its_keys():
    world = loaded("orders/")
    run_for(world, 100)
    world.decide(SetLoad(0, "orders/"))
    run_for(world, 1000)
    world.decide(SetLoad(1, "orders/"))
    run_for(world, 100)
    keys = [write.request.message.key for write in load.writes(world)]
    assert keys == [b"orders/1", b"orders/2"]


def test_clients_follow_a_new_leader():
    world = loaded()
    world.decide(Crash(2))
    run_for(world, 5000)
    last = load.writes(world)[-2]
    assert (last.member, last.outcome) == (leader_of_latest_term(world), "done")


def test_connections_are_refused_while_every_member_is_down():
    world = loaded()
    for member in world.member_ids:
        world.decide(Crash(member))
    run_for(world, 300)
    assert [write.outcome for write in load.writes(world)] == ["refused", "refused"]


def test_writes_do_not_pile_up_while_every_member_is_paused():
    world = loaded()
    for member in world.member_ids:
        world.decide(Pause(member))
    run_for(world, 3000)
    world.decide(Resume(2))
    run_for(world, 100)
    assert len(load.writes(world)) == 1


def test_only_the_recent_writes_are_listed():
    world = loaded()
    run_for(world, 40_000)
    assert len(load.writes(world)) == 161
    assert len(load.writes(world, since_ms=world.now - 20_000)) == 81


def test_the_recorded_decisions_reproduce_the_run():
    session = Session.open(api="v3")
    for command in ("elect S1", "load 4 orders/", "run 2 s"):
        session.act(command)
    timeline = session.history.timeline
    replayed = World(timeline.world.setup)
    for decision in timeline.decisions():
        replayed.decide(parse(decision.text()))
    assert len(load.writes(replayed)) == 9
    assert replayed.digest() == timeline.world.digest()


def test_an_excessive_load_is_rejected():
    with pytest.raises(UserError, match="from 0 to 100 writes a second; found 5000"):
        Session.open(api="v3").act("load 5000")
