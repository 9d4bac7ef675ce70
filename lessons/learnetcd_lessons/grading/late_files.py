"""The files that a lessons folder gets only when a command leads to them.

Those are the exercises on the full edition's code, which would be mistaken for a chapter's own, and
the methods that the course has gained since the folder was started.
"""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from learnetcd_lessons.assignments.handout import read_handout
from learnetcd_lessons.checks.exercise import Method, is_full_edition_part
from learnetcd_lessons.content.chapter import chapter_by_id, exercise_or_none
from learnetcd_lessons.grading import folder
from learnetcd_lessons.old_files import second_edition


def add_late_files(lessons_dir: Path, ids: Iterable[str]) -> None:
    """Write those that these exercises lack. An assignment's folder stays as it was handed out."""
    missing = [
        id_ for id_ in filter(_is_late, ids) if not folder.path_of(lessons_dir, id_).exists()
    ]
    if missing and not read_handout(lessons_dir):
        with suppress(OSError):  # reading the course needs no writable folder
            for id_ in missing:
                folder.write(folder.path_of(lessons_dir, id_), folder.initial_text(id_))


def _is_late(id_: str) -> bool:
    exercise = exercise_or_none(id_)
    is_old = id_ in second_edition.required_ids(chapter_by_id(id_).number)
    return is_full_edition_part(exercise) or (isinstance(exercise, Method) and not is_old)
