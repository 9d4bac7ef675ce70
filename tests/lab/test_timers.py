"""The player's rings show the members' real timers, in both editions."""

import pytest
from playwright.sync_api import expect

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.world import TICK_MS
from tests.lab.keyboard_users import TinyPage
from tests.lab.stage_page import StagePage

LONGEST_TIMEOUT_MS = 2000
"""In both editions, a timeout is at least half of this."""

READ_RINGS = """stage => Object.fromEntries([...stage.querySelectorAll(".member:has(.arc)")].map(
  (member) => [
    member.querySelector(".name").textContent,
    parseFloat(member.querySelector(".arc").getAttribute("stroke-dasharray")),
  ]))"""


def open_full(page):
    session = Session(new_cluster())

    def timers():
        waiting = (one for one in session.view().members if one.alive and one.role != "leader")
        return {member.name: member.timer.fires_in_ms for member in waiting}

    return StagePage(page, session), timers


def open_tiny(page):
    run = open_run()

    def timers():
        states = run.moment.states.values()
        return {state.name: state.timer[0] * TICK_MS for state in states if state.timer}

    return TinyPage(page, run), timers


@pytest.mark.parametrize("open_page", [open_full, open_tiny])
def test_each_ring_is_as_long_as_its_timer(page, open_page):
    page.emulate_media(reduced_motion="reduce")
    user, timers = open_page(page)
    user.stage.focus()
    for key in [*["ArrowRight"] * 7, "K", *["ArrowRight"] * 3, "ArrowLeft"]:
        user.type(key)
        rings = user.stage.evaluate(READ_RINGS)
        assert rings.keys() == timers().keys()
        scales = [left_ms / rings[name] for name, left_ms in timers().items()]
        assert max(scales) == pytest.approx(min(scales), rel=0.01)
        assert LONGEST_TIMEOUT_MS / 2 <= scales[0] <= LONGEST_TIMEOUT_MS * 1.01


@pytest.mark.parametrize("open_page", [open_full, open_tiny])
def test_a_race_hides_its_winner_and_can_be_frozen_resumed_and_finished(page, open_page):
    page.clock.install(time=0)
    user, _ = open_page(page)
    page.clock.pause_at(3600)
    bars = user.stage.locator(".timer-race .remaining")

    def timers_move() -> bool:
        before = bars.all_text_contents()
        page.clock.run_for(100)
        return bars.all_text_contents() != before

    page.clock.run_for(100)
    user.stage.focus()
    user.type(" ")
    expect(bars).to_have_count(3)
    assert timers_move()
    for freeze, resume in ((" ", " "), ("/", "Escape")):
        user.type(freeze)
        assert not timers_move()
        user.type(resume)
        assert timers_move()
    assert "candidate" not in user.stage.inner_text()
    assert "times out" not in user.stage.inner_text()
    user.type("ArrowRight")
    expect(user.caption).to_contain_text("times out")
