"""A notebook in the learner's folder: write it, and update it when the course has changed.

    03_leader_election.ipynb            the current text, with the solutions from the folder
    03_leader_election.before.ipynb     the learner's earlier notebook, unchanged

A notebook's metadata records the text from which it was made, so an edit does not outdate it.

Left out: merging. Notes, and code that was never checked, remain in the earlier notebook.
"""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing, suppress
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.text import read_text
from learnetcd_lessons.checks.exercise import Code, Commands, LabStage, OwnMember
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter import notebook

EDITION_KEY = "learnetcd_edition"


@dataclass(frozen=True, slots=True)
class NotebookFile:
    """The notebook of a chapter, or without one, of the appendix."""

    lessons_dir: Path
    chapter: Chapter | None

    @property
    def path(self) -> Path:
        """The notebook's path in the learner's folder."""
        if self.chapter is None:
            return self.lessons_dir / notebook.APPENDIX_FILE
        return folder.chapter_dir(self.lessons_dir, self.chapter) / notebook.file_name(self.chapter)

    def create(self) -> None:
        """Write the notebook, unless it exists."""
        if self.path.exists():
            return
        text = serialize_and_sign(self._generate())
        if not self.path.exists():  # JupyterLab may already be running
            folder.write(self.path, text)

    def is_outdated(self) -> bool:
        """Whether it exists, and was not made from the current text."""
        try:
            edition: object = json.loads(self.path.read_bytes())["metadata"][EDITION_KEY]
        except OSError:
            return False
        except (ValueError, LookupError, TypeError):  # it is corrupt, or records no edition
            return True
        return edition != self._edition()

    def update(self) -> Path:
        """Replace the notebook, and return the copy of the earlier one."""
        contents = self._generate()
        included_chapters = [self.chapter] if self.chapter else chapters()
        for chapter in included_chapters:
            insert_solutions(contents["cells"], self.lessons_dir, chapter)
        text = serialize_and_sign(contents)
        copy = folder.back_up(self.path, extension=".ipynb")
        folder.write(self.path, text)
        return copy

    def _edition(self) -> str:
        if self.chapter is None:
            source = "".join(chapter.appendix_text() for chapter in chapters())
        else:
            source = self.chapter.text("lesson.md")
        return f"{__version__} {folder.checksum(source)}"

    def _generate(self) -> dict[str, Any]:
        if self.chapter is None:
            text = notebook.appendix_text()
        else:
            after = self.chapter.next_chapter
            next_folder = folder.subfolder_name(self.lessons_dir, after) if after else ""
            text = notebook.notebook_text(self.chapter, in_folders=True, next_folder=next_folder)
        contents: dict[str, Any] = json.loads(text)
        contents["metadata"][EDITION_KEY] = self._edition()
        return contents


def notebook_files(lessons_dir: Path) -> list[NotebookFile]:
    """Return the notebooks of a folder in reading order, whether or not they exist."""
    return [NotebookFile(lessons_dir, chapter) for chapter in (*chapters(), None)]


def insert_solutions(cells: list[dict[str, Any]], lessons_dir: Path, chapter: Chapter) -> None:
    """Replace the stub of each exercise that the learner has begun by the code in its file."""
    for exercise in chapter.exercises:
        # Only code and commands have a cell to edit. A lab stage or a member is edited as a file.
        if not isinstance(exercise, Code | Commands) or isinstance(exercise, LabStage | OwnMember):
            continue
        stub = next(notebook.exercise_cells(chapter, exercise))["source"]
        for cell in cells:
            if cell["source"] == stub and (code := saved_code(lessons_dir, chapter, exercise)):
                cell["source"] = notebook.split_lines(code)


def saved_code(lessons_dir: Path, chapter: Chapter, exercise: Code | Commands) -> str:
    """Return an exercise's file as a cell, or "" if it holds no readable work."""
    id_ = chapter.id_of(exercise)
    try:
        if folder.is_untouched(lessons_dir, id_):
            return ""
        text = read_text(folder.path_of(lessons_dir, id_), "solution")
    except (OSError, UserError):  # a check of the stub keeps the file, and reports this
        return ""
    code = folder.strip_task_comment(text).strip()
    if isinstance(exercise, Code):
        return code
    if "'''" in code:
        return f"{exercise.name} = {code!r}"
    return f"{exercise.name} = r'''\n{code}\n'''"


def serialize_and_sign(contents: dict[str, Any]) -> str:
    """Return a notebook's text, signed as by `jupyter trust`, or Jupyter hides its pictures."""
    text = json.dumps(contents, indent=1, ensure_ascii=False, sort_keys=True) + "\n"
    with suppress(OSError, sqlite3.Error):  # the notebook still works once its cells have run
        notary = import_module("nbformat.sign").NotebookNotary()
        with closing(notary.store):
            notary.sign(import_module("nbformat").reads(text, as_version=4))
    return text
