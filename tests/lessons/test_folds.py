"""In a chapter, Code folds the methods that the student has yet to write."""

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages import Subject
from learnetcd.views.widgets.controls.pane import Pane
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.chapter.programs import method_exercises
from learnetcd_lessons.grading.folder import PROGRESS_FILE
from learnetcd_lessons.grading.folds import unwritten_methods
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal.sections import open_section
from learnetcd_tui.app.application import Application
from tests.tui.screen_helpers import SMALL
from tests.tui.terminal_user import use

pytestmark = pytest.mark.plain("the compiled core cannot be traced")

VOTE = "Raft.handle_vote_request"


def at_a_vote():
    stage = Stage.open("first-leader", api="scene")
    stage.seek(2)
    return Controller(stage.session)


def test_without_a_folder_the_earlier_chapters_count_as_done():
    assert VOTE in unwritten_methods(chapter_by_number(3), None)
    assert VOTE not in unwritten_methods(chapter_by_number(9), None)


def test_a_method_opens_once_it_is_solved(tmp_path):
    (tmp_path / PROGRESS_FILE).write_text("{}")
    chapter = chapter_by_number(9)
    before = unwritten_methods(chapter, tmp_path)
    progress = Progress.read(tmp_path)
    with progress.updating():
        for exercise, owner in method_exercises().items():
            progress.for_exercise(owner.id_of(exercise)).done = exercise.qualified_name == VOTE
    assert before.keys() - unwritten_methods(chapter, tmp_path).keys() == {VOTE}


def test_a_notebook_folds_in_every_player():
    subject = Subject.of(at_a_vote())
    assert not Pane("code").state(subject)["fold"]
    Lesson(3)
    assert Pane("code").state(subject)["fold"]


def test_one_key_opens_the_method_and_another_the_full_edition():
    _, guide = open_section(chapter_by_number(3), "", None)

    async def scenario(user):
        await user.type("??")
        assert "both logs are empty" in user.screen
        assert "up_to_date" not in user.screen
        await user.type("*")
        assert "election.py" in user.screen
        await user.type("*", "enter")
        assert "up_to_date = " in user.screen

    use(Application(at_a_vote(), guide=guide, animates=False), scenario, SMALL)
