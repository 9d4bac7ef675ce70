"""An exercise warns whoever destroys the only copy of the data, and our own solutions never do."""

import shutil

import pytest

from learnetcd_lessons.checks.exercise import Commands
from learnetcd_lessons.checks.server_state import REWRITTEN, OldData
from learnetcd_lessons.checks.shell_text import parse
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading.grader import grade_exercise
from tests.lessons.test_typed_exercises import Learner
from tests.stepping.stage.incidents.test_data_loss import assert_safe

RESTORE = "etcdutl snapshot restore 0400.db --data-dir m1.etcd --bump-revision 999 --mark-compacted"
SERVE = "learnetcd serve --name m1"


def write_wal(directory, records):
    (directory / "member/wal").mkdir(parents=True, exist_ok=True)
    (directory / "member/wal/0-0.wal").write_bytes(records.ljust(100, b"\0"))


@pytest.fixture
def old_data(tmp_path):
    write_wal(tmp_path / "m1.etcd", b"header, entry 1")
    old_data = OldData(tmp_path)
    write_wal(tmp_path / "m1.etcd", b"header, entry 1, entry 2")
    return old_data


def test_moved_data_is_a_copy_and_restored_data_is_not(old_data, tmp_path):
    (tmp_path / "m1.etcd").rename(tmp_path / "old")
    old_data.after_file_command("mv m1.etcd old")
    assert not old_data.warning
    write_wal(tmp_path / "m1.etcd", b"header, snapshot")
    shutil.rmtree(tmp_path / "old")
    old_data.after_file_command("rm -r old")
    assert "`rm -r old` destroyed the only copy" in old_data.warning


@pytest.mark.parametrize(
    ("serving", "snapshot", "is_warned"),
    [("m1.etcd", None, True), ("m1.etcd", "now.db", False), ("restored", None, False)],
)
def test_old_data_may_go_after_a_snapshot_or_once_the_new_cluster_responds(
    old_data, tmp_path, serving, snapshot, is_warned
):
    (tmp_path / "now.db").write_bytes(b"pages")
    old_data.after_response([tmp_path / serving], snapshot and tmp_path / snapshot)
    shutil.rmtree(tmp_path / "m1.etcd")
    old_data.after_file_command("rm -r m1.etcd")
    assert bool(old_data.warning) == is_warned


@pytest.mark.parametrize("has_copy", [False, True])
def test_forcing_a_new_cluster_needs_a_copy(old_data, tmp_path, has_copy):
    if has_copy:
        shutil.copytree(tmp_path / "m1.etcd", tmp_path / "copy")
    old_data.before_forced_start(tmp_path / "m1.etcd")
    assert old_data.warning == ("" if has_copy else REWRITTEN)


@pytest.mark.parametrize(
    ("number", "name", "lines", "is_warned"),
    [
        (19, "recover", ["stop m1", "rm -rf m1.etcd", RESTORE, SERVE], True),
        (19, "recover", ["stop m1", "mv m1.etcd old", RESTORE, SERVE], False),
        (12, "restore", [f"{SERVE} --data-dir copy --force-new-cluster"], True),
        (12, "restore", ["cp -r copy m1.etcd", f"{SERVE} --force-new-cluster"], False),
    ],
)
def test_the_warning_leaves_the_verdict_as_it_is(number, name, lines, is_warned, tmp_path):
    chapter = chapter_by_number(number)
    path = tmp_path / "commands.txt"
    path.write_text("\n".join(lines))
    result = grade_exercise(chapter, chapter.exercise(name), path)
    assert result.passed, result.sentence
    assert ("only copy" in result.sentence) == is_warned


@pytest.mark.parametrize(
    ("lines", "is_warned"),
    [
        ("start S1 empty, start S2 empty", True),
        ("rm -rf S1.etcd S2.etcd", True),
        ("start S1 empty", False),
    ],
)
def test_an_exercise_at_the_prompt_warns_too(lines, is_warned):
    learner = Learner("6.worst_disk")
    learner.type(lines)
    assert ("only copy" in learner.goal.note) == is_warned


def test_the_reference_solutions_are_safe_on_a_real_cluster():
    solutions = [
        chapter.attempt(exercise, name)
        for chapter in chapters()
        for exercise in chapter.exercises
        if isinstance(exercise, Commands)
        for name in ("solution.txt", "second.txt")
    ]
    assert solutions
    for solution in solutions:
        for command in parse(solution):
            assert_safe(" ".join(command.args))
