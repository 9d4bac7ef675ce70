"""What a user has just asked for is on the screen, also at 80 columns and 24 lines."""

from test_keys import new_app, press_keys

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application
from learnetcd_tui.guide import Guide, Page

LONG_TEXT = "\n\n".join(f"Paragraph {number}." for number in range(1, 30))


def app_with_long_page(verdict: str) -> Application:
    """A page that is longer than the screen, with a question."""
    page = Page("Who leads?", LONG_TEXT, check_answer=lambda answer: (verdict, None))
    return Application(Controller(Session.open()), guide=Guide([page]))


def test_the_verdict_on_an_answer_stays_visible_below_the_text():
    screen = press_keys(app_with_long_page("You said: S2. So it is."), 'a "B" enter')
    assert "You said: S2. So it is." in screen
    assert "Who leads?" in screen
    below = press_keys(app_with_long_page("You said: S2. So it is."), 'a "B" enter ' + "down " * 99)
    assert "Paragraph 29." in below
    assert "You said: S2. So it is." in below


def test_a_verdict_that_is_longer_than_the_pane_scrolls():
    verdict = "\n".join(f"Reason {number}." for number in range(1, 30))
    assert "Reason 1." in press_keys(app_with_long_page(verdict), 'a "B" enter')
    assert "Reason 29." in press_keys(app_with_long_page(verdict), 'a "B" enter ' + "down " * 99)


def test_two_branches_open_at_their_first_difference():
    app = Application(Controller(Session.open("first-leader", api="scene")))
    screen = press_keys(app, 'n n n n 3 K , 2 K B "m" enter')
    assert "≠" in screen


def test_the_extra_actions_menu_lists_and_runs_them():
    screen = press_keys(new_app(), "Z", size=(120, 40))
    for action in ("pause S1", "isolate S1", "disk S1 full", "skew S1 500"):
        assert f" {action} " in screen
    app = new_app()
    press_keys(app, '2 Z "pause" enter 3 Z down down enter')
    assert app.controller.session.view().members[1].paused
    app = new_app()
    press_keys(app, '2 Z "skew" space "900" enter')
    assert app.controller.session.view().members[1].clock_rate == 900


def test_a_notice_has_as_many_lines_as_it_needs():
    app = new_app()
    app.controller.notice = " ".join(f"word{number}" for number in range(60))
    screen = press_keys(app, "")
    assert all(f"word{number}" in screen for number in range(60))
    stepped = new_app()
    stepped.controller.notice = "word59"
    assert "word59" not in press_keys(stepped, "n")
