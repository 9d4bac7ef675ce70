"""A required exercise can be solved without the v2 API, and cannot be solved by guessing."""

import json
import re
from math import prod
from pathlib import Path

import pytest

from learnetcd_lessons.checks.exercise import BreakIt, Exercise, MakeIt, Predict
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters, suffix
from learnetcd_lessons.content.chapter.programs import method_exercises
from learnetcd_lessons.content.course import PATHS
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.grading.folder import PROGRESS_FILE
from learnetcd_lessons.grading.grader import grade_exercise
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.overview import format_course_path

REQUIRED = [
    pytest.param(chapter, exercise, id=f"{chapter.number}-{exercise.name}")
    for chapter in chapters()
    for exercise in chapter.exercises
    if exercise.required_on or not exercise.optional
]
PREDICTIONS = [case for case in REQUIRED if isinstance(case.values[1], Predict)]
V2_IN_PROSE = re.compile(r"\bv2 (?:API|key|store|read|write|command)|\(v2|/v2/|modifiedIndex")
V2_CALL = re.compile(r"learnetcd ctl|/v2/|client\.(?:put|post|delete|get|list|watch)\(")
V2_COMMAND = re.compile(r"^(?=(?:put|get|delete|post|watch) S\d)", re.M)
MIN_ANSWER_COMBINATIONS = 32


@pytest.mark.parametrize(("chapter", "exercise"), REQUIRED)
def test_a_required_exercise_does_not_need_the_v2_api(
    chapter: Chapter, exercise: Exercise, tmp_path: Path
):
    rounds = exercise.rounds if isinstance(exercise, Predict) else ()
    shown = [exercise.title, exercise.task, *exercise.hints.levels, *(r.question for r in rounds)]
    assert V2_IN_PROSE.findall(" ".join(" ".join(shown).split())) == []
    name = f"solution{suffix(exercise)}"
    if not chapter.has_file(f"{exercise.name}/{name}"):
        return
    solution = chapter.attempt(exercise, name)
    assert V2_CALL.findall(solution) == []
    if isinstance(exercise, MakeIt | BreakIt) and V2_COMMAND.search(solution):
        path = tmp_path / chapter.file_of(exercise)
        with_values = re.sub(r"^put S\d \w+$", r"\g<0>=1", solution, flags=re.M)
        path.write_text(V2_COMMAND.sub("v3 ", with_values))
        result = grade_exercise(chapter, exercise, path)
        assert result.passed, result.sentence


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_v2_sessions_are_in_the_appendix_whose_work_is_optional(chapter: Chapter):
    terminals = [part for part in chapter.body() if isinstance(part, lesson.TerminalPart)]
    assert [part.text for part in terminals if "v2" in part.apis] == []
    names = re.findall(r"\{(?:exercise|quiz)\} (\w+)", chapter.appendix_text())
    items = [item for item in (*chapter.exercises, *chapter.quizzes) if item.name in names]
    assert [item.name for item in items if not item.optional] == []


@pytest.mark.parametrize(("chapter", "exercise"), PREDICTIONS)
def test_a_prediction_cannot_be_guessed(chapter: Chapter, exercise: Predict):
    assert prod(len(round_.options) for round_ in exercise.rounds) >= MIN_ANSWER_COMBINATIONS
    if any(len(round_.options) > 2 for round_ in exercise.rounds):
        return
    answers = [
        answer_sheet.correct_option_index(round_, answer_sheet.run_to_end(round_)[0].world)
        for round_ in exercise.rounds
    ]
    assert answers[2:] != answers[:-2], "the answers are all the same, or they alternate"


@pytest.mark.parametrize("route", ["", "main", "builder", "operator"])
def test_backups_are_required_only_for_operators(route: str):
    required = Progress(Path(), path=route).required_ids(chapter_by_number(12))
    backups_or_method = ["12.1", "12.4", "12.5"] if route == "operator" else ["12.6", "12.7"]
    assert required == [*backups_or_method, "12.quiz"]


@pytest.mark.parametrize("route", PATHS)
def test_only_the_operators_route_leaves_out_required_exercises(route: str):
    left_out = [
        chapter.full_name_of(exercise)
        for chapter in chapters()
        for exercise in chapter.exercises
        if exercise.is_optional_on(route) and not exercise.optional
    ]
    methods = {chapter.full_name_of(each) for each, chapter in method_exercises().items()}
    assert set(left_out) - methods == ({"14.two_leaders"} if route == "operator" else set())
    assert ("3.vote" in left_out) == (route == "operator")


def test_the_operators_route_recommends_reads_and_leases_without_requiring_them():
    path = PATHS["operator"]
    _, _, recommended = format_course_path(path, None).partition("Recommended")
    assert re.findall(r"(?m)^ ?(\d+) ", recommended) == ["9", "15"]
    assert not [id_ for id_ in path.ids() if id_.startswith(("9.", "15."))]


@pytest.mark.parametrize("is_old", [False, True])
def test_only_what_an_earlier_version_settled_stands_in_for_a_method(tmp_path, is_old):
    chapter = chapter_by_number(10)
    skipped, solved, *methods = (
        chapter.id_of(chapter.exercise(name))
        for name in ("asked_first", "transfer", "range", "txn")
    )
    stored = {skipped: {"skipped": True}, solved: {"done": True}} if is_old else {}
    (tmp_path / PROGRESS_FILE).write_text(json.dumps(stored | {"edition": 2}))
    progress = Progress.read(tmp_path)
    with progress.updating():
        progress.skip(skipped)
    progress.record(solved, ExerciseResult(True, "Solved."))
    required = Progress.read(tmp_path).required_ids(chapter)
    assert [id_ in required for id_ in methods] == [not is_old] * 2
