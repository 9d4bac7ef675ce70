"""Find the work in a submitted folder, copy it for grading, and decide whose it is.

The original is never changed. The copy leaves out links, which could point to the teacher's files.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.errors import UserError
from learnetcd_lessons.assignments import handout
from learnetcd_lessons.assignments.assignment import Assignment
from learnetcd_lessons.grading.folder import PROGRESS_FILE

SUFFIXES = (".json", ".py", ".recording", ".txt")
MAX_FILE_BYTES = 4 << 20
MAX_TOTAL_BYTES = 64 << 20
MAX_DEPTH = 4


def find_lessons_folder(submitted: Path) -> Path:
    """Return the submitted folder, or the lessons folder that an archive has wrapped in it."""
    if os.path.isfile(submitted / PROGRESS_FILE):
        return submitted
    inner = [
        path
        for path in submitted.glob("*")
        if os.path.isfile(path / PROGRESS_FILE) and not path.is_symlink()
    ]
    return inner[0] if len(inner) == 1 else submitted


@contextmanager
def staged_copy(folder: Path) -> Iterator[Path]:
    """Copy the files that grading can need; raise `UserError` if there are too many."""
    if not folder.is_dir():
        raise UserError(f"{folder} is not a folder. If it is an archive, unpack it first.")
    with TemporaryDirectory(prefix="learnetcd-submission-") as name:
        total = 0
        for path in gradable_files(folder, MAX_DEPTH):
            total += max(path.stat().st_size, 4096)
            if total > MAX_TOTAL_BYTES:
                raise UserError(f"{folder} is too large: the limit is {MAX_TOTAL_BYTES >> 20} MB.")
            target = Path(name) / path.relative_to(folder)
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(path, target)
        yield Path(name)


def gradable_files(folder: Path, depth: int) -> Iterator[Path]:
    """Yield the regular files of the kinds that exercises use, outside virtual environments."""
    for path in folder.iterdir():
        if path.is_symlink() or path.name.startswith(".") or not os.access(path, os.R_OK):
            continue
        if path.is_dir() and depth and not os.path.exists(path / "pyvenv.cfg"):
            yield from gradable_files(path, depth - 1)
        elif path.is_file() and path.suffix in SUFFIXES and path.stat().st_size <= MAX_FILE_BYTES:
            yield path


def identify_student(
    copy: Path, assignment: Assignment | None, label: str
) -> tuple[str, tuple[str, ...]]:
    """Decide whose questions apply. The folder's own claim counts last, since it can be copied."""
    if assignment is None or not assignment.seed:
        return (assignment.find_student(label) if assignment else "") or label, ()
    claimed = ""
    with suppress(UserError):
        claimed = own.student if (own := handout.read_handout(copy)) else ""
    if claimed in assignment.students and claimed in map(assignment.find_student, label.split()):
        return claimed, ()  # on Gradescope, the label lists all members of a group
    if student := assignment.find_student(label):
        is_foreign = claimed not in ("", student)
        return student, (f"contains the handout of {claimed[:100]}",) if is_foreign else ()
    if claimed in assignment.students:
        return claimed, (f"{label} names no student; graded as {claimed}",)
    return label, (f"{label} names no student",)
