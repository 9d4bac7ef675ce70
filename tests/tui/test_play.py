"""Play with animation on, on a clock that only the test advances."""

import pytest

from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.facts import race
from learnetcd.view_model.layout.idle_beats import IDLE_KINDS
from learnetcd.views.controller import idle_time
from learnetcd_tui.app.run_application import RunApplication
from tests.tui.screen_helpers import ELECTION, SMALL, new_app
from tests.tui.terminal_user import use


class Clock:
    def __init__(self, user):
        self.user = user
        self.tick = user.app.player.tick
        user.app.player.tick = lambda seconds: False

    async def run(self, seconds, until=lambda state: False):
        app = self.user.app
        app.redraw()
        for _ in range(round(seconds * 2)):
            if self.tick(0.5):
                app.state = app.screen_state()
            if until(app.state):
                break
        app.redraw()
        await self.user.wait()
        return self.user.screen

    async def run_into_race(self):
        await self.run(10, until=lambda state: state.is_racing)
        return await self.run(2)


def tiny_app():
    run = open_run()
    while run.next().beat.kind != "idle":
        pass
    return RunApplication(run)


def full_app():
    app = new_app(animates=True)
    for _ in ELECTION:
        app.player.next()
    return app


def roles(user):
    return sorted(member.status for member in user.app.state.frame.members)


def now_ms(user):
    return user.app.state.frame.now_ms


@pytest.mark.parametrize("make_app", [full_app, tiny_app])
def test_play_goes_on_through_a_crash_and_its_race_can_be_frozen(make_app):
    async def scenario(user):
        clock = Clock(user)
        await user.click("space play")
        await user.type("K")
        screen = await clock.run_into_race()
        assert "playing - 1x +" in screen
        assert race.CAPTION in screen
        assert "term 2" not in screen
        shown_ms = now_ms(user)
        for key in ("3", "/", "P"):
            await user.type(key)
            assert "vote request" not in await clock.run(5)
            assert now_ms(user) == shown_ms
            await user.type("escape")
        await user.type("?")
        assert "term 2" not in await clock.run(5)
        await user.type("space")
        await clock.run(1)
        assert user.app.state.is_racing
        assert now_ms(user) > shown_ms
        await clock.run(60, until=lambda state: state.view.beat.kind == "follow")
        assert roles(user) == ["crashed", "follower", "leader"]
        await user.type("z")
        assert roles(user) == ["follower", "follower", "leader"]
        assert not user.app.state.is_playing

    use(make_app(), scenario, SMALL)


def test_an_action_happens_at_the_time_shown_and_next_finishes_the_race():
    async def scenario(user):
        clock = Clock(user)
        await user.type("space", "C", "enter")
        await clock.run_into_race()
        await user.type("U")  # nobody is down
        await clock.run(0.5)
        assert user.app.state.is_racing
        assert user.app.state.notice
        shown_ms = now_ms(user)
        await user.type("H")
        assert now_ms(user) == shown_ms
        assert "term 2" not in await clock.run(6)
        await user.type("K")
        await clock.run_into_race()
        await user.type("right")
        assert roles(user) == ["candidate", "crashed", "follower"]
        assert not user.app.state.is_playing

    use(full_app(), scenario, SMALL)


@pytest.mark.parametrize("make_app", [full_app, tiny_app])
def test_idle_play_pauses_with_a_notice_and_back_skips_the_stretch(make_app, monkeypatch):
    monkeypatch.setattr(idle_time, "MAX_IDLE_S", 12)
    monkeypatch.setattr(idle_time, "MAX_TINY_IDLE_S", 12)
    player = make_app().player
    player.toggle_play()
    for _ in range(10):
        player.state()
        player.tick(5)
    assert (player.is_playing, player.notice) == (False, idle_time.IDLE_NOTICE)
    player.back()
    assert player.state().view.beat.kind not in IDLE_KINDS


def test_without_animation_an_idle_beat_keeps_its_pause():
    player = full_app().player
    player.animates = False
    player.toggle_play()
    player.state()
    assert not player.tick(1)
