"""A stored answer sheet has only numbers and letters, so each must keep its meaning."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd_lessons.checks.exercise import Predict, Right
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters, read_chapter
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.lab import handle_outdated

LINES = Path(__file__).with_name("released_sheets.txt").read_text().splitlines()
RELEASED = [line.split() for line in LINES if line and not line.startswith("#")]
QUIZ_OF_0_9 = """\
# Chapter 18: The tiny edition
# Write one letter after each `answer`, then run:
# learnetcd lesson check 18

question 1: A client's PUT fails after five seconds with `request timed out`. What has happened
to the write?

  A   The client can't tell: it may still take effect.
  B   It is in the leader's log, so it will be applied.
  C   It was canceled, so the key is unchanged.
answer 1:
"""


def released_lines(id_: str) -> list[list[str]]:
    return [line[1:] for line in RELEASED if line[0] == id_]


def pattern(count: int, correct: int) -> str:
    return "".join("x" if index == correct else "." for index in range(count))


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_a_released_quiz_keeps_its_place_and_its_answer(chapter: Chapter):
    released = released_lines(f"{chapter.number}.quiz")
    assert len(chapter.quizzes) >= len(released)
    for quiz, (name, status, options) in zip(chapter.quizzes, released, strict=False):
        shown = answer_sheet.shuffled_options(quiz)
        assert quiz.name == name
        assert "".join("x" if isinstance(each, Right) else "." for each in shown) == options, name
        assert quiz.optional or status == "required", f"{name} would reopen finished chapters"


@pytest.mark.parametrize(
    "line", [line for line in RELEASED if "quiz" not in line[0]], ids=lambda line: line[1]
)
def test_a_released_prediction_keeps_its_rounds_and_their_answers(line: list[str]):
    id_, name, status, *released = line
    chapter = chapter_by_number(int(id_.partition(".")[0]))
    exercise = chapter.exercise(name)
    assert isinstance(exercise, Predict)
    assert chapter.id_of(exercise) == id_
    rounds = exercise.rounds[: len(released)]
    assert [
        pattern(len(each.options), answer_sheet.correct_index(each)) for each in rounds
    ] == released
    assert exercise.optional or status == "required", "it would reopen finished chapters"


def test_the_order_of_a_sheet_does_not_depend_on_the_text():
    chapter = chapter_by_number(21)
    module = f"{chapter.package}.exercises"
    for quizzes in (chapter.quizzes, chapter.quizzes[::-1]):
        assert read_chapter(module, summary="", exercises=(), quizzes=quizzes).quizzes == quizzes


def test_a_chapter_whose_quizzes_are_all_optional_is_complete_without_them(monkeypatch):
    chapter = chapter_by_number(21)
    assert "21.quiz" in Progress(Path()).required_ids(chapter)
    quizzes = tuple(replace(quiz, optional=True) for quiz in chapter.quizzes)
    chapter = replace(chapter, quizzes=quizzes)
    monkeypatch.setattr("learnetcd_lessons.content.chapter.catalog.chapters", lambda: (chapter,))
    assert "21.quiz" not in Progress(Path()).required_ids(chapter)


@pytest.mark.parametrize("edit", ["", "A\n", "# ask about this one\n"])
def test_an_update_renews_a_sheet_only_if_it_is_untouched(edit: str, tmp_path: Path):
    path = folder.path_of(tmp_path, "18.quiz")
    folder.write(path, QUIZ_OF_0_9 + edit)
    handle_outdated(tmp_path, update=True)
    assert path.read_text() == (QUIZ_OF_0_9 + edit if edit else folder.initial_text("18.quiz"))
    assert folder.renew_sheets(tmp_path) == 0


@pytest.mark.parametrize(
    ("id_", "wrong", "phrase"),
    [
        ("18.quiz", "B", "A leader of the tiny edition"),
        ("18.quiz", "B", "It is skipped"),
        ("14.3", "A", "There are five members"),
    ],
)
def test_feedback_begins_with_todays_question_if_the_sheet_differs(id_, wrong, phrase, tmp_path):
    def before_the_answer(sheet):
        folder.write(folder.path_of(tmp_path, id_), answer_sheet.with_answer(sheet, 1, wrong))
        return grade(tmp_path, id_).sentence.partition("The answer is")[0]

    sheet = folder.initial_text(id_)
    assert before_the_answer(sheet) == "Question 1: incorrect. "
    assert phrase in before_the_answer(sheet.replace(phrase, "Something else"))
