"""Gather the learner's solutions for all parts into the module `raft.py`.

      grant_vote      yours
      append_entries  yours; repair_log extends it
      wal             reference, until you solve wal: 06_the_write_ahead_log/3_wal.py
      start_change    reference: yours does not pass `learnetcd lesson check start_change`

If a part fails its check, learnetcd's implementation is used instead. A `raft.py` that the learner
has edited is never overwritten; the parts are written to `raft.new.py` for the learner to merge.
"""

from collections.abc import Iterator, Sequence
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.text import read_text
from learnetcd_lessons.content.chapter import (
    MEMBER_FILE,
    exercises_by_part,
    label_of,
    name_of,
)
from learnetcd_lessons.content.merge_sources import PartSource, merge_parts
from learnetcd_lessons.grading.folder import checksum, path_of, strip_task_comment, write
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress

NEW_MEMBER_FILE = "raft.new.py"
STUB_MARKER = "raise NotImplementedError"
"""The marker in every function that has not been written yet."""


def find_part(
    lessons_dir: Path, progress: Progress, part: str, ids: Sequence[str]
) -> tuple[PartSource | None, str]:
    """Return a part's source from the last of its exercises that is solved, and a remark.

    `ids` lists those exercises, latest first.
    """
    solved = next((id_ for id_ in ids if is_solved(lessons_dir, progress, id_)), None)
    if solved is None:
        return None, f"reference{explain_reference_fallback(lessons_dir, ids)}"
    text = strip_task_comment(read_text(path_of(lessons_dir, solved), "Python file"))
    more = "" if solved == ids[0] else f"; {name_of(ids[0])} extends it"
    return PartSource(label_of(solved), part, text), f"yours{more}"


def explain_reference_fallback(lessons_dir: Path, ids: Sequence[str]) -> str:
    """Explain what the learner must do to replace the reference implementation of a part."""
    for id_ in ids:
        path = path_of(lessons_dir, id_)
        if path.is_file() and STUB_MARKER not in read_text(path, "Python file"):
            return f": yours does not pass `learnetcd lesson check {name_of(id_)}`"
    file = path_of(lessons_dir, ids[0]).relative_to(lessons_dir)
    return f", until you solve {name_of(ids[0])}: {file}"


def is_solved(lessons_dir: Path, progress: Progress, id_: str) -> bool:
    """Whether an exercise is solved. Unless it is known to be, grade it and record the result."""
    if not path_of(lessons_dir, id_).is_file():
        return False
    if not progress.for_exercise(id_).done:
        progress.record(id_, grade(lessons_dir, id_))
    return progress.for_exercise(id_).done


def gather(lessons_dir: Path, progress: Progress) -> Iterator[str]:
    """Write the module, yielding lines of output for the learner."""
    pieces = []
    for part, exercises in exercises_by_part().items():
        ids = [chapter.id_of(exercise) for chapter, exercise in exercises]
        piece, remark = find_part(lessons_dir, progress, part, ids)
        yield f"  {part:<15} {remark}"
        if piece:
            pieces.append(piece)
    if not pieces:
        raise UserError(
            "You have not solved any part of the full edition yet. These are optional, and "
            "separate from my_etcd: `learnetcd lesson full` presents them."
        )
    text = merge_parts(pieces)
    path = lessons_dir / MEMBER_FILE
    old = read_text(path, "Python file") if path.is_file() else None
    is_edited = old is not None and checksum(old) != progress.gathered
    if is_edited and old != text:
        yield write_to_new_file(lessons_dir / NEW_MEMBER_FILE, text)
        return
    write(path, text)
    with progress.updating():
        progress.gathered = checksum(text)
    yield f"{MEMBER_FILE} contains {len(pieces)} of {len(exercises_by_part())} parts. To test it:"
    yield "  learnetcd lesson check 17"


def write_to_new_file(path: Path, text: str) -> str:
    """Write the module to another file, leaving the learner's version untouched."""
    if path.is_file() and read_text(path, "Python file") != text:
        raise UserError(f"{path.name} already exists. Merge it into {MEMBER_FILE}, then delete it.")
    write(path, text)
    return (
        f"You have edited {MEMBER_FILE}, so it was left unchanged. {path.name} has your current "
        f"solutions: merge what you need into {MEMBER_FILE}, then delete it."
    )
