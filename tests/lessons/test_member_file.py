"""The parts that a learner has written become one member, and no change of the learner is lost."""

from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.student_code.file import load_source
from learnetcd_lessons.content.chapter import MEMBER_FILE, assemble_member, exercise_by_id
from learnetcd_lessons.content.merge_sources import PartSource, merge_parts
from learnetcd_lessons.grading import folder, member_file
from learnetcd_lessons.grading.progress import Progress


def solve(here: Path, progress: Progress, *ids: str) -> None:
    for id_ in ids:
        chapter, exercise = exercise_by_id(id_)
        text = chapter.attempt(exercise, "solution.py")
        folder.path_of(here, id_).write_text(f"{folder.heading(chapter, exercise)}\n\n{text}")
        progress.for_exercise(id_).done = True


def gather(here: Path, progress: Progress) -> str:
    return "\n".join(member_file.gather(here, progress))


def test_solved_parts_are_assembled_and_missing_parts_name_their_exercise(lesson_folder: Path):
    progress = Progress.read(lesson_folder)
    with pytest.raises(UserError, match="not solved any part"):
        gather(lesson_folder, progress)
    solve(lesson_folder, progress, "3.3", "5.3")
    output = gather(lesson_folder, progress)
    assert "append_entries  yours; repair_log extends it" in output
    assert (
        "wal             reference, until you solve wal: 06_the_write_ahead_log/3_wal.py" in output
    )
    assert f"{MEMBER_FILE} contains 2 of 9 parts." in output
    text = (lesson_folder / MEMBER_FILE).read_text()
    assert load_source(lesson_folder / MEMBER_FILE, text).parts == ("grant_vote", "append_entries")
    assert "learnetcd lesson check 3.grant_vote" not in text


def test_an_edited_member_file_is_never_overwritten(lesson_folder: Path):
    progress = Progress.read(lesson_folder)
    solve(lesson_folder, progress, "3.3")
    gather(lesson_folder, progress)
    solve(lesson_folder, progress, "8.3")
    assert "contains 2 of 9 parts" in gather(lesson_folder, Progress.read(lesson_folder))
    mine = (lesson_folder / MEMBER_FILE).read_text() + "# mine\n"
    (lesson_folder / MEMBER_FILE).write_text(mine)
    solve(lesson_folder, progress, "9.4")
    assert "left unchanged" in gather(lesson_folder, progress)
    assert (lesson_folder / MEMBER_FILE).read_text() == mine
    assert "def serve_read" in (lesson_folder / member_file.NEW_MEMBER_FILE).read_text()
    (lesson_folder / member_file.NEW_MEMBER_FILE).write_text("# also mine\n")
    with pytest.raises(UserError, match="already exists"):
        gather(lesson_folder, progress)


def test_all_solutions_combine_into_one_module():
    for file_name in ("solution.py", "second.py"):
        assert len(load_source(Path(MEMBER_FILE), assemble_member(file_name)).parts) == 9


def test_identical_definitions_merge_and_conflicting_ones_are_rejected():
    template = (
        "import math\n\n\ndef half(size):\n    return size // 2\n\n\ndef {}():\n    return 1\n"
    )
    pieces = [
        PartSource("3.3", "grant_vote", template.format("a")),
        PartSource("8.3", "wal", template.format("b")),
    ]
    text = merge_parts(pieces)
    assert text.count("def half") == text.count("import math") == 1
    other = template.format("b").replace("size // 2", "size / 2")
    with pytest.raises(UserError, match=r"The files of 3\.3 and 8\.3 define 'half'"):
        merge_parts([pieces[0], PartSource("8.3", "wal", other)])
