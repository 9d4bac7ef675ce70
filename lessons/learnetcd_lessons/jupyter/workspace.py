"""Where a notebook saves its work, and how a cell shares an exercise's file with an editor.

    since the notebook last saved    the file                    what is checked
    only the cell changed            is replaced                 the cell
    only the file changed            is kept                     the file
    both changed                     is copied, then replaced    the cell

A file that passes is replaced only by a cell that passes, and is copied first. The first check in a
reopened notebook copies the file too, because the notebook may have been saved before the file was.
So does a check that reaches its time limit, because that code may be correct.
"""

import sys
from collections.abc import Callable
from pathlib import Path
from string import ascii_uppercase
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.util.text import read_text, user_path
from learnetcd_lessons.checks.breakpoints import has_breakpoint
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.grading.progress import Progress

BROWSER_DRIVE = Path("/drive")
"""The files that JupyterLite keeps in the browser's storage."""


class _LastSave(NamedTuple):
    """The code that a notebook last saved. If there is none, the checksum matches no code."""

    checksum: str = ""
    passed: bool = False


class _SaveResult(NamedTuple):
    """What came of saving a cell."""

    note: str = ""
    """Tells the learner if the file was kept or copied."""
    verdict: ExerciseResult | None = None
    """The cell's grade, if it was needed to decide whether to save."""


# --- the notebook's surroundings ------------------------------------------------------------------


def find_folder(name: str | Path | None = None) -> Path | None:
    """Return the named lessons folder, or else the notebook's, or None if that is unknown.

    In a browser, the folder is created on first use.
    """
    if name is not None:
        return folder.validate(user_path(name).resolve())
    if sys.platform == "emscripten" and Path.cwd().is_relative_to(BROWSER_DRIVE):
        return _create_browser_folder()
    return _find_nearby_folder()


def _create_browser_folder() -> Path:
    lessons_dir = BROWSER_DRIVE / "my-work"
    folder.start(lessons_dir, only=[])  # each file is written when it is needed
    return lessons_dir


def _find_nearby_folder() -> Path | None:
    """Look above the notebook, above the working directory, and then for just one below it."""
    # VS Code may start the kernel above the notebook's folder, but it reveals the notebook's path.
    notebook = getattr(sys.modules.get("__main__"), "__vsc_ipynb_file__", ".")
    try:
        return folder.find(Path(notebook))
    except UserError:
        if current := folder.find_current():
            return current
    children = folder.find_children(Path())
    return children[0] if len(children) == 1 else None


def no_folder_warning(chapter: int) -> str:
    """Return the warning for a notebook that has no lessons folder."""
    if sys.platform == "emscripten":
        return "Not saved in your progress: for that, solve it on the chapter's web page."
    return (
        "Not saved: this notebook does not know your lessons folder. Name it in the first cell, as "
        f'in `lesson = Lesson({chapter}, folder="raft")`. '
        "To create one, run `learnetcd lab raft`."
    )


def is_marimo() -> bool:
    """Whether this code runs in a marimo notebook."""
    marimo = sys.modules.get("marimo")
    return marimo is not None and bool(marimo.running_in_notebook())


# --- saved work -----------------------------------------------------------------------------------


def saved_answers(lessons_dir: Path | None, id_: str) -> dict[int, str]:
    """Return the letters on an answer sheet, by question. An unreadable sheet has none."""
    if lessons_dir is None:
        return {}
    try:
        text = read_text(folder.path_of(lessons_dir, id_), "answer")
    except OSError, UserError:
        return {}
    numbers = {int(label) for label, _ in answer_sheet.ANSWER.findall(text)}
    answers = {}
    for number in numbers:
        for letter in ascii_uppercase:
            if answer_sheet.has_answer(text, number, letter):
                answers[number] = letter
    return answers


def save_and_grade(
    lessons_dir: Path,
    id_: str,
    cell: str,
    text: str,
    grade: Callable[[Path], ExerciseResult],
    *,
    regrade: Callable[[Path], ExerciseResult],
    is_resuming: bool,
) -> tuple[ExerciseResult, str]:
    """Grade and save `text`, the code made from `cell`, by the table in the module's docstring.

    Return the result, and a note if the file was kept or copied. `is_resuming` is true for an
    exercise's first check since the notebook was opened. `regrade` judges the file that the cell
    is about to replace, without stopping at its breakpoints.
    """
    path = folder.path_of(lessons_dir, id_)
    progress = Progress.read(lessons_dir)
    last_save = _LastSave(*progress.cells[id_]) if id_ in progress.cells else _LastSave()
    is_stub = folder.is_initial_cell(id_, cell)

    if folder.is_untouched(lessons_dir, id_):
        contents = folder.initial_text(id_) if is_stub else text
        folder.write(path, contents)
        result = _SaveResult()
    elif has_code(path, text):  # the file is up to date
        result = _SaveResult()
    elif is_stub and _was_being_debugged(path, last_save):  # the learner has removed a breakpoint
        result = _SaveResult(copy_and_replace(path, text))
    elif is_stub or folder.checksum(text) == last_save.checksum:  # only the file changed
        note = f"That is the result of {path.name}, which you have edited, and not of this cell."
        result = _SaveResult(f"{note} To edit that code here, copy it from the file into the cell.")
    else:
        result = _save_changed_cell(
            path, text, grade, last_save, regrade=regrade, is_resuming=is_resuming
        )

    is_saved = has_code(path, text)
    verdict = grade(path) if result.verdict is None else result.verdict
    saved = _LastSave(folder.checksum(text), verdict.passed)
    note = result.note
    if verdict.timed_out and saved.checksum == last_save.checksum:
        saved = last_save
    if verdict.timed_out and is_saved and not (saved.passed or is_stub):
        note = f"{note} This version is kept as {folder.back_up(path).name}.".strip()
    with progress.updating():
        progress.add_result(id_, verdict)
        if is_saved:
            progress.cells[id_] = saved
    return verdict, note


def _was_being_debugged(path: Path, last_save: _LastSave) -> bool:
    """Whether a file is an unsolved attempt with a breakpoint, just as a notebook saved it."""
    if last_save.passed or folder.checksum(path.read_bytes()) != last_save.checksum:
        return False
    return has_breakpoint(read_text(path, "answer"))


def _save_changed_cell(
    path: Path,
    text: str,
    grade: Callable[[Path], ExerciseResult],
    last_save: _LastSave,
    *,
    regrade: Callable[[Path], ExerciseResult],
    is_resuming: bool,
) -> _SaveResult:
    """Save new code, without losing a solution or any work that exists only in the file."""
    is_file_edited = folder.checksum(path.read_bytes()) != last_save.checksum
    needs_regrading = is_file_edited or (is_resuming and not last_save.passed)
    file_passes = regrade(path).passed if needs_regrading else last_save.passed
    if file_passes:
        verdict, note = replace_if_passing(path, text, grade)
        return _SaveResult(note, verdict)
    if is_file_edited or is_resuming:
        note = copy_and_replace(path, text)
        return _SaveResult(note)
    folder.write(path, text)
    return _SaveResult()


def has_code(path: Path, text: str) -> bool:
    """Whether a file contains exactly this code, apart from the task at its top."""
    saved = path.read_text(encoding="utf-8", errors="replace")
    return text.strip() in (saved.strip(), folder.strip_task_comment(saved).strip())


def replace_if_passing(
    path: Path, text: str, grade: Callable[[Path], ExerciseResult]
) -> tuple[ExerciseResult, str]:
    """Replace a solution only if the new code passes too. Return its grade, and a note."""
    # Next to the solution, the attempt can import the same helpers.
    attempt = path.with_suffix(f".attempt{path.suffix}")
    folder.write(attempt, text)
    verdict = grade(attempt)
    if not verdict.passed:
        return verdict, f"Your earlier solution passes, so it stays in {path.name}."
    attempt.unlink()
    return verdict, copy_and_replace(path, text)


def copy_and_replace(path: Path, text: str) -> str:
    """Back up a file and replace it. Return a note that names its copy."""
    copy = folder.back_up(path)
    folder.write(path, text)
    return f"This cell replaced {path.name}. The earlier version is now {copy.name}."
