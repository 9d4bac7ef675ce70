"""The learner's folder, with one file per exercise and one for each chapter's quizzes.

    raft/
        03_leader_election/
            1_next_leader.txt       predictions
            2_split_vote.txt        commands; or 2_split_vote.recording, saved in the TUI
            3_grant_vote.py         a function to write
            4_two_leaders.txt
            quiz.txt
            scenes/                 the chapter's scenes, to open and modify
        raft.py                     the whole member, assembled from such functions
        learnetcd-lessons.json      completed exercises, and the hints and commands used

All files belong to the learner, so whatever replaces one calls `back_up` first. The progress file
is only a cache: `learnetcd lesson check --all` rebuilds it from the other files.
"""

import os
import re
import shlex
import shutil
from collections.abc import Callable, Iterable, Mapping
from functools import cache, partial
from pathlib import Path
from zlib import crc32

from learnetcd.errors import UserError
from learnetcd.student_code.parts import PARTS
from learnetcd.student_code.stub import stub as stub_of
from learnetcd.util.platforms import replace_file, shell_command
from learnetcd_lessons.checks.exercise import (
    NOT_SHOWN,
    BreakIt,
    Code,
    Commands,
    Exercise,
    MakeIt,
    OwnMember,
    Predict,
    edits_raft,
    is_full_edition_part,
)
from learnetcd_lessons.content.chapter import (
    QUIZ,
    Chapter,
    chapter_by_id,
    chapters,
    exercise_by_id,
    exercise_or_none,
    ids_of,
    tiny_edition_files,
)
from learnetcd_lessons.content.chapter.programs import LAB_FILE, OWN_FOLDER
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.old_files.released_stubs import was_released
from learnetcd_lessons.old_files.shipped_scenes import was_shipped

PROGRESS_FILE = "learnetcd-lessons.json"
EDITION = "edition"
"""A field of the progress file. Folders that were started with the first edition lack it."""
TITLED_FOLDERS = "titled_folders"
"""Another field. Folders without it name their subfolders by `Chapter.old_slug`."""
NO_PROGRESS = f'{{"{EDITION}": 2, "{TITLED_FOLDERS}": true}}\n'
"""The contents of a new progress file."""
QUIZ_FILE = "quiz.txt"
RECORDING_SUFFIX = ".recording"
SCENE_INSTRUCTIONS = """\
Write one command per line below, such as: etcdctl put x 1, crash S1, partition 1|23, sleep 2.
`learnetcd lesson commands` lists the commands. To work in the TUI instead: learnetcd lesson {place}
"""
DOCSTRING = re.compile(r'(    """[^\n]+?)\n\n.*?"""', re.S)
"""A function's docstring with several paragraphs. The group is its first line."""


def find(start: Path) -> Path:
    """The folder of lessons that contains `start`."""
    for folder in (start.resolve(), *start.resolve().parents):
        if (folder / PROGRESS_FILE).is_file():
            return folder
    if children := find_children(start):
        names = " or ".join(f"`cd {shlex.quote(child.name)}`" for child in children)
        raise UserError(f"Not in a lessons folder. To enter yours, run {names}.")
    raise UserError(
        "Not in a lessons folder. Create one with `learnetcd lesson start DIR`, then `cd DIR`."
    )


def find_current() -> Path | None:
    """Return the lessons folder that contains the working directory, if any."""
    try:
        return find(Path())
    except UserError:
        return None


def find_children(start: Path) -> list[Path]:
    """Return the lessons folders that are directly inside `start`."""
    return sorted(
        path for path in start.resolve().glob("*") if os.path.isfile(path / PROGRESS_FILE)
    )


def validate(folder: Path) -> Path:
    """Return `folder`; raise `UserError` if it is not a lessons folder."""
    if not (folder / PROGRESS_FILE).is_file():
        raise UserError(f"{folder} is not a lessons folder: it has no {PROGRESS_FILE}.")
    return folder


def require_unmoved(folder: Path) -> None:
    """Raise `UserError` if a lessons folder was renamed or deleted while it was in use."""
    if not os.path.isdir(folder):
        raise UserError(
            f"Your lessons folder is no longer at {folder}. Move it back, or open the lesson "
            "again from where it is now."
        )


def chapter_dir(folder: Path, chapter: Chapter) -> Path:
    """The folder of a chapter, under either of its two names, or as the learner has renamed it."""
    titled = folder / chapter.slug
    old = folder / chapter.old_slug
    existing = [path for path in (titled, old) if os.path.isdir(path)]
    if len(existing) == 1:
        return existing[0]
    if not existing and (renamed := _renamed_chapter_dir(folder, chapter)):
        return renamed
    return titled if uses_title_folder_names(folder) else old


def _renamed_chapter_dir(folder: Path, chapter: Chapter) -> Path | None:
    # The number alone is not enough: `03_notes` may be a folder of the learner's own.
    for path in sorted(filter(os.path.isdir, folder.glob(f"{chapter.number:02}[!0-9a-z]*"))):
        has_exercise = any(any(path.glob(f"*_{each.name}.*")) for each in chapter.exercises)
        if has_exercise or path.name.startswith((chapter.slug, chapter.old_slug)):
            return path
    return None


def uses_title_folder_names(folder: Path) -> bool:
    """Whether the progress file records that subfolders are named after the chapters' titles."""
    try:
        return f'"{TITLED_FOLDERS}"'.encode() in (folder / PROGRESS_FILE).read_bytes()
    except OSError:
        return False


def subfolder_name(folder: Path | None, chapter: Chapter) -> str:
    """The name of a chapter's folder in `folder`, or in a new lessons folder if that is None."""
    return chapter.slug if folder is None else chapter_dir(folder, chapter).name


def path_of(folder: Path, id_: str) -> Path:
    """The file of an exercise or a quiz, by its id."""
    chapter = chapter_by_id(id_)
    if id_.endswith(QUIZ):
        return chapter_dir(folder, chapter) / QUIZ_FILE
    _, exercise = exercise_by_id(id_)
    directory = folder if isinstance(exercise, OwnMember) else chapter_dir(folder, chapter)
    return directory / file_name(folder, chapter, exercise)


def file_name(folder: Path | None, chapter: Chapter, exercise: Exercise) -> str:
    """The name of an exercise's file in `folder`, or in a new lessons folder if that is None.

    It begins with the exercise's label, so that files are listed in reading order. The folders of
    earlier versions keep their numbered files.
    """
    numbered = chapter.file_of(exercise)
    if not chapter.is_lettered or isinstance(exercise, OwnMember) or edits_raft(exercise):
        return numbered
    _, _, letter = chapter.label_of(exercise).partition(".")
    _, _, name = numbered.partition("_")
    lettered = f"{letter}_{name}"
    if folder is None:
        return lettered
    directory = chapter_dir(folder, chapter)
    if (directory / numbered).exists():
        return numbered
    is_lettered = (directory / lettered).exists() or uses_title_folder_names(folder)
    return lettered if is_lettered else numbered


def start(
    folder: Path, only: Iterable[Chapter] | None = None, *, with_full_edition: bool = True
) -> list[str]:
    """Add the missing files of all chapters, or `only` some, and return the paths written.

    A learner starts without the exercises on the full edition's code (`late_files`).
    """
    if folder.is_file():
        raise UserError(f"{folder} is a file, but a folder is required.")
    # First, because it determines the names of the subfolders.
    if not (folder / PROGRESS_FILE).exists():
        write(folder / PROGRESS_FILE, NO_PROGRESS)
    written = []
    selected = chapters() if only is None else only
    for chapter in selected:
        names = {
            chapter.file_of(exercise): file_name(folder, chapter, exercise)
            for exercise in chapter.exercises
        }
        unused = [chapter.file_of(each) for each in chapter.exercises if each.shown_in == NOT_SHOWN]
        if not with_full_edition:
            unused += map(chapter.file_of, filter(is_full_edition_part, chapter.exercises))
        if any(map(edits_raft, chapter.exercises)) and has_earlier_lab(
            chapter_dir(folder, chapter)
        ):
            unused += tiny_edition_files().keys() - {LAB_FILE}  # ours would not fit its modules
        for path, generate in _file_generators(chapter).items():
            target = chapter_dir(folder, chapter) / names.get(path, path)
            if target.exists() or path in unused:
                continue
            text = generate()
            if not target.exists():  # a notebook may have saved an answer in the meantime
                write(target, text)
                written.append(target.relative_to(folder).as_posix())
    return written


def has_earlier_lab(directory: Path) -> bool:
    """Whether the Raft lab in a chapter's folder has a module as an earlier release wrote it."""
    for name, text in tiny_edition_files().items():
        if name != LAB_FILE and (directory / name).is_file():
            data = (directory / name).read_bytes()
            if data != text.encode() and was_released(name, data):
                return True
    return False


def renew_scenes(folder: Path) -> int:
    """Replace the unedited scene files of earlier versions, and return how many there were."""
    renewed = 0
    for chapter in chapters():
        for name in chapter.scene_names():
            path = chapter_dir(folder, chapter) / "scenes" / f"{name}.txt"
            if not path.is_file():
                continue
            stored = path.read_bytes()
            current = chapter.scene_text(name).encode()
            if stored != current and was_shipped(stored):
                write(path, current)
                renewed += 1
    return renewed


def renew_sheets(folder: Path) -> int:
    """Replace the untouched answer sheets of earlier versions, and return how many there were."""
    renewed = 0
    for chapter in chapters():
        for id_ in ids_of(chapter):
            path = path_of(folder, id_)
            is_sheet = id_.endswith(QUIZ) or isinstance(exercise_or_none(id_), Predict)
            if not (is_sheet and path.is_file()):
                continue
            stored = path.read_bytes()
            if was_released(id_, stored) and stored != initial_text(id_).encode():
                write(path, initial_text(id_))
                renewed += 1
    return renewed


@cache
def _file_generators(chapter: Chapter) -> Mapping[str, Callable[[], str]]:
    """Map each of a chapter's files to a function that returns its initial text.

    Questions are generated from runs, so a text is made only when it is needed.
    """
    generators: dict[str, Callable[[], str]] = {}
    if any(map(edits_raft, chapter.exercises)):
        for path, text in tiny_edition_files().items():
            generators[path] = partial(str, text)
    for exercise in chapter.exercises:
        if not isinstance(exercise, OwnMember):  # `member_file` makes their file
            generators[chapter.file_of(exercise)] = cache(partial(stub, chapter, exercise))
    if chapter.quizzes:
        generators[QUIZ_FILE] = partial(quiz_file_text, chapter)
    for name in chapter.scene_names():
        generators[f"scenes/{name}.txt"] = partial(chapter.scene_text, name)
    return generators


def initial_text(id_: str) -> str:
    """Return the initial contents of the file of an exercise or a quiz."""
    chapter = chapter_by_id(id_)
    exercise = exercise_or_none(id_)
    name = QUIZ_FILE if exercise is None else chapter.file_of(exercise)
    generate = _file_generators(chapter).get(name)
    return generate() if generate else ""


def reset(folder: Path, id_: str) -> Path | None:
    """Restore a file to its initial contents. Return the copy of the learner's version, if any."""
    require_unmoved(folder)  # or this would create it again
    path = path_of(folder, id_)
    copy = None if is_untouched(folder, id_) else back_up(path)
    write(path, initial_text(id_))
    return copy


def is_untouched(folder: Path, id_: str) -> bool:
    """Whether an exercise's file is missing or still has its initial contents."""
    path = path_of(folder, id_)
    if not path.is_file() or was_released(id_, path.read_bytes()):
        return True
    return any(path.read_bytes() == text.encode() for text in stub_versions(initial_text(id_)))


def initial_cell(id_: str) -> str:
    """The code that an exercise's cell has in a new notebook."""
    return strip_task_comment(stub(*exercise_by_id(id_))).strip()


def is_initial_cell(id_: str, cell: str) -> bool:
    """Whether an exercise's cell is as this or an earlier release handed it out."""
    code = cell.strip()
    return code == initial_cell(id_) or was_released(id_, code.encode())


def stub_versions(text: str) -> tuple[str, str]:
    """Return a stub as it is now, and as it is in the folders of earlier versions."""
    return text, text.replace("; engine 2", "")


def back_up(path: Path, extension: str = "", *, data: bytes | None = None) -> Path:
    """Copy a file to `NAME.before`, or `NAME.before-2` and so on. No earlier copy is replaced.

    `extension` stays at the end of the name, for a file that opens only with it. `data` is another
    version of the file, to keep in place of its contents.
    """
    stem = path.name.removesuffix(extension)
    if data is None:
        data = path.read_bytes()
    copy = path.with_name(f"{stem}.before{extension}")
    number = 1
    while copy.exists() and copy.read_bytes() != data:
        number += 1
        copy = path.with_name(f"{stem}.before-{number}{extension}")
    write(copy, data)
    return copy


def write(path: Path, contents: str | bytes) -> None:
    """Write a file atomically, so that a full disk or a crash leaves the old contents intact."""
    path = path.resolve()  # a symbolic link stays one
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    try:
        temporary.write_bytes(as_bytes(contents))
        if path.exists():
            shutil.copymode(path, temporary)
        replace_file(temporary, path)
    finally:
        temporary.unlink(missing_ok=True)


def checksum(contents: str | bytes) -> str:
    """Return a short checksum, which shows later whether the learner has edited a file."""
    return f"{crc32(as_bytes(contents)):08x}"


def as_bytes(contents: str | bytes) -> bytes:
    """Return a file's contents as they are stored, with text in UTF-8."""
    return contents.encode() if isinstance(contents, str) else contents


def stub(chapter: Chapter, exercise: Exercise) -> str:
    """Return the initial contents of an exercise's file."""
    if isinstance(exercise, Predict):
        return f"{heading(chapter, exercise)}\n\n{answer_sheet.format_prediction_sheet(exercise)}"
    if isinstance(exercise, OwnMember):
        return ""
    if edits_raft(exercise):
        return chapter.text("lab/stub.py")
    if isinstance(exercise, Code):
        return f"{heading(chapter, exercise)}\n\n{code_stub(chapter, exercise)}"
    if isinstance(exercise, Commands):
        commands = chapter.text(f"{exercise.name}/stub.txt")
        return f"{heading(chapter, exercise)}\n\n{commands}"
    return f"{chapter.stub_header(exercise)}{heading(chapter, exercise)}\n"


def code_stub(chapter: Chapter, exercise: Code) -> str:
    """Return the function to write, without its body.

    A part's docstring states the rule that the learner is meant to discover, so only its first
    paragraph is kept.
    """
    if not exercise.part:
        return chapter.text(f"{exercise.name}/stub.py")
    return DOCSTRING.sub(r'\1"""', stub_of(PARTS[exercise.part]))


def heading(chapter: Chapter, exercise: Exercise) -> str:
    """Format the task as comments for the top of a file."""
    label = chapter.label_of(exercise)
    lines = [f"{label} {exercise.title}", "", *exercise.task.strip().split("\n"), ""]
    lines.append(f"Read the chapter: learnetcd lesson {chapter.location_of(exercise)}")
    if isinstance(exercise, MakeIt | BreakIt):
        lines += SCENE_INSTRUCTIONS.format(place=chapter.location_of(exercise)).split("\n")
    name = chapter.full_name_of(exercise)
    lines.append(f"learnetcd lesson check {name}     learnetcd lesson hint {name}")
    return "\n".join(f"# {line}".rstrip() for line in lines)


def strip_task_comment(text: str) -> str:
    """The text below the task, which ends at the line with the commands."""
    lines = text.split("\n")
    for number, line in enumerate(lines):
        if line.startswith("# learnetcd lesson check"):
            return "\n".join(lines[number + 1 :])
    return text


def quiz_file_text(chapter: Chapter) -> str:
    """Return the answer sheet for a chapter's quizzes."""
    top = f"# Chapter {chapter.number}: {chapter.title}\n"
    top += "# Write one letter after each `answer`, then run:\n"
    sheet = "\n".join(
        answer_sheet.quiz_text(number, quiz)
        for number, quiz in enumerate(chapter.quizzes, 1)
        if chapter.is_on_sheet(quiz)
    )
    return f"{top}# learnetcd lesson check {chapter.number}\n\n{sheet}"


def open_scene_command(chapter: Chapter, scene: str, folder: Path | None = None) -> str:
    """The command that opens a scene; a chapter's own scenes are files in the learner's folder."""
    if chapter.tiny_scene(scene):
        copy = ("--tiny", OWN_FOLDER) if folder and (folder / OWN_FOLDER).is_dir() else ()
        return shell_command("learnetcd", "tui", *copy, "--scenario", scene)
    is_chapter_scene = scene in chapter.scene_names()
    if is_chapter_scene and chapter.is_page:  # the learner's folder has no copy of its scenes
        return shell_command("learnetcd", "lesson", chapter.package.rpartition(".")[2])
    path = f"{subfolder_name(folder, chapter)}/scenes/{scene}.txt" if is_chapter_scene else scene
    return shell_command("learnetcd", "tui", "--scene", path)


def open_in_tui_command(path: Path) -> str:
    """Return the command that opens a learner's scene or recording in the TUI."""
    kind = "recording" if path.suffix == RECORDING_SUFFIX else "scene"
    command = shell_command("learnetcd", "tui", f"--{kind}", f"{path.parent.name}/{path.name}")
    return f"Watch it: {command}"
