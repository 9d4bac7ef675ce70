"""A breakpoint in an answer stops where there is a keyboard, and is explained elsewhere."""

import inspect
import sys
from annotationlib import Format, get_annotations

import pytest

from learnetcd.cli import main
from learnetcd_lessons.content.chapter import exercise_by_id, parse_id
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.debugging import INSTRUCTIONS, NOT_REACHED, debug
from learnetcd_lessons.grading.grader_process import REMOVE_BREAKPOINT, grade_in_process
from learnetcd_lessons.jupyter import checker
from learnetcd_lessons.jupyter.cells import Lesson

GENEROUS = """\
def handle_vote_request(self, candidate, request):
    breakpoint()
    self.send(candidate, RequestVoteReply(True))
"""
SILENT_LOOP = """\
async def run(self):
    breakpoint()
    await trio.sleep_forever()
"""


@pytest.fixture
def keyboard(monkeypatch):
    """The lines that the learner is going to type."""
    lines = []
    monkeypatch.setattr("builtins.input", lambda _prompt: lines.pop(0))
    return lines


def answer(tmp_path, name, text=None):
    """Write an answer, by default the solution with a breakpoint in its function."""
    id_ = parse_id(name)
    chapter, exercise = exercise_by_id(id_)
    if text is None:
        solution = chapter.text(f"{exercise.name}/solution.py")
        start, _, rest = solution.rpartition("\n    return ")
        text = f"{start}\n    breakpoint()\n    return {rest}"
    folder.write(tmp_path / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    folder.write(path := folder.path_of(tmp_path, id_), text)
    return exercise, path


def test_a_terminal_stops_in_the_failing_run_and_then_gets_the_result(
    tmp_path, keyboard, monkeypatch, capsys
):
    answer(tmp_path, "vote", GENEROUS)
    monkeypatch.chdir(tmp_path)
    for stream in sys.stdin, sys.stdout:
        monkeypatch.setattr(stream, "isatty", lambda: True)
    keyboard += ["p 'asked by', candidate", "c", "q"]
    assert main(["lesson", "check", "vote"]) == 1
    printed = capsys.readouterr().out
    assert not keyboard
    assert "('asked by', 'S" in printed
    assert "Watch it" in printed
    assert "BdbQuit" not in printed
    assert "skipped your breakpoint" not in printed


@pytest.mark.parametrize(
    ("name", "text"), [("loop", SILENT_LOOP), ("read_answer", None), ("3.grant_vote", None)]
)
def test_each_kind_of_answer_stops_until_the_learner_quits(name, text, tmp_path, keyboard, capsys):
    exercise, path = answer(tmp_path, name, text)
    keyboard += ["p 6 * 7", "n", "q"]
    assert debug(exercise, path)
    printed = capsys.readouterr().out
    assert not keyboard
    assert "\n42\n" in printed
    assert "Unknown debugging event" not in printed
    assert [*path.parent.iterdir()] == [path]


@pytest.mark.parametrize("edit", ["", "LIMIT = 3\n"])
def test_a_removed_breakpoint_does_not_stop_after_a_restart(
    edit, tmp_path, keyboard, capsys, monkeypatch
):
    monkeypatch.setattr(checker, "grade_exercise", lambda _, *work: grade_in_process(*work))
    folder.start(tmp_path, only=[])
    chapter, exercise = exercise_by_id(parse_id("read_answer"))
    cell = folder.code_stub(chapter, exercise) + edit
    keyboard += ["q"]
    stopping = f"{cell}breakpoint()\n"
    Lesson(1, tmp_path).check_cell(exercise, stopping, stopping)
    assert INSTRUCTIONS in capsys.readouterr().out
    result, _ = Lesson(1, tmp_path).check_cell(exercise, cell, cell)
    assert capsys.readouterr().out == ""
    assert "breakpoint" not in result.sentence


def test_a_breakpoint_that_is_never_reached_is_reported(tmp_path, capsys):
    debug(*answer(tmp_path, "read_answer", "def unused():\n    breakpoint()\n"))
    assert NOT_REACHED in capsys.readouterr().out


def test_a_grader_judges_the_answer_and_names_a_way_to_stop(tmp_path):
    result = grade_in_process(*answer(tmp_path, "vote", GENEROUS))
    assert result.film
    assert "To stop there, run `learnetcd lesson check " in result.sentence


def test_an_answer_does_not_pass_with_its_breakpoint(tmp_path):
    result = grade_in_process(*answer(tmp_path, "read_answer"))
    assert (result.passed, result.sentence) == (False, REMOVE_BREAKPOINT)


def test_a_loop_that_waits_for_itself_is_reported_at_its_line(tmp_path):
    text = "async def run(self):\n    await self.inbox.send(Tick())\n"
    exercise, path = answer(tmp_path, "loop", text)
    sentence = grade_in_process(exercise, path).sentence
    assert f"stuck in run ({path.name}, line 2). It waits for itself" in sentence


def test_an_editor_can_complete_whatever_a_lesson_returns():
    methods = inspect.getmembers(Lesson, inspect.isfunction)
    types = {
        name: get_annotations(one, format=Format.STRING)["return"]
        for name, one in methods
        if name[0] != "_"
    }
    assert types["my_cluster"] == "TinyCluster"
    assert not {"object", "Any"} & set(types.values())
