"""The lint notices what is wrong with a chapter. `test_chapters.py` lets it look at all of them."""

from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons.authoring import lint as linting
from learnetcd_lessons.authoring.lint import lint
from learnetcd_lessons.authoring.skeleton import create_chapter
from learnetcd_lessons.checks.exercise import Exercise, Hints, Predict, Quiz
from learnetcd_lessons.content.chapter import Attempt, Chapter, chapter_by_number, chapters


def test_a_wrong_attempt_inherits_unchanged_functions_from_the_solution():
    """The others are those of our solution, and call the wrong one."""
    chapter = chapter_by_number(4)
    mistake = chapter.read_attempt(chapter.exercise("quorum"), "wrong/asks_for_all.py")
    functions: dict[str, Any] = {}
    exec(mistake.text, functions)
    assert functions["quorum"](5) == 5
    assert functions["tolerance"](5) == 0


VOTES = next(chapter for chapter in chapters() if chapter.number == 3)


def with_exercise(name: str, **changes: object) -> Chapter:
    """Chapter 3 with one exercise changed, and no other: so it is quick."""
    changed: Exercise = replace(VOTES.exercise(name), **changes)
    return replace(VOTES, exercises=(changed,))


@pytest.fixture(autouse=True)
def without_house_rules(monkeypatch: pytest.MonkeyPatch):
    """They are slow, and `test_house_rules.py` tests them."""
    monkeypatch.setattr(linting, "is_builtin_chapter", lambda _: False)


def lint_messages(chapter: Chapter) -> str:
    return "\n".join(message for message in lint(chapter) if "lesson.md does not" not in message)


def test_a_stub_that_passes_is_noticed():
    chapter = with_exercise("split_vote", goal=lambda run: "")
    assert "split_vote: the stub passes, so there is nothing to do" in lint_messages(chapter)


def test_a_solution_that_does_not_pass_is_noticed():
    chapter = with_exercise("split_vote", goal=lambda run: "Never.")
    assert "split_vote/solution.txt does not pass" in lint_messages(chapter)
    assert "split_vote/second.txt does not pass" in lint_messages(chapter)


def test_a_hint_that_gives_the_solution_away_is_noticed():
    hints = Hints("What is needed?", "The rule.", "time out S1 time out S2 time out S3")
    chapter = with_exercise("split_vote", hints=hints)
    assert "split_vote: a hint gives away 'time out S1" in lint_messages(chapter)


def test_duplicate_hints_are_reported():
    chapter = with_exercise("split_vote", hints=Hints("What?", "So.", "So."))
    assert "expected three different hints" in lint_messages(chapter)


def test_a_question_without_exactly_one_right_answer_is_noticed():
    exercise = VOTES.exercise("next_leader")
    assert isinstance(exercise, Predict)
    options = tuple(replace(option, holds="leader") for option in exercise.rounds[0].options)
    chapter = with_exercise("next_leader", rounds=(replace(exercise.rounds[0], options=options),))
    assert "question 1: Exactly one option" in lint_messages(chapter)


def test_source_that_gives_away_an_exercise_is_reported(monkeypatch):
    """Also under other names of variables."""
    text = "```{source} learnetcd.etcd.raft.conditions:up_to_date\n```"
    monkeypatch.setattr(Chapter, "full_text", lambda _: text)
    found = lint_messages(
        with_exercise("grant_vote", reference_symbols=(), shown_in="", optional=False)
    )
    assert "by showing learnetcd.etcd.raft.conditions:up_to_date, gives away" in found


def test_a_wrong_attempt_with_unexpected_feedback_is_reported(monkeypatch: pytest.MonkeyPatch):
    exercise = VOTES.exercise("split_vote")
    right = Attempt("split_vote/solution.txt", VOTES.attempt(exercise, "solution.txt"))
    wrong = Attempt("split_vote/wrong/x.txt", right.text, "No.")
    monkeypatch.setattr(Chapter, "attempts", lambda *_: iter([right, wrong]))
    found = lint_messages(with_exercise("split_vote"))
    assert "split_vote/wrong/x.txt: expected 'No.'; got 'You reached" in found
    assert "split_vote/wrong/ needs at least 2 files; found 1" in found


def test_a_last_hint_that_does_not_lead_to_the_goal_is_noticed(monkeypatch: pytest.MonkeyPatch):
    texts = {"split_vote/near.txt": "time out S1\n# then: time out S2\n"}
    read = Chapter.text
    monkeypatch.setattr(
        Chapter, "text", lambda chapter, path: texts.get(path) or read(chapter, path)
    )
    assert "near.txt and its line '# then: COMMAND' do not reach the goal" in lint_messages(
        with_exercise("split_vote")
    )


def test_claims_and_beliefs_of_a_chapter_are_found_in_its_texts():
    assert {"A4", "M4", "M19"} <= {*VOTES.targets}
    assert "M4" not in replace(VOTES, quizzes=()).targets


def test_a_new_chapter_passes_lint(tmp_path: Path):
    template = import_module("learnetcd_lessons.chapter_template.exercises").CHAPTER
    assert lint(template) == []
    written = create_chapter(99, "my_chapter", tmp_path)
    assert {path.name for path in written} >= {"lesson.md", "exercises.py", "stub.txt"}
    text = (tmp_path / "my_chapter/lesson.md").read_text()
    assert "# 99 My chapter" in text
    for number, name in ((3, "votes"), (99, "my_chapter"), (99, "no-package")):
        with pytest.raises(UserError):
            create_chapter(number, name, tmp_path)


def without_exercises(**changes: object) -> Chapter:
    return replace(VOTES, exercises=(), **changes)


def test_a_quiz_that_names_no_belief_or_scene_is_noticed():
    quiz = VOTES.quizzes[0]
    wrong = replace(quiz.options[1], belief="M99", refuted_by="no-such-scene")
    chapter = without_exercises(quizzes=(Quiz(quiz.name, quiz.question, (wrong,)),))
    found = lint_messages(chapter)
    assert "there is no misconception M99" in found
    assert "there is no scene no-such-scene" in found
    assert "expected one correct answer and at least two wrong ones" in found


@pytest.mark.parametrize(
    ("fence", "expected"),
    [
        (
            "```{source} learnetcd.etcd.raft.rules:NO_SUCH_RULE\n```",
            "there is no learnetcd.etcd.raft.rules",
        ),
        ("```{exercise} no_such\n```", "there is no no_such"),
        ("```{exercises} grant_vote\n```", "unknown directive {exercises}"),
        ("```{scene} vote-once", "opens a fence that is never closed"),
        ("{claim}`A99`", "there is no claim A99"),
    ],
)
def test_unknown_references_in_a_lesson_are_reported(
    monkeypatch: pytest.MonkeyPatch, fence: str, expected: str
):
    monkeypatch.setattr(Chapter, "text", lambda *_: f"# 3\n\n{fence}\n")
    assert expected in "\n".join(linting._check_text(VOTES))
