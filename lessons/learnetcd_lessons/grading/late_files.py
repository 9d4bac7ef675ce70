"""The files that a lessons folder gets only when a command leads to them.

Those are the exercises on the full edition's code, which would be mistaken for a chapter's own, the
methods that the course has gained since the folder was started, and a notebook's client program.
"""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from learnetcd_lessons.assignments.handout import read_handout
from learnetcd_lessons.checks.exercise import Method, is_full_edition_part
from learnetcd_lessons.content.chapter import Chapter, chapter_by_id, exercise_or_none
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.grading import folder
from learnetcd_lessons.old_files import second_edition

CLIENT_FILE = "my_client.py"


def add_late_files(lessons_dir: Path, ids: Iterable[str]) -> None:
    """Write those that these exercises lack. An assignment's folder stays as it was handed out."""
    missing = [
        id_ for id_ in filter(_is_late, ids) if not folder.path_of(lessons_dir, id_).exists()
    ]
    _add(
        lessons_dir,
        {folder.path_of(lessons_dir, each): folder.initial_text(each) for each in missing},
    )


def add_client_file(lessons_dir: Path, chapter: Chapter) -> None:
    """Give a reader in the terminal the client program that the notebook has in a cell."""
    path = folder.chapter_dir(lessons_dir, chapter) / CLIENT_FILE
    for part in chapter.body():
        if isinstance(part, Cell) and part.client_program and not path.exists():
            _add(lessons_dir, {path: part.client_program})


def _add(lessons_dir: Path, texts: dict[Path, str]) -> None:
    if texts and not read_handout(lessons_dir):
        with suppress(OSError):  # reading the course needs no writable folder
            for path, text in texts.items():
                folder.write(path, text)


def _is_late(id_: str) -> bool:
    exercise = exercise_or_none(id_)
    is_old = id_ in second_edition.required_ids(chapter_by_id(id_).number)
    return is_full_edition_part(exercise) or (isinstance(exercise, Method) and not is_old)
