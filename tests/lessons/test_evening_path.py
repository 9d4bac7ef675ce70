"""The evening path takes sections that exist, needs only a browser, and fits an evening."""

import re

import pytest

from learnetcd.cli import main
from learnetcd_book.chapter_page import work_area_block
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.course import EVENING
from learnetcd_lessons.content.transcripts import transcripts
from learnetcd_lessons.grading.progress import Progress


@pytest.mark.parametrize("excerpt", EVENING.excerpts, ids=lambda excerpt: str(excerpt.number))
def test_an_excerpt_contains_its_exercises_and_needs_only_a_browser(excerpt):
    parts = excerpt.parts()
    for exercise in excerpt.exercises:
        assert lesson.ExercisePart(exercise.name) in parts
        assert work_area_block(excerpt.chapter.id_of(exercise), exercise)
        assert not exercise.optional
    runnable = transcripts(excerpt.chapter)
    for part in parts:
        if isinstance(part, lesson.TerminalPart):
            assert part in runnable, f"This transcript cannot run in the page:\n{part.text}"
            assert "v2" not in part.apis


def test_the_evening_takes_about_two_hours():
    assert EVENING.time == "2 h"
    assert len(EVENING.excerpts) == 8


def test_every_part_has_a_task_and_the_last_one_is_an_incident():
    *earlier, last = EVENING.excerpts
    assert all(excerpt.exercises for excerpt in earlier)
    first_scene = next(part for part in last.parts() if isinstance(part, lesson.ScenePart))
    assert last.chapter.scene(first_scene.scene).incident
    assert EVENING.chapters()[-1] == last.chapter


@pytest.mark.parametrize("excerpt", EVENING.excerpts, ids=lambda excerpt: str(excerpt.number))
def test_an_excerpt_names_no_tui_and_no_chapter_outside_of_parentheses(excerpt):
    text = " ".join([excerpt.text(), *(exercise.task for exercise in excerpt.exercises)])
    assert re.findall(r"TUI|(?<!\()[Cc]hapter\s\d+", text) == []


def test_the_evening_path_lists_its_sections_and_skips_other_exercises(
    tmp_path, monkeypatch, capsys
):
    assert main(["lesson", "start", str(tmp_path)]) == 0
    monkeypatch.chdir(tmp_path)
    capsys.readouterr()
    assert main(["lesson", "path", "evening"]) == 0
    out = capsys.readouterr().out
    assert "Why the key survived" in out
    assert max(map(len, out.splitlines())) <= 80
    progress = Progress.read(tmp_path)
    first, second, *_ = EVENING.ids()
    assert progress.next_id() == first
    assert progress.next_id(after=first) == second
