"""What a prediction says about its commands."""

import re

from learnetcd_lessons.checks.exercise import Predict, Round
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.grading.answer_sheet import scene_of
from learnetcd_lessons.grading.outlook import outlook


def test_commands_become_clauses_and_slow_links_are_named():
    one = Round("", (), setup="link S2 S3 40 40", then="crash S2; partition 1|23; settle")
    said = outlook(scene_of(one))
    assert all(part in said for part in ("S2 crashes", "S1 | S2 S3", "40 ms from S2 to S3"))


def test_no_question_of_the_course_shows_a_condition():
    exercises = [one for chapter in chapters() for one in chapter.exercises]
    rounds = [each for one in exercises if isinstance(one, Predict) for each in one.rounds]
    assert any("run until" in one.then for one in rounds)
    assert [one.then for one in rounds if re.search("run until", outlook(scene_of(one)))] == []
