"""Scenes, chapters and lectures play to their ends in the terminal. `make long` plays them all."""

from pathlib import Path
from string import ascii_uppercase

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.terminal import pages
from learnetcd_tui.app.application import Application
from learnetcd_tui.painters.timing import duration_s
from tests.lectures.helpers import lecture_app, start_presentation
from tests.lessons.test_pages import lesson_app
from tests.samples.shipped import drawn_runs
from tests.suite.tiers import IS_LONG
from tests.tui.terminal_user import use

SMALL, LARGE = (80, 24), (120, 40)
CHAPTERS = [chapter.number for chapter in chapters()] if IS_LONG else [10]
LECTURES = lecture_names() if IS_LONG else ["election"]


def press(app: Application, key: str) -> None:
    """Press a key, and draw the start, the middle and the end of its animation."""
    app.action_press(key)
    assert not app.controller.was_rejected, app.controller.notice
    if app.state.elapsed_s is not None:
        for part in (0.5, 0.51):
            app.shown_player.tick(part * duration_s(app.state.view.beat))
            app.main_screen.show_picture(app.shown_player.animated_state(app.state))


def play_to_the_end(app: Application) -> None:
    """Step through the recorded beats, and look at the reason and the code of the last one."""
    if app.scene and app.guest is None:  # it is played once it is seen
        app.guide.shows_run = True
        app.redraw()
    view = app.shown_player.run.view() if app.guest else app.player.stage.view()
    while not view.at_end:
        press(app, "right")
        assert app.shown_player.notice == ""
        last, view = view.beat.last, app.shown_player.run.view()
        assert view.beat.last > last
    for _ in range(3):
        press(app, "question_mark")


def test_runs_with_every_picture_and_element_play_to_their_ends():
    app = Application(Controller(Session.open()))

    async def watch(_: object) -> None:
        for name, session in drawn_runs():
            print(name)
            app.controller.switch_run(session)
            app.redraw()
            play_to_the_end(app)

    use(app, watch, SMALL)


@pytest.mark.parametrize("number", CHAPTERS)
def test_every_page_of_a_chapter_and_every_answer_plays_to_its_end(number: int):
    chapter = chapter_by_number(number)
    guide = pages.guide(chapter, None)
    app = lesson_app(pages.WorkSaver(chapter, None).open_first_scene(), guide)

    async def answer(user) -> None:
        """Each option of a quiz may open a run. All options of a prediction open the same one."""
        is_prediction = guide.page.open_run is not None
        for letter in "A" if is_prediction else ascii_uppercase:
            if f"\n  {letter}  " in guide.page.text:
                await user.type("a", letter, "enter")
                assert guide.verdict
                play_to_the_end(app)

    async def read(user) -> None:
        play_to_the_end(app)
        for index, page in enumerate(guide.pages):
            print(page.title)
            for _ in range(len(page.text)):  # a long page scrolls before it turns
                if guide.position == index:
                    break
                await user.type("pagedown")
            assert guide.position == index
            if page.check_answer:
                await answer(user)
            elif page.open_run:
                play_to_the_end(app)

    use(app, read, LARGE)


@pytest.mark.parametrize("name", LECTURES)
def test_a_lecture_plays_to_its_end(name: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    monkeypatch.setattr("learnetcd_lectures.lecturer.presenter.MIN_VOTE_S", 0)  # no class votes
    presentation = start_presentation(name)
    app = lecture_app(presentation, animates=True)

    async def present(_: object) -> None:
        for index in range(1, len(presentation.parts)):
            press(app, "pagedown")
            assert (presentation.position, presentation.is_on_script) == (index, True)
        assert presentation.record.is_over

    use(app, present, LARGE)
