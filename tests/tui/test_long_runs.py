"""Long work shows its progress and can be cancelled, and idle time folds."""

import pytest

from learnetcd_tui import long_work
from learnetcd_tui.painters.timeline import draw_timeline
from tests.tui.screen_helpers import ELECTION, SMALL, new_app
from tests.tui.terminal_user import screen_after, use


def app_that_cancels(monkeypatch, label, after):
    """An application whose user presses Esc after some reports with this label."""
    monkeypatch.setattr(long_work, "INTERVAL_S", 0)
    app = new_app()
    reports = []

    def show(text):
        if text.startswith(label):
            reports.append(text)
            if len(reports) == after:
                assert app.long_work.cancel()

    app.long_work = long_work.LongWork(show)
    return app


@pytest.mark.parametrize(
    ("keys", "label"),
    [("Zrun 5 s\r", "Looking ahead"), ("Zrun 5 s\r", "Running"), ("$sleep 5\r", "Running")],
)
def test_a_cancelled_command_leaves_the_run_where_it_was(keys, label, monkeypatch):
    app = app_that_cancels(monkeypatch, label, after=100)
    session = app.controller.session

    async def scenario(user):
        await user.type(*ELECTION)
        step = session.view().step
        await user.type(keys)
        assert "Cancelled." in user.screen
        assert session.view().step == step
        assert not app.long_work.cancel(), "Esc is a key again"
        await user.type("escape", "$put a 1\r")
        assert session.view().clients[-1].outcome == "done"

    use(app, scenario, SMALL)


@pytest.mark.parametrize("rewind", [(), ("left", "left")])
def test_a_cancelled_line_never_runs_later(rewind, monkeypatch):
    def run_after(app, line):
        screen_after(app, *ELECTION, "$put x 1\r", "escape", *["right"] * 3, *rewind, *line)
        controller = app.controller
        for action in ("next_beat", "last", "next_beat"):
            controller.do(action)
        controller.prompt.run("sleep 9; get x")
        controller.do("back")
        session = controller.session
        return session.share_code(), session.branches(), controller.prompt.lines()

    app = app_that_cancels(monkeypatch, "Running", after=400)
    assert run_after(app, ["$del x; sleep 60\r", "escape"]) == run_after(new_app(), [])


def test_a_cancelled_paste_keeps_the_lines_that_have_run(monkeypatch):
    app = app_that_cancels(monkeypatch, "Running the pasted", after=4)

    async def scenario(user):
        await user.type(*ELECTION, "$")
        await user.paste("put a 1\n" * 10)
        assert "remaining lines were not run" in user.screen

    use(app, scenario, SMALL)
    assert len(app.controller.session.view().clients) == 3


def test_a_paste_is_not_drawn_line_by_line(monkeypatch):
    app = new_app()
    steps = set()

    async def scenario(user):
        await user.type(*ELECTION, "$")
        monkeypatch.setattr(app, "redraw", lambda: steps.add(app.controller.session.view().step))
        await user.paste("put a 1\n" * 10)

    use(app, scenario, SMALL)
    assert steps == {app.controller.session.view().length}


def test_idle_time_takes_one_key_and_one_place_on_the_timeline():
    app = new_app()
    for _ in range(40):
        app.controller.do("next_beat")

    async def scenario(user):
        (labels,) = draw_timeline(app.state, 80, 1)
        assert "S2 leads" in labels.text
        assert labels.text.count("─") == len(ELECTION) + 2
        await user.type("left")
        assert app.state.view.number == len(ELECTION)
        await user.type("right")
        assert app.state.view.at_end
        await user.type("[[")
        assert app.state.view.beat.kind == "elected"

    use(app, scenario, SMALL)


def test_a_cancelled_jump_to_the_beginning_stays_where_it_was(monkeypatch):
    app = app_that_cancels(monkeypatch, "Building the timeline", after=1)
    app.controller.do("more", "run 40 s")
    view = app.controller.stage.view()

    async def scenario(user):
        await user.type("home")
        assert "Cancelled." in user.screen
        assert app.state.view.beat.last == view.beat.last

    use(app, scenario, SMALL)


def test_home_reaches_the_beginning_of_a_long_run():
    app = new_app()
    app.controller.do("more", "run 60 s")
    assert " 0.00 s " in screen_after(app, "home", size=SMALL)
