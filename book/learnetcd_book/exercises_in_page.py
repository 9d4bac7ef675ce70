"""Exercises in a web page, using a learner's folder that is stored in the browser.

    {"exercise": "3.3"}                     the text of the learner's file
    {"exercise": "3.3", "text": "..."}      save it, and grade it
    {"exercise": "3.3", "draft": "...", "base": "..."}    save it; `base` is what the page last saw
    {"exercise": "3.3", "wants": "hint"}    or "check", or "reset": restore the initial file
    {"answers": [["3.1", 2, "CB"]]}         the letters given to questions of sheets, in order
    {"raft": "open"}                        a chapter's editor (`grading/edited_raft.py`)
    {"solved": ["3.4", "6.2"]}              which of these exercises are done
    {"folder": ""}                          the folder as a zip file, in base64
    {"folder": "UEsDB..."}                  put the files of such a zip file here

The browser preserves the folder between visits (`theme/worker.js`). The folder is portable: it can
be exported for `learnetcd lesson start --import` in a terminal, and vice versa.
"""

import base64
import io
import zipfile
from contextlib import suppress
from itertools import groupby
from operator import itemgetter
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.share import read_code
from learnetcd.util.text import read_text
from learnetcd_lessons.checks.exercise import BreakIt, Code, MakeIt
from learnetcd_lessons.content.chapter import (
    MEMBER_FILE,
    chapter_by_id,
    exercise_by_id,
    exercise_or_none,
)
from learnetcd_lessons.grading import edited_raft, folder, folder_merge, member_file, my_etcd
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.grader_process import failing_run
from learnetcd_lessons.grading.line_numbers import with_editor_lines
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.pages import WorkSaver, correct_letter, open_exercise_session

LESSONS_FOLDER = Path("/lessons")
"""The learner's folder."""
CORRECT = "*"
"""An answer of which an earlier version's page has stored only that it was correct."""


def handle_request(request: dict[str, object]) -> dict[str, object]:
    """Carry out one of the requests listed above. The reply's `said` is a message to display."""
    match request:
        case {"exercise": str(id_), "text": str(text)}:
            return save_and_grade(id_, text)
        case {"exercise": str(id_), "draft": str(text), "base": str(base)}:
            return save_draft(id_, text, base)
        case {"answers": list(answers)}:
            save_answers(answers)
            return {"said": ""}
        case {"exercise": str(id_), "wants": "check"}:
            return grade_and_record(id_)
        case {"exercise": str(id_), "wants": "hint"}:
            chapter, exercise = exercise_by_id(id_)
            return {"said": progress().next_hint(id_, chapter.hints(exercise))}
        case {"exercise": str(id_), "wants": "reset"}:
            message = ""
            if copy := reset(id_):
                message = f"Your version is kept as {copy.name}, which an export includes."
            return {"text": exercise_text(id_), "said": message}
        case {"exercise": str(id_)}:
            return {"text": exercise_text(id_), "done": progress().for_exercise(id_).done}
        case {"raft": str()}:
            _prepare_folder()
            return edited_raft.handle_request(LESSONS_FOLDER, request)
        case {"solved": list(ids)}:
            return {"solved": [id_ for id_ in ids if progress().for_exercise(id_).done]}
        case {"folder": ""}:
            return {"folder": export_folder()}
        case {"folder": str(encoded_zip)}:
            return {"said": import_folder(encoded_zip)}
        case _:
            raise AssertionError(f"no request: {request}")


def progress() -> Progress:
    """Read the learner's progress file, creating it on the first visit."""
    if not (LESSONS_FOLDER / folder.PROGRESS_FILE).exists():
        folder.write(LESSONS_FOLDER / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    return Progress.read(LESSONS_FOLDER)


def solved_methods() -> dict[str, str]:
    """Return the reader's file for each method of the tiny edition that is solved, by ID."""
    if not (LESSONS_FOLDER / folder.PROGRESS_FILE).exists():
        return {}
    current = progress()
    paths = {id_: folder.path_of(LESSONS_FOLDER, id_) for id_ in my_etcd.methods()}
    return {
        id_: read_text(path, "answer")
        for id_, path in paths.items()
        if current.for_exercise(id_).done
        and path.is_file()
        and not folder.is_untouched(LESSONS_FOLDER, id_)  # it has been reset since
    }


def _prepare_folder() -> None:
    """Ensure a readable progress file, which also records how the chapters' folders are named."""
    progress()


def ensure_exercise_file(id_: str) -> Path:
    """Return the path of the learner's file for an exercise, creating the file if necessary."""
    _prepare_folder()
    path = folder.path_of(LESSONS_FOLDER, id_)
    if not path.exists():
        reset(id_)
    elif path.name == MEMBER_FILE:  # add newly solved parts, unless the learner has edited the file
        with suppress(UserError):
            _assemble_member_file()
    return path


def reset(id_: str) -> Path | None:
    """Restore an exercise's file, and return the copy of the learner's version, if any.

    The whole member is assembled from the parts solved so far.
    """
    path = folder.path_of(LESSONS_FOLDER, id_)
    if path.name != MEMBER_FILE:
        return folder.reset(LESSONS_FOLDER, id_)
    copy = folder.back_up(path) if path.is_file() else None
    path.unlink(missing_ok=True)
    _assemble_member_file()
    return copy


def _assemble_member_file() -> None:
    """Combine the learner's solutions into one module."""
    for _report_line in member_file.gather(LESSONS_FOLDER, progress()):
        pass  # the generator writes the file as it runs; its report is meant for a terminal


def exercise_text(id_: str) -> str:
    """Return the editable text of an exercise, creating its file if necessary."""
    return editable_text(ensure_exercise_file(id_))


def editable_text(path: Path) -> str:
    """Return a file without the task, which the page already shows."""
    contents = read_text(path, "answer")
    text = folder.strip_task_comment(contents)
    return text if text == contents else text.removeprefix("\n")  # the line that `save` adds


def save(path: Path, text: str) -> None:
    """Replace the editable text of a file."""
    contents = read_text(path, "answer")
    heading = contents.removesuffix(folder.strip_task_comment(contents))
    if heading:
        text = f"{heading}\n{text}"
    folder.write(path, text)


def save_draft(id_: str, text: str, base: str) -> dict[str, object]:
    """Save an editor's text. If another tab has changed the file since `base`, keep that too."""
    path = folder.path_of(LESSONS_FOLDER, id_)
    message = ""
    if not path.is_file():
        folder.write(path, text)
    elif editable_text(path) not in (base, text) and not folder.is_untouched(LESSONS_FOLDER, id_):
        copy = folder.back_up(path)
        message = (
            "This exercise was also changed in another tab. That version is kept as "
            f"{copy.name}, which an export includes."
        )
    save(path, text)
    return {"text": editable_text(path), "said": message}


def save_answers(answers: list[tuple[str, int, str]]) -> None:
    """Write answers to their sheets. The first attempts go first, because their score is kept."""
    first = [(id_, number, letters[0]) for id_, number, letters in answers]
    last = [(id_, number, letters[-1]) for id_, number, letters in answers if len(letters) > 1]
    for attempts in (first, last):
        for id_, group in groupby(attempts, key=itemgetter(0)):
            ensure_exercise_file(id_)
            saver = WorkSaver(chapter_by_id(id_), LESSONS_FOLDER)
            for _, number, given in group:
                letter = correct_letter(id_, number) if given == CORRECT else given
                if warning := saver.write_answer(id_, number, letter):
                    raise UserError(warning)
            if warning := saver.record_sheet(id_):
                raise UserError(warning)


def save_and_grade(id_: str, text: str) -> dict[str, object]:
    """Save a text to the learner's file, and grade it."""
    save(ensure_exercise_file(id_), text)
    return grade_and_record(id_)


def grade_and_record(id_: str) -> dict[str, object]:
    """Grade the learner's file, and record the result."""
    verdict = grade(LESSONS_FOLDER, id_)
    progress().record(id_, verdict)
    exercise = exercise_or_none(id_)
    path = folder.path_of(LESSONS_FOLDER, id_)
    if isinstance(exercise, Code) and path.is_file():
        with suppress(UserError):  # the result already says that the file is unreadable
            verdict = with_editor_lines(verdict, path, editable_text(path))
    reply = {"done": verdict.passed, "said": verdict.sentence, "printed": verdict.printed}
    if not isinstance(exercise, Code):
        return reply
    # The page shows the run, so it omits the command that opens it in a terminal.
    message = verdict.sentence.partition("\nWatch it:")[0]
    if verdict.film:
        return reply | {"said": message, "film": verdict.film}
    if run := failing_run(exercise, ensure_exercise_file(id_), verdict):
        link = f"{run.share_code()}@{run.view().step}"
        return reply | {"said": message, "run": link, "contrast": verdict.contrast}
    return reply


def open_exercise(id_: str, code: str) -> Session:
    """Open a scene exercise's cluster, which grades and saves its own run.

    Given a share code, resume that run. This is needed because the page must restart Python after
    an infinite loop.
    """
    ensure_exercise_file(id_)
    chapter, exercise = exercise_by_id(id_)
    assert isinstance(exercise, MakeIt | BreakIt), f"{id_} has no cluster"
    session = open_exercise_session(exercise, WorkSaver(chapter, LESSONS_FOLDER))
    if code:
        run = read_code(code)
        if run.setup != session.recording().setup:  # the reader had opened another run there
            return Session.of(run)
        session.seek(0)
        for decision in run.decisions:
            session.choose(decision)
    return session


def export_folder() -> str:
    """Zip the learner's folder. `learnetcd lesson start` adds any files that were never opened."""
    _prepare_folder()
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as files:
        for path in sorted(LESSONS_FOLDER.rglob("*")):
            if path.is_file():
                files.write(path, path.relative_to(LESSONS_FOLDER.parent))
    return base64.b64encode(out.getvalue()).decode()


def import_folder(encoded_zip: str) -> str:
    """Merge a zipped learner's folder into this one, and return a report."""
    with folder_merge.unpacked(io.BytesIO(base64.b64decode(encoded_zip))) as source:
        news, copies = folder_merge.merge(source, progress())
    report = f"Imported {news or 'nothing new'}."
    if copies:
        names = ", ".join(str(copy.relative_to(LESSONS_FOLDER)) for copy in copies)
        report += f" The other versions are kept, and an export includes them: {names}."
    return report
