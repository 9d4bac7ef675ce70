"""A learner's whole member under the appendix's five tests; the lint runs them on solutions."""

from pathlib import Path

import pytest

from learnetcd.student_code.file import load_source
from learnetcd_lessons.checks.own_member import bug_detecting_scenes, check_scene
from learnetcd_lessons.content.chapter import MEMBER_FILE, assemble_member, chapter_by_number

SLOWER = "\n\ndef must_sync(before, after, entries):\n    return True\n"


def test_a_slower_but_correct_member_passes_every_scene():
    member = load_source(Path(MEMBER_FILE), assemble_member() + SLOWER)
    scenes = list(bug_detecting_scenes())
    assert len(scenes) > 30
    assert [failure for scene in scenes if (failure := check_scene(member, scene))] == []


@pytest.mark.parametrize(
    ("bug", "caught_by"),
    [
        ("counts_old_entries", "storms"),
        ("trusts_itself", "known_bugs"),
        ("half_may_fail", "reference"),
        ("counts_by_place", "beside_etcd"),
    ],
)
def test_each_mistake_passes_the_tests_before_the_one_that_catches_it(bug, caught_by):
    chapter = chapter_by_number(17)
    source = chapter.text(f"{caught_by}/wrong/{bug}.py")
    member = load_source(Path(MEMBER_FILE), f"{assemble_member()}\n{source}")
    for earlier in chapter.exercises[: chapter.names().index(caught_by)]:
        assert earlier.run_simulation(member) is None, earlier.name
