"""The optional part, and the feedback of its first chapter."""

from pathlib import Path

import pytest

from learnetcd_lessons.chapters.the_backend.exercises import SKIPPED_ENTRY
from learnetcd_lessons.content.chapter import all_ids, chapter_by_id, chapter_by_number
from learnetcd_lessons.content.course import INSIDE_ROUTE
from learnetcd_lessons.content.lesson import scenes_that_answer_a_quiz
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal import messages, placement
from tests.lessons.test_typed_exercises import Learner

IN_THE_WINDOW = "etcdctl put y 2 && sleep 0.2 && backend commit S2"


def finished_without_the_route() -> Progress:
    progress = Progress(Path())
    for id_ in all_ids():
        if chapter_by_id(id_).number not in INSIDE_ROUTE.numbers:
            progress.for_exercise(id_).done = True
    return progress


def test_a_finished_course_stays_finished_and_offers_the_route():
    progress = finished_without_the_route()
    progress.for_exercise("22.1")  # as a page does that only shows it
    assert progress.next_id() is None
    assert "completed the course" in messages.next_step_text(progress)
    assert "learnetcd lesson 22" in messages.next_step_text(progress)


def test_the_route_counts_once_it_has_been_begun():
    progress = finished_without_the_route()
    progress.for_exercise("22.1").tries = 1
    assert chapter_by_id(progress.next_id()).number == 22


def test_the_placement_test_leaves_the_route_out():
    assert {chapter.number for chapter, _ in placement.questions()}.isdisjoint(INSIDE_ROUTE.numbers)


@pytest.mark.parametrize(
    ("lines", "feedback"),
    [
        ("etcdctl put y 2, crash S2, restart S2", "not made a backend commit"),
        ("etcdctl put y 2 && backend commit S2", "Too early"),
        ("etcdctl put y 2 && sleep 0.5 && backend commit S2", "Too late"),
        (IN_THE_WINDOW, "as long as S2 keeps its memory"),
        (f"{IN_THE_WINDOW}, crash S2", "when it starts"),
        (f"{IN_THE_WINDOW}, backend commit S2", "filled it"),
    ],
)
def test_a_missed_window_is_explained(lines, feedback):
    learner = Learner(f"22.{SKIPPED_ENTRY.name}")
    learner.type(lines)
    assert feedback in str(learner.goal)


def test_a_scene_opens_at_its_start_even_if_prose_separates_it_from_its_quiz():
    scenes = scenes_that_answer_a_quiz(chapter_by_number(22).body())
    assert scenes == {"applied-twice", "bug-13766"}
