"""What a reader sees on a chapter's pages, and is asked on leaving."""

import re
from itertools import pairwise

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.fault_test.coverage import NO_LOSS
from learnetcd_lessons.fault_test.evidence import explain_failure
from learnetcd_lessons.fault_test.history import Change, History, Operation
from learnetcd_lessons.fault_test.report import Report
from learnetcd_lessons.jupyter.cell_output import CellOutput
from learnetcd_lessons.terminal.output import outputs
from learnetcd_lessons.terminal.page_text import part_markdown, prose_markdown
from learnetcd_lessons.terminal.pages import played
from learnetcd_lessons.terminal.sections import open_section
from learnetcd_tui.app.application import Application
from learnetcd_tui.guide import Guide, GuidePage
from tests.tui.terminal_user import screen_after, use


def app_with_pages():
    chapter = chapter_by_number(3)
    first, second = map(chapter.scene, ("yes-to-everybody", "first-leader"))
    pages = [
        GuidePage("One", "A scene.", open_run=lambda: played(first)),
        GuidePage("One", "More about it."),
        GuidePage("Two", "Another scene.", open_run=lambda: played(second)),
        GuidePage("Three", "Only text.", is_text_only=True),
    ]
    return Application(Controller(played(first)), guide=Guide(pages), animates=False)


def test_every_output_keeps_its_lines_and_no_text_points_to_hidden_code():
    for chapter in chapters():
        for before, part in pairwise(chapter.parts()):
            if not isinstance(part, lesson.Cell) or part.is_plot or part.is_interactive:
                continue
            if outputs(chapter)[part].text:
                assert "Output:\n\n```text\n" in part_markdown(chapter, part, None)
                assert "on the PATH" not in outputs(chapter)[part].text
            if part.is_collapsed and isinstance(before, lesson.Prose):
                assert "Here is" not in before.text.strip().rpartition("\n\n")[2]


@pytest.mark.parametrize("size", [(80, 24), (160, 45)])
def test_a_section_without_a_scene_gets_the_screen_until_a_key_needs_the_cluster(size):
    session, guide = open_section(chapter_by_number(20), "Controllers", None)

    async def scenario(user):
        assert "reconciliation" in user.screen
        assert "S1" not in user.screen
        assert "Who creates them?" not in user.screen
        await user.type("1")
        assert "S1" in user.screen

    use(Application(Controller(session), guide=guide, animates=False), scenario, size)


def test_turning_back_brings_back_the_scene_of_a_page():
    app = app_with_pages()
    first = app.controller.session.view().scene
    screen_after(app, "pagedown", "pagedown", "pageup")
    assert app.controller.session.view().scene == first


def test_a_table_has_columns():
    table = "| field | meaning |\n|---|---|\n| `version` | the **number** of writes |"
    guide = Guide([GuidePage("Fields", prose_markdown(table))])
    screen = screen_after(Application(Controller(Session.open()), guide=guide))
    assert re.search("field    meaning.*\n.*\n.*version  the number of writes", str(screen))


def test_reading_and_watching_leave_nothing_to_save():
    app = app_with_pages()
    screen_after(app, "end", "right", "right", "pagedown", "pagedown", "end", "n", "pagedown")
    assert not app.saver.is_worth_saving()


def test_quitting_offers_each_run_that_the_reader_changed_on_an_earlier_page(tmp_path):
    app = app_with_pages()
    paths = [tmp_path / "b.recording", tmp_path / "a.recording"]

    async def scenario(user):
        for member in ("S1", "S2"):
            app.controller.prompt.enter(f"crash {member}")
            await user.type("right", "pagedown", "pagedown")
        await user.type("q")
        for path in paths:
            assert "You have changed this run" in user.screen
            app.question.value = str(path)
            await user.type("enter")

    use(app, scenario, (160, 45))
    assert not app.saver.is_worth_saving()
    assert paths[0].read_text() != paths[1].read_text()


def test_a_signal_saves_each_run_that_the_reader_changed(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    app = app_with_pages()

    async def scenario(user):
        for member in ("S1", "S2"):
            app.controller.prompt.enter(f"crash {member}")
            await user.type("right", "pagedown", "pagedown")
        app.saver.save_recovery_file()

    use(app, scenario, (160, 45))
    first, second = (path.read_text() for path in app.saver.recovery_files)
    assert "crash S1" in first
    assert "crash S2" in second


def test_aligned_feedback_has_a_fixed_width_font_in_a_notebook():
    markup = CellOutput("It differs:\n\n    put c 1    revision 2")._repr_mimebundle_()["text/html"]
    assert 'differs:\n\n<span style="font-family: monospace">    put c 1' in markup


ANN = Operation("write", "m1", 1, 2, 200, ["m1.1"])
BOB = Operation("write", "m2", 1, 3, 200, ["m2.1"])
READ = Operation("read", "m1", 4, 5, 200, ["m2.1"])
REFUSED = Operation("write", "m3", 1, 2, 412, [], {"value": "m1.1 m3.1"})
WATCH = Operation("watch", "m3", 1, 2, 200, ["m1.1", "m2.1"], {"start_revision": 2})


@pytest.mark.parametrize(
    ("promise", "evidence", "words"),
    [
        (NO_LOSS, [ANN], '"m1.1", but it is lost: a read that began at 4.00 s'),
        ("reads", [READ], '"m1.1", but a read that began at 4.00 s got a list without it from m1'),
        ("swaps", [ANN, BOB], 'm2 acknowledged "m2.1". Both took position 1'),
        ("swaps", [REFUSED], 'm3 refused to append "m3.1"'),
        ("watch", [WATCH], "asked for revision 2, but it got revision 3"),
        ("WAL", [Change(1, "m2", "corrupted")], "corrupted m2's WAL"),
        ("crash", [Change(1, "m2", "crashed")], "m2 crashed"),
    ],
)
def test_a_failed_fault_test_says_what_went_wrong(promise, evidence, words):
    report = Report(History([ANN, BOB, READ]), {promise: evidence}, 5, is_complete=False)
    [example] = explain_failure(report)
    assert words in example
