"""A prediction's run shows only what its question is about."""

import re

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.content.chapter import chapter_by_number, chapters, exercise_by_id
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.jupyter.prediction import question_data
from learnetcd_lessons.terminal import pages

PREDICTIONS = {
    chapter.full_name_of(exercise): exercise
    for chapter in chapters()
    for exercise in chapter.exercises
    if isinstance(exercise, Predict)
}
DECIDED_BY_TIME = {
    "4.far_members": {2, 4, 5},
    "5.when_answered": {2},
    "5.what_a_follower_knows": {1},
    "6.survives": {2},
    "15.seven_statements": {4},
    "15.lease_outcomes": {1, 3, 6},
    "16.whose_rules": {1, 3, 5, 6},
}
"""The questions whose answer is that something has still not happened when their time is up."""


@pytest.mark.parametrize("name", PREDICTIONS)
def test_a_prediction_opens_without_spoilers_and_ends_at_its_deciding_step(name):
    exercise = PREDICTIONS[name]
    idle_endings = set()
    for number, round_ in enumerate(exercise.rounds, 1):
        opening, *_, last = question_data(exercise, number)["script"]["beats"]
        frame = opening["after"]
        assert not frame["violation"]
        assert not any(tile["conflicts"] for member in frame["members"] for tile in member["log"])
        if last.get("is_idle") and not round_.outcome:
            idle_endings.add(number)
        if name == "9.fresh_or_old":
            assert last["after"]["clients"][-1]["request"].startswith(("get x", "local get x"))
    assert idle_endings == DECIDED_BY_TIME.get(name, set())


def test_the_first_quiz_on_elections_has_the_delays_of_its_scene():
    chapter = chapter_by_number(3)
    setup = chapter.scene("first-leader").setup
    ((_, _, slow_ms, _),) = setup.link_ms
    delays = re.findall(r"(\d+) ms", chapter.quiz("who_is_needed").question)
    assert list(map(int, delays)) == [setup.network_ms[0], slow_ms, setup.network_ms[0]]


def test_the_revision_is_predicted_without_reads_that_probe_it():
    _, exercise = exercise_by_id("10.5")
    for round_, answer in zip(exercise.rounds, [1, 1, 0, 0, 1], strict=True):
        world = answer_sheet.run_to_end(round_)[0].world
        assert answer_sheet.correct_option_index(round_, world) == answer
        stage = Stage(pages.played(answer_sheet.question_to_scene(round_)))
        assert "future revision" not in " ".join(beat.caption for beat in stage.beats())
