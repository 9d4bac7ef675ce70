"""Every chapter is whole. Those that start servers are in `test_chapters_with_servers.py`."""

from collections.abc import Iterable
from unittest.mock import patch

import pytest

from learnetcd_lessons.authoring.lint import MIN_WRONG_SOLUTIONS, lint
from learnetcd_lessons.checks.exercise import ClientProgram, Code, Commands, Exercise, Predict
from learnetcd_lessons.content.chapter import Attempt, Chapter, chapters
from tests.lessons.test_etcd_client import PASSED_IN_0_5_0
from tests.suite.tiers import IS_LONG


def starts_servers(chapter: Chapter) -> bool:
    """Whether an exercise of the chapter has commands for real servers."""
    return any(isinstance(exercise, Commands) for exercise in chapter.exercises)


def sample_attempts(exercise: Exercise, attempts: Iterable[Attempt]) -> list[Attempt]:
    """Return the attempts that CI grades."""
    solution, *others = attempts
    right = [attempt for attempt in others if "/wrong/" not in attempt.path]
    wrong = [attempt for attempt in others if "/wrong/" in attempt.path]
    if isinstance(exercise, ClientProgram):  # each attempt simulates up to a hundred runs
        wrong = [attempt for attempt in wrong if attempt.path not in PASSED_IN_0_5_0]
        return [solution, *sample_mistakes(wrong, interval=3)]
    if isinstance(exercise, Commands):  # each attempt starts a cluster
        right = [attempt for attempt in right if "/second" not in attempt.path]
        return [solution, *right, *sample_mistakes(wrong, interval=2)]
    if isinstance(exercise, Code):  # a correct attempt runs every test
        return [solution, *wrong]
    return [solution, *others]


def sample_mistakes(wrong: list[Attempt], interval: int) -> list[Attempt]:
    """Return every nth mistake, but as many as the lint requires."""
    assert [attempt.path for attempt in wrong if not attempt.expected_feedback] == []
    sample = wrong[::interval]
    return sample if len(sample) >= MIN_WRONG_SOLUTIONS else wrong[:MIN_WRONG_SOLUTIONS]


def lint_sample(chapter: Chapter) -> list[str]:
    """Lint a chapter, but leave its more expensive sample attempts to `make long`."""
    if IS_LONG:
        return lint(chapter)
    all_attempts = Chapter.attempts

    def attempts(chapter, exercise):
        return sample_attempts(exercise, all_attempts(chapter, exercise))

    with patch.object(Chapter, "attempts", attempts):
        return lint(chapter)


@pytest.mark.parametrize(
    "chapter",
    [chapter for chapter in chapters() if not starts_servers(chapter)],
    ids=lambda chapter: chapter.slug,
)
def test_a_chapter_passes_lint(chapter: Chapter):
    assert lint_sample(chapter) == []


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_each_round_of_a_prediction_asks_its_question_without_the_task(chapter):
    for exercise in chapter.exercises:
        if isinstance(exercise, Predict):
            for number in range(1, len(exercise.rounds) + 1):
                assert "?" in exercise.question_of(number), (exercise.name, number)
