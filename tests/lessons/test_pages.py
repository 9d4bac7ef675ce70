"""A chapter beside the stepper: what is read, answered and made to happen on the screen."""

import re
from pathlib import Path

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_lessons.checks.exercise import Wrong
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading.answer_sheet import shuffled_options
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.pictures import show_cluster
from learnetcd_lessons.terminal.pages import WorkSaver, guide, quiz_page
from learnetcd_lessons.terminal.sections import open_section
from learnetcd_tui.app.application import Application
from learnetcd_tui.canvas import code_lines
from learnetcd_tui.guide import Guide, GuidePage, PageRun
from learnetcd_tui.lesson_page import build_parser, to_markdown
from tests.tui.terminal_user import screen_after, use

VOTES = chapter_by_number(3)
SIZES = [(80, 24), (120, 40)]


def lesson_app(run: PageRun, guide: Guide) -> Application:
    session, scene = (run, None) if isinstance(run, Session) else (Session.open(), run)
    return Application(Controller(session), guide=guide, scene=scene, animates=False)


def app_at_page(title: str, here: Path | None = None, text: str = "") -> Application:
    """The TUI at the first page whose title matches this pattern, and that contains a text."""
    pages = guide(VOTES, here).pages
    index = next(
        index
        for index, page in enumerate(pages)
        if re.match(title, page.title) and text in page.text
    )
    opens = pages[index].open_run
    run = Session.open() if opens is None else opens()
    return lesson_app(run, Guide(pages, index))


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_every_page_of_every_chapter_opens(chapter):
    for page in guide(chapter, None).pages:
        assert page.text
        if page.open_run is not None:
            page.open_run()


def app_with(*pages: GuidePage) -> Application:
    return Application(Controller(Session.open()), guide=Guide(pages), animates=False)


def numbered(word: str, separator: str) -> str:
    return separator.join(f"{word} {number}." for number in range(30))


async def read_page(user) -> str:
    """Press PgDn until the page turns, and return everything that was on the screen before."""
    position = user.app.guide.position
    screens = []
    while user.app.guide.position == position:
        assert user.screen not in screens
        screens.append(user.screen)
        await user.type("pagedown")
    return "".join(screens)


@pytest.mark.parametrize("size", SIZES)
def test_pages_are_beside_the_cluster_and_scroll_through_every_line_before_they_turn(size):
    app = app_with(
        GuidePage("Long", numbered("Line", "\n\n")), GuidePage("Second [b]", "The **end**.")
    )

    async def scenario(user):
        assert "follower" in user.screen
        text = await read_page(user)
        assert all(f"Line {number}." in text for number in range(30))
        assert all(words in user.screen for words in ("Second [b]", "The end.", "2 of 2"))
        await user.type("(")
        assert "Line 0." in user.screen
        await user.type("pagedown", "pageup")
        assert "Line 0." in user.screen
        if size == (80, 24):  # the pane takes the page's place
            await user.type("k")
            assert "Line 0." not in user.screen
            await user.type(")")
            assert "Line 0." in user.screen

    use(app, scenario, size)


def test_keys_that_are_typed_ahead_skip_no_text():
    app = app_with(
        GuidePage("Short", "Before."),
        GuidePage("Long", numbered("Line", "\n\n")),
        GuidePage("", "."),
    )
    text = screen_after(app, "pagedown", "pagedown", size=(80, 24))
    assert "2 of 3" in text
    assert "Line 0." not in text


@pytest.mark.parametrize("verdict", ["You said: [S2].", numbered("Reason", "\n")], ids=len)
def test_a_verdict_stays_in_sight_and_scrolls_if_it_is_long(verdict: str):
    question = GuidePage(
        "Who leads?", numbered("Line", "\n\n"), check_answer=lambda _: (verdict, None)
    )
    lines = verdict.split("\n")

    async def scenario(user):
        await user.type("aB", "enter")
        assert lines[0] in user.screen
        assert "Who leads?" in user.screen
        text = await read_page(user)
        assert all(line in text for line in lines)
        assert lines[-1] in text[text.rindex("Who leads?") :]

    use(app_with(question, GuidePage("After", "The end.")), scenario, (80, 24))


def test_a_scene_page_opens_at_the_start_of_its_run():
    scene = VOTES.tiny_scene("first-leader")
    app = app_at_page("", text=scene.summary)

    async def scenario(user):
        captions = [one.written.caption for one in app.guest.player.run.moments if one.written]
        assert f"{scene.title} (on our etcd)" in user.screen
        for caption in captions[:4]:
            assert app.state.view.beat.caption == caption
            assert app.is_page_visible
            await user.type("right")
        await user.type("K")
        assert app.state.view.beat.kind == "crash"
        await user.type("z", "/", "escape", "P", "enter")
        assert app.guest.player.run.moment.requests

    use(app, scenario, (140, 45))


def test_a_scene_folds_an_unwritten_method_and_an_exercise_has_the_full_edition():
    _, opened = open_section(VOTES, "", None)
    scene = VOTES.tiny_scene("first-leader")
    pages = [page for page in opened.pages if scene.summary in page.text]
    pages += [page for page in opened.pages if page.title.startswith("Cause a split vote")]
    app = lesson_app(pages[0].open_run(), Guide(pages, folds=opened.folds))

    async def scenario(user):
        await user.type("right", "right", "??")
        assert "This method is folded" in user.screen
        assert "up_to_date" not in user.screen
        await user.type("enter")
        assert "up_to_date" in user.screen
        await user.type("escape")
        await read_page(user)
        assert app.guest is None
        await user.type("1", "T", "2", "T", "3", "T")
        assert "with 3 commands." in user.screen
        await user.type("pageup")
        assert scene.title in user.screen

    use(app, scenario, (140, 45))


def test_a_prediction_is_asked_before_the_run_and_written_to_the_sheet(lesson_folder: Path):
    app = app_at_page(r"Predict the leader · next_leader \(1 of", lesson_folder)

    async def scenario(user):
        assert "S2 leads" not in user.screen
        assert "• B " in user.screen
        assert app.controller.session.view().length == app.controller.session.view().step
        await user.type("a", "a", "enter", "end")
        assert "The answer is B" in user.screen

    use(app, scenario)
    assert grade(lesson_folder, "3.1").sentence.startswith("Question 1: incorrect.")


def test_a_wrong_answer_of_a_quiz_opens_the_run_that_refutes_it():
    quiz = VOTES.quiz("split")
    app = app_at_page(quiz.heading, text=quiz.question)
    options = enumerate(shuffled_options(quiz))
    index, wrong = next((index, option) for index, option in options if isinstance(option, Wrong))
    assert "Incorrect." in screen_after(app, "a", "abcde"[index], "enter")
    assert app.scene.name == wrong.refuted_by
    assert "Answer again" in app.guide.verdict


def test_a_goal_reached_in_the_tui_is_saved_and_passes(lesson_folder: Path):
    app = app_at_page("Cause a split vote", lesson_folder)
    assert "with 3 commands." in screen_after(app, "1", "T", "2", "T", "3", "T")
    assert Progress.read(lesson_folder).for_exercise("3.2").acts == 3
    assert grade(lesson_folder, "3.2").passed


def test_an_exercise_is_solved_at_the_prompt_with_its_feedback_in_sight():
    app = app_at_page("Cause a split vote")
    position = app.guide.position

    async def scenario(user):
        assert "Press $ before you type" in user.screen
        assert "$ type commands" in user.screen
        await user.type("$")
        assert "Use commands like: time out S1" in user.screen
        await user.paste("crash S1\n")
        assert "All three members must keep running" in user.screen
        await user.paste("undo\ntime out S1\ntime out S2\ntime out S3\n")
        assert "You reached the goal with 3 commands" in user.screen
        await user.type("pagedown")

    use(app, scenario, (80, 24))
    assert app.guide.position == position + 1


def test_a_run_is_saved_in_a_folder_that_is_older_than_its_chapter(tmp_path: Path):
    (tmp_path / "learnetcd-lessons.json").write_text("{}")
    screen_after(app_at_page("Cause a split vote", tmp_path), "1", "T", "2", "T", "3", "T")
    assert (tmp_path / VOTES.old_slug / "2_split_vote.recording").is_file()


def test_markdown_hides_no_word_of_a_page_and_leaves_no_markup():
    parser = build_parser()
    for chapter in chapters():
        for page in guide(chapter, None).pages:
            shown = []
            for token in parser.parse(to_markdown(page)):
                shown += [token.info, token.content if token.children is None else ""]
                for child in token.children or ():
                    assert child.type != "text" or not re.search(r"\*\*|`", child.content)
                    shown.append(child.content)
            assert letters("".join(shown)) == letters(page.text), page.title


def letters(text: str) -> str:
    return "".join(filter(str.isalpha, text))


def test_a_command_is_whole_on_a_narrow_page():
    path = "/v3" + "/maintenance" * 6
    command = f"$ curl -s http://127.0.0.1:2379{path} -d '{{}}' | grep -o 'one and two'"
    app = app_with(GuidePage("Try it", f"```\n{command}\n```"))
    page = "".join(row.partition("│")[0] for row in screen_after(app).splitlines())
    assert "".join(command.split()) in "".join(page.replace("\\", "").split())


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
    app = app_at_page("Cause a split vote")
    app.controller.set_session(Session.open("split"))
    assert "reached the goal" not in screen_after(app, "n", "n", "n")


def test_a_notebooks_quiz_shows_its_refutation_on_the_tiny_edition():
    quiz = VOTES.quiz("split")
    options = enumerate(shuffled_options(quiz))
    index, wrong = next((index, option) for index, option in options if isinstance(option, Wrong))
    _, run = quiz_page(VOTES, quiz, WorkSaver(VOTES, None)).check_answer("abcde"[index])
    title = VOTES.tiny_scene(wrong.refuted_by).title
    assert show_cluster(run).shown["stage"]["title"] == f"{title} (on our etcd)"
