"""A learner's whole member on the ladder of chapter 17; the lint climbs it with solutions, too."""

import re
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
    ("bug", "caught_by", "quoted_in"),
    [
        ("counts_old_entries", "storms", "Randomized fault testing"),
        ("trusts_itself", "known_bugs", None),
        ("half_may_fail", "reference", "Differential testing"),
        ("counts_by_place", "beside_etcd", None),
    ],
)
def test_each_mistake_is_first_caught_by_its_own_kind_of_test(bug, caught_by, quoted_in):
    chapter = chapter_by_number(17)
    source = chapter.text(f"{caught_by}/wrong/{bug}.py")
    member = load_source(Path(MEMBER_FILE), f"{assemble_member()}\n{source}")
    for earlier in chapter.exercises[: chapter.names().index(caught_by)]:
        assert earlier.run_simulation(member) is None, earlier.name
    if quoted_in:
        quoted = re.search(rf"## {quoted_in}.*?```text\n(.*?)```", chapter.full_text(), re.S)[1]
        failure = chapter.exercise(caught_by).run_simulation(member)
        assert " ".join(quoted.split()) in " ".join(failure.sentence.split())
