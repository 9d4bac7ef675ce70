"""A prediction's run shows only what its question is about."""

from learnetcd.stepping.stage import Stage
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.terminal import pages


def test_the_revision_is_predicted_without_reads_that_probe_it():
    _, exercise = exercise_by_id("10.5")
    for round_, answer in zip(exercise.rounds, [1, 1, 0, 0, 1], strict=True):
        world = answer_sheet.run_to_end(round_)[0].world
        assert answer_sheet.correct_option_index(round_, world) == answer
        stage = Stage(pages.played(answer_sheet.question_to_scene(round_)))
        assert "future revision" not in " ".join(beat.caption for beat in stage.beats())
