"""Both editions draw a scene's data with the same code, and must tell it the same facts."""

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_scene
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.grading.methods.check import find_mistake, opening_step
from learnetcd_lessons.terminal.pages import played


@pytest.mark.parametrize(
    ("number", "name"), [(10, "lost-server"), (10, "old-versions"), (15, "old-number")]
)
def test_a_scene_ends_with_the_same_board_in_both_editions(number, name):
    tiny = RoundBeats(play_scene(scenes()[name])).beats()[-1].board
    stage = Stage(played(chapter_by_number(number).scene(name)))
    *_, full = (beat.board for beat in stage.beats(0, 10) if beat.written_caption)
    assert (tiny.tiles, tiny.arrows, tiny.bands) == (full.tiles, full.arrows, full.bands)
    assert [row.texts for row in tiny.rows] == [row.texts for row in full.rows]


def test_a_clock_that_bypasses_the_log_leaves_a_follower_with_the_key(tmp_path):
    chapter, exercise = exercise_by_id("15.9")
    path = tmp_path / "expire.py"
    path.write_text(chapter.attempt(exercise, "stub.py"), "utf-8")
    mistake = find_mistake(exercise, path)
    assert "read at S2 still finds it" in mistake.text
    assert "stale since revision 3" in mistake.beats[-1].board.description
    assert mistake.beats[opening_step(mistake, path.name)].code.function == "expire"
