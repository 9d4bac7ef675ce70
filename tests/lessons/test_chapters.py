"""Every chapter is whole. Those that start servers are in `test_chapters_with_servers.py`."""

from unittest.mock import patch

import pytest

from learnetcd_lessons.authoring.lint import lint
from learnetcd_lessons.checks.exercise import Code, Commands
from learnetcd_lessons.content.chapter import Chapter, chapters
from tests.tiers import IS_LONG


def starts_servers(chapter: Chapter) -> bool:
    """Whether an exercise of the chapter has commands for real servers."""
    return any(isinstance(exercise, Commands) for exercise in chapter.exercises)


def lint_sample(chapter: Chapter) -> list[str]:
    """Lint a chapter, but leave its more expensive sample attempts to `make long`."""
    if IS_LONG:
        return lint(chapter)
    all_attempts = Chapter.attempts

    def sample_attempts(chapter, exercise):
        solution, *others = all_attempts(chapter, exercise)
        wrong = [attempt for attempt in others if "/wrong/" in attempt.path]
        if isinstance(exercise, Commands):  # each attempt starts a cluster
            others = [attempt for attempt in others if "/second" not in attempt.path]
        elif isinstance(exercise, Code):  # a correct attempt runs every test
            others = wrong
        return iter([solution, *others])

    with patch.object(Chapter, "attempts", sample_attempts):
        return lint(chapter)


@pytest.mark.parametrize(
    "chapter",
    [chapter for chapter in chapters() if not starts_servers(chapter)],
    ids=lambda chapter: chapter.slug,
)
def test_a_chapter_passes_lint(chapter: Chapter):
    assert lint_sample(chapter) == []
