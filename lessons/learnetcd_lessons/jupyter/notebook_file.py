"""A notebook in the learner's folder: write it, and update it when the course has changed.

    03_leader_election.ipynb            the current text, with the solutions from the folder
    03_leader_election.before.ipynb     the earlier notebook, if the learner had saved it

A notebook's metadata records its *edition*: learnetcd's version, and a checksum of the text from
which it was made. A new edition makes it outdated, and so does a link that misses one of the
course's notebooks. The learner's other edits do not. Two more checksums describe the file as it was
written. One, of all its contents, shows whether an update must keep a copy. The other, of its
cells' text, shows whether the copy has more than output.

Left out: merging. Notes, and code that was never checked, remain in the earlier notebook.
"""

import json
import re
import sqlite3
from contextlib import AbstractContextManager, closing, suppress
from dataclasses import dataclass
from importlib import import_module
from itertools import pairwise
from pathlib import Path
from typing import Any

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.util.text import read_text
from learnetcd_lessons.checks.exercise import NOT_SHOWN, Code, Commands, LabStage, OwnMember
from learnetcd_lessons.content.chapter import (
    Chapter,
    chapter_by_number,
    chapters,
    exercise_names_in_text,
)
from learnetcd_lessons.content.unnumbered import (
    FAULT_TEST,
    HOUR,
    PAGES,
    UnnumberedPage,
    all_notebooks,
)
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.jupyter.contents import checklist
from learnetcd_lessons.jupyter.layout import (
    CONTENTS_FILE,
    LINK_TARGET,
    notebook_path,
    resolve_links,
)

EDITION_KEY = "learnetcd_edition"
CELLS_KEY = "learnetcd_cells"
CONTENTS_KEY = "learnetcd_contents"
FOLDER_GUIDE = """\
**Finding your way.** The folder icon above the file list leads to all chapters, in reading order.
In each folder, open the notebook, which has an orange icon. The other files store answers to
exercises, so you need not open them. At first, the later notebooks take a few minutes to appear.
"""
EXERCISE_CALL = re.compile(r'lesson\.(?:check|open|predict)\("(\w+)"')


@dataclass(frozen=True, slots=True)
class NotebookFile:
    """A notebook in a lessons folder. Its file need not exist yet."""

    lessons_dir: Path
    chapter: Chapter | UnnumberedPage

    @property
    def path(self) -> Path:
        """The notebook's path in the learner's folder."""
        return notebook_path(self.lessons_dir, self.chapter)

    def create(self) -> None:
        """Write the notebook, unless it exists."""
        if self.path.exists():
            return
        text = serialize_and_sign(self._generate())
        # Generating takes a while, and JupyterLab may have saved this file in the meantime.
        if not self.path.exists():
            folder.write(self.path, text)

    def is_outdated(self) -> bool:
        """Whether the file exists, but is of another edition, or links to a moved notebook."""
        try:
            edition: object = json.loads(self.path.read_bytes())["metadata"][EDITION_KEY]
        except OSError:
            return False
        except ValueError, LookupError, TypeError:  # it is corrupt, or records no edition
            return True
        text = _sources(self.path.read_bytes())
        return edition != self._current_edition() or text != self._resolve_links(text)

    def update(self) -> Path | None:
        """Write the current edition with the learner's solutions. Return a backup of any edits.

        A notebook that has only new output is copied too, but that copy needs no mention.
        """
        contents = self._generate()
        for chapter in self._owners():
            insert_solutions(contents["cells"], self.lessons_dir, chapter)
        text = serialize_and_sign(contents)
        backup = None
        if not _is_as_written(self.path):
            backup = folder.back_up(self.path, extension=".ipynb")
        folder.write(self.path, text)
        return backup if backup and _is_edited(backup) else None

    def remove(self) -> Path | None:
        """Delete the notebook, so that it is written again. Return a backup, if it had any work."""
        backup = None if _is_as_written(self.path) else folder.back_up(self.path, ".ipynb")
        self.path.unlink()
        return backup

    def describe_moved_work(self, earlier: bytes) -> list[str]:
        """Say where each begun exercise is that the earlier notebook had, and this one lacks."""
        if isinstance(self.chapter, UnnumberedPage):
            return []
        gone = _exercises_in(earlier) - _exercises_in(self.path.read_bytes())
        notes = []
        for name in sorted(gone):
            owner = self.chapter.owner_of(name)
            if name not in owner.names():  # it is retired
                continue
            exercise = owner.exercise(name)
            id_ = owner.id_of(exercise)
            if folder.is_untouched(self.lessons_dir, id_):
                continue
            place = "is no longer in this notebook"
            if exercise.shown_in not in ("", NOT_SHOWN):
                host = PAGES.get(exercise.shown_in) or chapter_by_number(int(exercise.shown_in))
                place = f"has moved to {NotebookFile(self.lessons_dir, host).path.name}"
            file = folder.path_of(self.lessons_dir, id_).relative_to(self.lessons_dir)
            notes.append(f'"{exercise.title}" {place}. Your work is in {file}.')
        return notes

    def _owners(self) -> list[Chapter]:
        """Return the chapters whose exercises may be in this notebook."""
        if isinstance(self.chapter, UnnumberedPage):
            return list(chapters())
        names = exercise_names_in_text(self.chapter.package)
        return list(dict.fromkeys(map(self.chapter.owner_of, names)))

    def _generate(self) -> dict[str, Any]:
        """Return the contents of a new notebook, marked with its edition."""
        contents: dict[str, Any] = json.loads(self._render())
        contents["metadata"][EDITION_KEY] = self._current_edition()
        if self.chapter in (HOUR, chapters()[0]):
            guide = notebook.markdown_cell(FOLDER_GUIDE) | {"id": "folder-guide"}
            contents["cells"].append(guide)
        if self.chapter is FAULT_TEST:  # our runs would pass for the learner's, and spoil them
            for cell in contents["cells"]:
                cell.get("outputs", []).clear()
        if isinstance(self.chapter, Chapter):
            self._show_progress(contents["cells"], self.chapter)
        contents["metadata"][CELLS_KEY] = _cells_checksum(json.dumps(contents))
        contents["metadata"][CONTENTS_KEY] = _contents_checksum(contents)
        return contents

    def _show_progress(self, cells: list[dict[str, Any]], chapter: Chapter) -> None:
        """Modify `cells`: the checklist shows what the learner has solved so far."""
        with suppress(UserError):  # running its cell reports a corrupt progress file
            progress = Progress.read(self.lessons_dir)
            for cell in cells:
                if progress.by_id and cell["source"][-1:] == [notebook.SHOW_PROGRESS]:
                    shown = {"text/markdown": checklist(chapter, progress)}
                    cell["outputs"] = notebook.code_cell(notebook.SHOW_PROGRESS, shown)["outputs"]

    def _render(self) -> str:
        if isinstance(self.chapter, UnnumberedPage):
            return self._resolve_links(notebook.page_text(self.chapter))
        return self._resolve_links(notebook.notebook_text(self.chapter))

    def _resolve_links(self, text: str) -> str:
        return resolve_links(text, self.lessons_dir, start=self.path.parent)

    def _current_edition(self) -> str:
        if isinstance(self.chapter, UnnumberedPage):
            source = self.chapter.text()
        else:
            source = self.chapter.text("lesson.md")
        return f"{__version__} {folder.checksum(source)}"


def notebook_files(lessons_dir: Path) -> list[NotebookFile]:
    """Return the notebooks of a folder in reading order, whether or not they exist."""
    return [NotebookFile(lessons_dir, page) for page in all_notebooks()]


def write_contents(lessons_dir: Path) -> None:
    """Write the contents notebook with the current progress. An edited one is copied first."""
    path = lessons_dir / CONTENTS_FILE
    progress = None
    with suppress(UserError):  # running its cell reports a corrupt progress file
        progress = Progress.read(lessons_dir)
    text = notebook.contents_text(progress)
    if path.exists() and _is_edited(path):
        folder.back_up(path, extension=".ipynb")
    contents = json.loads(text)
    contents["metadata"][CELLS_KEY] = _cells_checksum(text)
    folder.write(path, serialize_and_sign(contents))


def _is_as_written(path: Path) -> bool:
    """Whether a notebook is known to hold nothing of the learner's, not even output."""
    try:
        contents = json.loads(path.read_bytes())
        recorded: object = contents["metadata"].pop(CONTENTS_KEY)
    except ValueError, LookupError, TypeError, AttributeError:  # it is corrupt, or has none
        return False
    return recorded == _contents_checksum(contents)


def _contents_checksum(contents: dict[str, Any]) -> str:
    return folder.checksum(json.dumps(contents, sort_keys=True))


def _is_edited(path: Path) -> bool:
    """Whether a notebook's cells may hold the learner's work. Running them is not an edit."""
    text = path.read_bytes()
    try:
        contents = json.loads(text)
        recorded: object = contents["metadata"].get(CELLS_KEY)
        for cell in contents["cells"]:
            if cell.get("attachments") or cell["metadata"].get("tags"):  # ours have neither
                return True
    except ValueError, LookupError, TypeError, AttributeError:  # it is corrupt
        return True
    return _cells_checksum(text) != recorded


def _cells_checksum(text: str | bytes) -> str:
    """Return a checksum of what is written in a notebook's cells, wherever its links lead."""
    return folder.checksum(LINK_TARGET.sub(r"\g<name>", _sources(text)))


def _exercises_in(text: bytes) -> set[str]:
    """Return the names of the exercises that a notebook's cells present."""
    return set(EXERCISE_CALL.findall(_sources(text)))


def _sources(text: str | bytes) -> str:
    """Return what is written in a notebook's cells, or "" if it is corrupt."""
    try:
        return "".join("".join(cell["source"]) for cell in json.loads(text)["cells"])
    except ValueError, LookupError, TypeError:
        return ""


def insert_solutions(cells: list[dict[str, Any]], lessons_dir: Path, chapter: Chapter) -> None:
    """Modify `cells`: each exercise that the learner has begun gets its saved code."""
    for exercise in chapter.exercises:
        # Only code and commands have a cell to edit. A lab stage or a member is edited as a file.
        if not isinstance(exercise, Code | Commands) or isinstance(exercise, LabStage | OwnMember):
            continue
        stub_cell = next(notebook.exercise_cells(chapter, exercise))
        for cell, following in pairwise(cells):
            # Two exercises can have the same stub, but each is followed by its own check.
            is_checked = f'.check("{exercise.name}"' in "".join(following["source"])
            if cell["source"] != stub_cell["source"] or not is_checked:
                continue
            if code := saved_code(lessons_dir, chapter, exercise):
                cell["source"] = notebook.split_lines(code)


def saved_code(lessons_dir: Path, chapter: Chapter, exercise: Code | Commands) -> str:
    """Return an exercise's file as a cell, or "" if it holds no readable work."""
    id_ = chapter.id_of(exercise)
    try:
        if folder.is_untouched(lessons_dir, id_):
            return ""
        text = read_text(folder.path_of(lessons_dir, id_), "solution")
    except OSError, UserError:  # the next check of the exercise reports the error
        return ""
    code = folder.strip_task_comment(text).strip()
    if isinstance(exercise, Code):
        return code
    return f"{exercise.name} = {_string_literal(code)}"  # a cell holds commands in a variable


def _string_literal(text: str) -> str:
    """Quote text for Python, on separate lines unless it contains the closing quotes."""
    if "'''" in text:
        return repr(text)
    return f"r'''\n{text}\n'''"


def serialize_and_sign(contents: dict[str, Any]) -> str:
    """Return a notebook's JSON text, after telling Jupyter to trust it."""
    text = json.dumps(contents, indent=1, ensure_ascii=False, sort_keys=True) + "\n"
    # Editors need no signature, and lack nbformat. In Jupyter, running the cells trusts them too.
    with suppress(ModuleNotFoundError, OSError, sqlite3.Error):
        _sign(text)
    return text


def _sign(text: str) -> None:
    """Add a notebook's signature to Jupyter's database, as `jupyter trust` does.

    Jupyter hides the stored pictures of an unsigned notebook.
    """
    notary = import_module("nbformat.sign").NotebookNotary()
    # Before nbformat 5.11, a notary is not a context manager.
    with notary if isinstance(notary, AbstractContextManager) else closing(notary.store):
        parsed = import_module("nbformat").reads(text, as_version=4)
        notary.sign(parsed)
