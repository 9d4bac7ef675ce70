"""A chapter beside the stepper: what is read, answered and made to happen on the screen."""

import sys
from pathlib import Path

import pytest

from learnetcd.session.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading.judging import judge
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.pages import guide
from learnetcd_tui.app import Application
from learnetcd_tui.guide import Guide, Page
from learnetcd_tui.panes.guide import code_lines, text_lines

sys.path.append(str(Path(__file__).parent.parent / "tui"))
from looks import play

VOTES = chapter_by_number(3)
NEXT = "right_parenthesis"


def at(title: str, here: Path | None = None) -> Application:
    """The screen at the first page of this title."""
    pages = guide(VOTES, here).pages
    place = next(place for place, page in enumerate(pages) if page.title == title)
    opens = pages[place].opens
    session = Session.open() if opens is None else opens()
    return Application(Controller(session), guide=Guide(pages, place))


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_every_page_of_every_chapter_opens(chapter):
    for page in guide(chapter, None).pages:
        assert page.text
        if page.opens is not None:
            page.opens()


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
def test_the_text_stands_beside_the_cluster_and_pages_turn(size: tuple[int, int]):
    app = Application(Controller(Session.open()), guide=guide(VOTES, None))
    text = play(app, NEXT, size=size)
    assert "A cluster needs one member that decides" in text
    assert "voted for" in text
    assert "2 of" in text
    assert "Three machines start." in play(at("The problem"), "left_parenthesis", size=size)


def test_the_key_that_goes_on_leaves_out_no_line_and_leads_back_from_another_pane():
    page = Page("Long", "\n\n".join(f"line {number}." for number in range(20)))
    pages = [page, Page("After", "The end.")]
    seen = [
        play(
            Application(Controller(Session.open()), guide=Guide(pages)),
            *[NEXT] * presses,
            size=(80, 24),
        )
        for presses in range(7)
    ]
    last = next(place for place, text in enumerate(seen) if "The end." in text)
    assert all(f"line {number}." in "".join(seen[:last]) for number in range(20))
    app = Application(Controller(Session.open()), guide=Guide(pages))
    assert "line 0." not in play(app, "k", size=(80, 24))
    app = Application(Controller(Session.open()), guide=Guide(pages))
    assert "line 0." in play(app, "k", NEXT, size=(80, 24))


def test_a_scene_page_has_its_run_ahead():
    app = at("A first try: the first timer wins")
    session = app.guide.page.opens()
    app.controller.begin(session)
    play(app, "end")
    assert app.controller.session.view().violated == (
        "steady vote",
        "one vote a term",
        "election safety",
    )


def test_a_prediction_is_asked_before_the_run_and_written_to_the_sheet(begun: Path):
    app = at("3.1 Who leads? (1 of 5)", begun)
    before = play(app)
    assert "S2 leads" not in before
    assert app.controller.session.view().length == app.controller.session.view().step
    app = at("3.1 Who leads? (1 of 5)", begun)
    assert "It is: S2." in play(app, "a", "a", "enter", "end")
    assert judge(begun, "3.1").sentence.startswith("Question 1: not so.")


def test_a_wrong_answer_of_a_quiz_opens_the_run_that_refutes_it():
    app = at("A question")
    texts = [option for option in app.guide.page.text.split("\n") if "S1 and S3" in option]
    text = play(app, "a", texts[0].strip()[0].lower(), "enter")
    assert "Many believe this" in text
    assert app.controller.session.view().scene == "first-leader"


def test_what_is_made_to_happen_on_the_screen_is_kept_and_counts(begun: Path):
    app = at("3.2 A vote without a winner", begun)
    assert "Done in 3 acts." in play(app, "1", "T", "2", "T", "3", "T")
    assert Progress.read(begun).of("3.2").acts == 3
    assert judge(begun, "3.2").passed


def test_no_page_of_any_chapter_is_cut_beside_the_cluster_or_below_it():
    """A terminal of 120 columns has 48 for the page, one of 80 has all."""
    for chapter in chapters():
        for page in guide(chapter, None).pages:
            for width in (48, 80):
                lines = text_lines(page, width)
                assert max(line.width for line in lines) <= width
                assert letters("".join(line.text for line in lines)) == letters(
                    page.title + page.text
                )


def letters(text: str) -> str:
    """All but blanks, and the backslashes of commands that go on."""
    return "".join(text.replace("\\", "").split())


def test_a_command_that_is_too_long_can_be_copied_and_is_not_broken_between_quotes():
    url = "http://127.0.0.1:2379/v3/maintenance/status"
    assert code_lines(f"$ curl -s {url} -d '{{}}' | grep -o 'one and two'", 47) == [
        "$ curl -s \\",
        f"  {url} \\",
        "  -d '{}' | grep -o 'one and two'",
    ]


def test_json_is_cut_after_a_comma_and_code_keeps_its_indentation():
    assert code_lines('{"action":"get","node":{"key":"/msg"}}', 30) == [
        '{"action":"get",',
        '  "node":{"key":"/msg"}}',
    ]
    assert code_lines("    for one in range(10):", 20) == ["    for one in", "      range(10):"]


def test_the_output_of_a_cell_stands_below_it():
    text = "\n".join(page.text for page in guide(chapter_by_number(4), None).pages)
    assert "It shows:\n\n    1 members stop at death number 1\n" in text


def test_a_run_of_something_else_is_not_judged():
    app = at("3.2 A vote without a winner")
    app.controller.begin(Session.open("split"))
    assert "Done" not in play(app, "n", "n", "n")
