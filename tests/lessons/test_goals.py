"""An exercise on the stage shows its goal, and saves the run that reaches it."""

from pathlib import Path

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.simulator.language.stage_lines import Goal
from learnetcd.stepping.stage import Stage
from learnetcd_book.playground_page import levels
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.typed_commands import type_line
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapters, exercise_by_id
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal import pages

ON_STAGE = [
    pytest.param(chapter, exercise, id=chapter.id_of(exercise))
    for chapter in chapters()
    for exercise in chapter.exercises
    if isinstance(exercise, MakeIt | BreakIt)
]


@pytest.mark.parametrize(("chapter", "exercise"), ON_STAGE)
def test_the_reference_solution_ticks_the_goal(chapter, exercise):
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    stage = Stage(session)
    ticks = [stage.goals()[0].is_reached]
    solution = chapter.text(f"{exercise.name}/solution.txt")
    for line in solution.splitlines():
        type_line(session, Prompt(session), line)
        ticks.append(stage.goals()[0].is_reached)
    assert (ticks[0], ticks[-1]) == (False, True)
    assert pages.NO_FOLDER in stage.goals()[0].note


def test_a_notebooks_cluster_saves_its_solution_without_a_check(tmp_path: Path):
    folder.write(tmp_path / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    folder.reset(tmp_path, "3.2")
    cluster = Lesson(3, tmp_path).open("split_vote")._display_()
    for member in (1, 2, 3):
        assert not Progress.read(tmp_path).for_exercise("3.2").done
        cluster.bridge.handle_message({"stage": {"do": "time_out", "target": f"member {member}"}})
        cluster.show()
    assert Progress.read(tmp_path).for_exercise("3.2").done
    assert grade(tmp_path, "3.2").passed

    cluster.bridge.session.seek(0)
    cluster.bridge.session.crash(1)
    cluster.show()
    assert cluster.shown["stage"]["goals"][0]["is_reached"]


def test_a_typed_command_counts_once_and_waiting_is_free():
    chapter, exercise = exercise_by_id("16.3")
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    opening = Run(session.recording().setup, session.recording().decisions).command_count
    Prompt(session).run("put x 1\nsleep 1\nhelp")
    recording = session.recording()
    assert Run(recording.setup, recording.decisions).command_count == opening + 1


def test_a_command_that_times_out_counts_once():
    chapter, exercise = exercise_by_id("7.4")
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    Prompt(session).run("time out S1\nsleep 1\npartition 1|23\netcdctl --endpoints=S1 put x 1")
    assert "You have used 3 of" in Stage(session).goals()[0].note


def test_the_playgrounds_levels_are_the_break_it_exercises():
    kinds = {case.id: type(case.values[1]) for case in ON_STAGE}
    assert {level["id"] for level in levels()} == {id_ for id_ in kinds if kinds[id_] is BreakIt}


def test_an_unsolved_level_reports_its_progress_in_plain_words():
    chapter, exercise = exercise_by_id("3.4")
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    session.crash(1)
    assert Stage(session).goals()[0].note == "Nothing is broken yet. You have used 1 of 8 commands."


def test_the_feedback_is_about_the_step_that_is_shown():
    chapter, exercise = exercise_by_id("3.2")
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    stage = Stage(session)
    at_start = stage.goals()[0].note
    session.act("time out S1")
    assert stage.goals()[0].note != at_start
    session.seek(0)
    assert stage.goals()[0].note == at_start


def test_an_exercise_that_starts_after_an_outage_says_so():
    chapter, exercise = exercise_by_id("6.4")
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    assert Stage(session).view().beat.caption == "All members are down."


def test_an_exercise_gets_no_advice_that_its_task_may_forbid():
    chapter, exercise = exercise_by_id("3.2")
    session = pages.open_exercise_session(exercise, pages.WorkSaver(chapter, None))
    session.act("elect S1")
    stage = Stage(session)
    captions = [stage.next().beat.caption for _ in range(8)]
    assert captions[-1] == "Nothing more will happen, except heartbeats."


def test_a_transcripts_goals_are_not_part_of_its_text():
    (part,) = lesson.parse("```{terminal} alone\ngoal: Write ? request put\n$ etcdctl get x\n```")
    assert part.goals == (Goal("Write", "request put"),)
    assert part.text == "$ etcdctl get x"
