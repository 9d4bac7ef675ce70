"""A chapter beside the stepper: what is read, answered and made to happen on the screen."""

import re
import sys
from pathlib import Path

import pytest

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_lessons.checks.exercise import Wrong
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading.answer_sheet import shuffled_options
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.pages import guide
from learnetcd_tui.app import Application
from learnetcd_tui.guide import Guide, Page
from learnetcd_tui.panes.guide import code_lines, text_lines

sys.path.append(str(Path(__file__).parent.parent / "tui"))
from screen_helpers import play

VOTES = chapter_by_number(3)
NEXT = "right_parenthesis"


def app_at_page(title: str, here: Path | None = None, text: str = "") -> Application:
    """The TUI at the first page whose title matches this pattern, and that contains a text."""
    pages = guide(VOTES, here).pages
    index = next(
        index
        for index, page in enumerate(pages)
        if re.match(title, page.title) and text in page.text
    )
    opens = pages[index].open_session
    session = Session.open() if opens is None else opens()
    return Application(Controller(session), guide=Guide(pages, index))


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_every_page_of_every_chapter_opens(chapter):
    for page in guide(chapter, None).pages:
        assert page.text
        if page.open_session is not None:
            page.open_session()


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
def test_the_guide_is_shown_beside_the_cluster_and_pages_turn(size: tuple[int, int]):
    pages = [Page("First", "Before."), Page("Second", "After.")]
    app = Application(Controller(Session.open()), guide=Guide(pages))
    text = play(app, NEXT, size=size)
    assert "After." in text
    assert "voted for" in text
    assert "2 of" in text
    app = Application(Controller(Session.open()), guide=Guide(pages, 1))
    assert "Before." in play(app, "left_parenthesis", size=size)


def test_the_next_key_scrolls_through_every_line_and_returns_to_the_guide():
    page = Page("Long", "\n\n".join(f"line {number}." for number in range(20)))
    pages = [page, Page("After", "The end.")]
    screens = [
        play(
            Application(Controller(Session.open()), guide=Guide(pages)),
            *[NEXT] * presses,
            size=(80, 24),
        )
        for presses in range(7)
    ]
    last = next(index for index, text in enumerate(screens) if "The end." in text)
    assert all(f"line {number}." in "".join(screens[:last]) for number in range(20))
    app = Application(Controller(Session.open()), guide=Guide(pages))
    assert "line 0." not in play(app, "k", size=(80, 24))
    app = Application(Controller(Session.open()), guide=Guide(pages))
    assert "line 0." in play(app, "k", NEXT, size=(80, 24))


def test_a_scene_page_opens_at_the_start_of_its_run():
    app = app_at_page("", text=VOTES.scene("yes-to-everybody").claim)
    session = app.ui.guide.page.open_session()
    app.controller.set_session(session)
    play(app, "end")
    assert app.controller.session.view().violated == (
        "steady vote",
        "one vote a term",
        "election safety",
    )


def test_a_prediction_is_asked_before_the_run_and_written_to_the_sheet(lesson_folder: Path):
    app = app_at_page(r"3\.1 .*\(1 of", lesson_folder)
    before = play(app)
    assert "S2 leads" not in before
    assert app.controller.session.view().length == app.controller.session.view().step
    app = app_at_page(r"3\.1 .*\(1 of", lesson_folder)
    assert "The answer is B" in play(app, "a", "a", "enter", "end")
    assert grade(lesson_folder, "3.1").sentence.startswith("Question 1: incorrect.")


def test_a_wrong_answer_of_a_quiz_opens_the_run_that_refutes_it():
    quiz = VOTES.quiz("split")
    app = app_at_page("Quiz", text=quiz.question)
    options = enumerate(shuffled_options(quiz))
    index, wrong = next((index, option) for index, option in options if isinstance(option, Wrong))
    assert "Incorrect." in play(app, "a", "abcde"[index], "enter")
    assert app.controller.session.view().scene == wrong.refuted_by


def test_a_goal_reached_in_the_tui_is_saved_and_passes(lesson_folder: Path):
    app = app_at_page(r"3\.2 ", lesson_folder)
    assert "with 3 commands." in play(app, "1", "T", "2", "T", "3", "T")
    assert Progress.read(lesson_folder).for_exercise("3.2").acts == 3
    assert grade(lesson_folder, "3.2").passed


def test_a_run_is_saved_in_a_folder_that_is_older_than_its_chapter(tmp_path: Path):
    (tmp_path / "learnetcd-lessons.json").write_text("{}")
    play(app_at_page(r"3\.2 ", tmp_path), "1", "T", "2", "T", "3", "T")
    assert (tmp_path / VOTES.old_slug / "2_split_vote.recording").is_file()


def test_no_page_is_truncated_at_either_pane_width():
    """A terminal of 120 columns has 48 for the page, one of 80 has all."""
    for chapter in chapters():
        for page in guide(chapter, None).pages:
            for width in (48, 80):
                lines = text_lines(page, width)
                assert max(line.width for line in lines) <= width
                assert without_whitespace(
                    "".join(line.text for line in lines)
                ) == without_whitespace(page.title + page.text)


def without_whitespace(text: str) -> str:
    """All but blanks, and the backslashes of commands that go on."""
    return "".join(text.replace("\\", "").split())


def test_a_long_command_wraps_with_backslashes_outside_quotes():
    url = "http://127.0.0.1:2379/v3/maintenance/status"
    assert code_lines(f"$ curl -s {url} -d '{{}}' | grep -o 'one and two'", 47) == [
        "$ curl -s \\",
        f"  {url} \\",
        "  -d '{}' | grep -o 'one and two'",
    ]


def test_json_wraps_after_a_comma_and_code_keeps_its_indentation():
    assert code_lines('{"action":"get","node":{"key":"/msg"}}', 30) == [
        '{"action":"get",',
        '  "node":{"key":"/msg"}}',
    ]
    assert code_lines("    for one in range(10):", 20) == ["    for one in", "      range(10):"]


def test_a_cell_is_followed_by_its_output():
    text = "\n".join(page.text for page in guide(chapter_by_number(4), None).pages)
    assert "Output:\n\n```text\n" in text


def test_an_unrelated_run_is_not_graded():
    app = app_at_page(r"3\.2 ")
    app.controller.set_session(Session.open("split"))
    assert "reached the goal" not in play(app, "n", "n", "n")
