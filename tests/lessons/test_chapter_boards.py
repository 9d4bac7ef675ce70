"""Every board of every chapter's own scenes is well-formed."""

import pytest

from learnetcd.stage import Stage
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.terminal.pages import played
from tests.board_checks import defects_of_run

SCENES = [
    (chapter, name)
    for chapter in chapters()
    for name in chapter.scene_names()
    if chapter.scene(name).picture != "raft"
]


@pytest.mark.parametrize(("chapter", "name"), SCENES, ids=[name for _, name in SCENES])
def test_a_scene_is_well_formed_in_its_own_picture(chapter, name):
    stage = Stage(played(chapter.scene(name)))
    assert len(stage.view().stops) > 1
    assert defects_of_run(stage) == []
