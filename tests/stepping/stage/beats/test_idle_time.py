"""Next goes to the next change, and says how much time passed."""

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage import Stage


def stage_after(picture, *commands):
    stage = Stage(Session(new_cluster(default_setup(3))))
    for _ in range(6):
        stage.next()
    prompt = Prompt(stage.session)
    for command in commands:
        prompt.enter(f"etcdctl {command}")
    stage.show(picture)
    return stage


def lease_count(stage):
    return len(stage.session.history.timeline.world.member(2).v3.store.leases.by_id)


def elapsed_s(beat):
    return (beat.after.now_ms - beat.before.now_ms) / 1000


@pytest.mark.parametrize("picture", ["raft", "store", "disk", "history", "member", "database"])
def test_one_press_skips_to_the_expiry_of_a_lease(picture):
    stage = stage_after(picture, "lease grant 10", "put x 1 --lease=1")
    beat = stage.next().beat
    assert 9 < elapsed_s(beat) < 11
    assert beat.caption.startswith(f"{elapsed_s(beat):.1f} s later: ")
    for _ in range(3):
        stage.next()
    assert lease_count(stage) == 0


def test_a_distant_expiry_takes_several_presses_that_can_each_be_undone():
    stage = stage_after("store", "lease grant 40")
    first = stage.next()
    assert lease_count(stage) == 1
    stage.next()
    assert lease_count(stage) == 0
    assert stage.back().beat.last == first.beat.last


def test_a_skip_that_ends_before_the_expiry_says_how_much_time_is_left():
    assert "lease 1 expires within" in stage_after("raft", "lease grant 40").next().beat.why


def test_next_stops_at_each_expiry():
    stage = stage_after("store", "lease grant 3", "lease grant 6")
    stage.next()
    assert lease_count(stage) == 1


def test_next_does_not_outrun_a_job_that_renews_a_lease():
    stage = stage_after("store", "lease grant 3", "lease keep-alive 1 &")
    beats = [stage.next().beat for _ in range(10)]
    assert beats[-1].after.now_ms - beats[0].before.now_ms > 3_000
    assert lease_count(stage) == 1


def test_a_key_of_the_v2_store_expires_in_one_press():
    stage = Stage(Session.open())
    for command in ("run until leader", "put S2 x=1 ttl:10", "settle"):
        stage.session.act(command)
    stage.show("store")
    assert 9 < elapsed_s(stage.next().beat) < 11


def test_next_does_not_wait_for_elections_that_cannot_be_won():
    stage = stage_after("store", "put x 1")
    stage.session.cut("1|23")
    number = stage.view().number
    for presses in range(1, 4):
        view = stage.next()
        assert view.number == number + presses
        assert elapsed_s(view.beat) < 2.5
