"""Where a notebook saves its work, and how a cell shares an exercise's file with an editor.

    since the notebook last saved    the file                    what is checked
    only the cell changed            is replaced                 the cell
    only the file changed            is kept                     the file
    both changed                     is copied, then replaced    the cell

A file that passes is replaced only by a cell that passes, and is copied first. The first check in a
reopened notebook copies the file too, because the notebook may have been saved before the file was.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path
from string import ascii_uppercase

from learnetcd.errors import UserError
from learnetcd.text import read_text, user_path
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.grading.progress import Progress

BROWSER_DRIVE = Path("/drive")
"""The files that JupyterLite keeps in the browser's storage."""


def find_folder(name: str | Path | None = None) -> Path | None:
    """Return the named lessons folder, or else the notebook's.

    VS Code may start the kernel above the notebook's folder, but it reveals the notebook's path.
    """
    if name is not None:
        return folder.validate(user_path(name).resolve())
    if sys.platform == "emscripten" and Path.cwd().is_relative_to(BROWSER_DRIVE):
        folder.start(BROWSER_DRIVE / "my-work", only=[])  # each file is written when it is needed
        return BROWSER_DRIVE / "my-work"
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
        f'in `lesson = Lesson({chapter}, folder="raft")`. To create one, run `learnetcd lab raft`.'
    )


def saved_answers(lessons_dir: Path | None, id_: str) -> dict[int, str]:
    """Return the letters on an answer sheet, by question. An unreadable sheet has none."""
    try:
        text = read_text(folder.path_of(lessons_dir, id_), "answer") if lessons_dir else ""
    except (OSError, UserError):
        return {}
    answers = {}
    for number in {int(label) for label, _ in answer_sheet.ANSWER.findall(text)}:
        for letter in ascii_uppercase:
            if answer_sheet.has_answer(text, number, letter):
                answers[number] = letter
    return answers


def is_marimo() -> bool:
    """Whether this code runs in a marimo notebook."""
    marimo = sys.modules.get("marimo")
    return marimo is not None and bool(marimo.running_in_notebook())


def save_and_grade(
    lessons_dir: Path,
    id_: str,
    cell: str,
    text: str,
    grade: Callable[[Path], ExerciseResult],
    *,
    is_resuming: bool,
) -> tuple[ExerciseResult, str]:
    """Grade and save `text`, the code made from `cell`, by the rules above.

    Return the result, and a note if the file was kept or copied. `is_resuming` is true for an
    exercise's first check since the notebook was opened.
    """
    path = folder.path_of(lessons_dir, id_)
    progress = Progress.read(lessons_dir)
    saved_checksum, file_passes = progress.cells.get(id_, ("", False))
    stub = folder.strip_task_comment(folder.stub(*exercise_by_id(id_)))
    is_stub = cell.strip() == stub.strip()
    verdict = None
    note = ""
    if folder.is_untouched(lessons_dir, id_):
        contents = folder.initial_text(id_) if is_stub else text
        folder.write(path, contents)
    elif has_code(path, text):
        pass  # the file is up to date
    elif is_stub or folder.checksum(text) == saved_checksum:
        note = f"{path.name} is newer than this cell, so the file was checked instead."
    else:
        is_edited = folder.checksum(path.read_bytes()) != saved_checksum
        if is_edited or (is_resuming and not file_passes):
            file_passes = grade(path).passed  # the recorded result may be out of date
        if file_passes:
            verdict, note = replace_if_passing(path, text, grade)
        elif is_edited or is_resuming:
            note = copy_and_replace(path, text)
        else:
            folder.write(path, text)
    is_saved = has_code(path, text)
    if verdict is None:
        verdict = grade(path)
    with progress.updating():
        progress.add_result(id_, verdict)
        if is_saved:
            progress.cells[id_] = (folder.checksum(text), verdict.passed)
    return verdict, note


def has_code(path: Path, text: str) -> bool:
    """Whether a file contains exactly this code, apart from the task at its top."""
    saved = path.read_text(encoding="utf-8", errors="replace")
    return text.strip() in (saved.strip(), folder.strip_task_comment(saved).strip())


def replace_if_passing(
    path: Path, text: str, grade: Callable[[Path], ExerciseResult]
) -> tuple[ExerciseResult, str]:
    """Grade code beside a solution, where it can import the same helpers. Keep what passes."""
    attempt = path.with_suffix(f".attempt{path.suffix}")
    folder.write(attempt, text)
    verdict = grade(attempt)
    if not verdict.passed:
        return verdict, f"Your earlier solution passes, so it stays in {path.name}."
    attempt.unlink()
    return verdict, copy_and_replace(path, text)


def copy_and_replace(path: Path, text: str) -> str:
    """Replace a file, and return a note that names its copy."""
    copy = folder.back_up(path)
    folder.write(path, text)
    return f"This cell replaced {path.name}. The earlier version is now {copy.name}."
