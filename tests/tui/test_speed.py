"""The work that the screen does, counted. `learnetcd bench` says how long it takes."""

import gc
import math
from unittest.mock import Mock

from learnetcd.stepping.stage.captions import endings
from learnetcd.util.garbage_collection import TUI_THRESHOLD
from learnetcd.views.controller.keys import KEYS
from learnetcd_tui import measure_steps
from learnetcd_tui.app import stage_app
from learnetcd_tui.measure import SCRIPT, key_event
from learnetcd_tui.painters.diagram.row import draw_row
from tests.support.waiting import eventually
from tests.tui.screen_helpers import ELECTION, new_app
from tests.tui.terminal_user import use


def test_finished_rows_are_not_drawn_again():
    async def scenario(user):
        await user.type(*ELECTION, "P", "enter", "up")
        before = list(user.app.main_screen.picture.lines)
        misses = draw_row.cache_info().misses
        await user.type("up")
        after = user.app.main_screen.picture.lines
        assert sum(old != new for old, new in zip(before, after, strict=True)) == 1
        assert draw_row.cache_info().misses <= misses + 1

    use(new_app(), scenario)


def test_a_held_key_draws_only_its_last_step_and_gives_the_same_run(monkeypatch):
    presses = ["right"] * 16

    async def press_slowly(user):
        for key in presses:
            await user.type(key)
        return user.screen, user.app.controller.session.share_code()

    async def hold(user):
        show = Mock(wraps=user.app.main_screen.show)
        look_ahead = Mock(wraps=endings._is_at_rest)
        monkeypatch.setattr(user.app.main_screen, "show", show)
        monkeypatch.setattr(endings, "_is_at_rest", look_ahead)
        monkeypatch.setattr(stage_app, "MAX_FRAME_S", math.inf)
        await user.type(*presses)
        drawn = {call.args[0].view.number for call in show.call_args_list}
        assert drawn <= {0, len(presses) - 1, len(presses)}
        assert look_ahead.call_count <= 2
        return user.screen, user.app.controller.session.share_code()

    assert use(new_app(), press_slowly) == use(new_app(), hold)


def test_no_timer_runs_on_an_idle_screen():
    def running_timers(app):
        nodes = [app, *app.screen.walk_children(with_self=True)]
        timers = [timer for node in nodes for timer in node._timers]
        return [timer for timer in timers if timer._active.is_set() and not timer._task.done()]

    async def scenario(user):
        user.app.action_press("right")
        assert running_timers(user.app)
        await user.type("?", "$")
        await eventually(lambda: not running_timers(user.app))

    use(new_app(animates=True), scenario)


def test_the_garbage_collector_is_tuned_only_while_the_tui_runs(monkeypatch):
    freeze = Mock(wraps=gc.freeze)
    monkeypatch.setattr(gc, "freeze", freeze)

    async def scenario(user):
        assert gc.get_threshold()[0] == TUI_THRESHOLD
        await eventually(lambda: freeze.called)

    before = gc.get_threshold()
    use(new_app(), scenario)
    assert gc.get_threshold() == before


def test_every_key_but_quit_is_measured():
    measured = {key_event(label).key for label in SCRIPT.split()}
    missed = {key.action for key in KEYS if not measured & set(key.keys.split(","))}
    assert missed == {"quit", "choose_member"}  # members 3 to 7


def test_the_steps_and_the_first_frame_of_both_editions_are_measured(monkeypatch):
    monkeypatch.setattr(measure_steps, "EARLY", 1)
    monkeypatch.setattr(measure_steps, "PRESSES", 1)
    monkeypatch.setattr(measure_steps, "FIRST_PRESSES", 1)
    monkeypatch.setattr(measure_steps, "ROUNDS", 1)
    monkeypatch.setattr(measure_steps, "WRITES", 1)
    figures = list(measure_steps.figures(late=2, revisions=2))
    assert len(figures) == 9
    assert all(float(figure.value.removesuffix(" x")) > 0 for figure in figures)
