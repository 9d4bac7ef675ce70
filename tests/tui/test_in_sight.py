"""What a user has just asked for is on the screen, also at 80 columns and 24 lines."""

from terminal_user import screen_after, use

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from learnetcd_tui.guide import Guide, GuidePage

SMALL = (80, 24)
LONG_TEXT = "\n\n".join(f"Paragraph {number}." for number in range(1, 30))


def app_with_long_page(verdict: str) -> Application:
    """A page that is longer than the screen, with a question."""
    page = GuidePage("Who leads?", LONG_TEXT, check_answer=lambda answer: (verdict, None))
    return Application(Controller(Session.open()), guide=Guide([page]), animates=False)


def test_a_page_without_a_question_asks_for_no_answer():
    async def scenario(user):
        await user.type("a")
        assert "This page has no question." in user.screen
        assert "your answer" not in user.screen

    guide = Guide([GuidePage("Elections", LONG_TEXT)])
    use(Application(Controller(Session.open()), guide=guide, animates=False), scenario, SMALL)


def test_quitting_a_lesson_says_where_progress_is_kept():
    async def scenario(user):
        user.app.controller.prompt.enter("crash S1")
        await user.type("q")
        assert "progress is kept." in user.screen

    use(app_with_long_page(""), scenario, SMALL)


def test_the_verdict_on_an_answer_is_shown_and_scrolls_if_it_is_long():
    verdict = "\n".join(f"Reason {number}." for number in range(1, 30))

    async def scenario(user):
        await user.type("aB", "enter")
        assert "Who leads?" in user.screen
        assert "Reason 1." in user.screen
        await user.type(")" * 12)
        assert "Reason 29." in user.screen

    use(app_with_long_page(verdict), scenario, SMALL)


def test_a_notice_has_as_many_lines_as_it_needs():
    app = Application(Controller(Session.open()), animates=False)
    app.controller.notice = " ".join(f"word{number}" for number in range(60))

    async def scenario(user):
        assert all(f"word{number}" in user.screen for number in range(60))
        await user.type("n")
        assert "word59" not in user.screen

    use(app, scenario, SMALL)


def test_the_menu_of_faults_lists_and_runs_them():
    app = Application(Controller(Session.open()), animates=False)
    screen = screen_after(app, "2Zpause", "enter", "3Zskew 900", "enter", "1Z")
    for command in ("pause S1", "isolate S1", "disk S1 full"):
        assert f" {command} " in screen
    _, second, third = app.controller.session.view().members
    assert second.paused
    assert third.clock_rate == 900
