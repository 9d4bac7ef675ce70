"""Find each exercise's file in a submission, and arrange the files as a lessons folder.

    hw1.zip/bob/03_leader_election/3_grant_vote.py      by its place
    Downloads/vote.py                                   by the comment at its top
    3_grant_vote (1).py                                 by its name, or by the function in it

An edited file takes precedence over an unchanged one. If it is not clear which file holds the work,
the exercise is not graded, because a zero would claim that the student did not solve it.

Each file is sorted into a *slot*: the ID of its exercise, or `LAB_FILE` or `MEMBER_FILE` for the
files that several exercises share. A *stray* is a file that may hold work, but fits no slot.
"""

import json
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from learnetcd.util.text import normalize_newlines
from learnetcd_lessons.assignments import handout
from learnetcd_lessons.assignments.predictions import TOPICS, sheet_path
from learnetcd_lessons.assignments.sender import split_platform_name
from learnetcd_lessons.assignments.unpacking import IGNORED, Files
from learnetcd_lessons.checks.exercise import Method, OwnMember, edits_raft
from learnetcd_lessons.content.chapter import (
    LAB_FILE,
    MEMBER_FILE,
    all_ids,
    chapter_by_id,
    exercise_by_id,
    exercise_or_none,
    find_id,
    is_scene_exercise,
)
from learnetcd_lessons.content.chapter.programs import BUGGY_FOLDER, OWN_FOLDER
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.grading.folder import PROGRESS_FILE, RECORDING_SUFFIX
from learnetcd_lessons.old_files.released_stubs import was_released

MAX_LISTED_PATHS = 3
CHECK_COMMAND = re.compile(r"^# .*learnetcd lesson check (\w+)(\.\w+)?", re.MULTILINE)
"""The comment in an exercise's file that names it. A quiz has only the chapter's number."""
FUTURE_IMPORT = "from __future__ import annotations"
POSITION = re.compile(r"^(\d+|[a-z])_")
"""The prefix that orders the files of a chapter, such as `3_` or `a_`."""
SHEET_OWNER = re.compile(r"# .*: questions for\s+(.+)\.\s+Read\s+chapter")
NOT_WORK = re.compile(
    r"(^|/)(scenes/|mine/(?!raft))|README|_attempt_|\.attempt\.|onlinetext"
    r"|\.(json|html|recording|before[-\d]*)$"
)
"""The other files of a handout, and those that its checks write."""
NOT_PLAIN_TEXT = re.compile(r"\0|\A(\{\\rtf|%PDF)")
"""Matches a binary file, such as a word processor's or a picture, and UTF-16, RTF and PDF."""


@dataclass(frozen=True, slots=True)
class Work:
    """The file that holds an exercise's solution."""

    path: PurePosixPath | None
    problem: str = ""
    """Why the exercise cannot be graded."""
    flags: tuple[str, ...] = ()
    is_missing: bool = False


class Rank(NamedTuple):
    """A sort key that puts the file that most likely holds the work first."""

    is_misplaced: bool
    is_misnamed: bool
    depth: int
    path: PurePosixPath

    def is_tied_with(self, other: Rank) -> bool:
        """Whether neither file has a better place or a better name."""
        return self.is_misplaced == other.is_misplaced and self.is_misnamed == other.is_misnamed


def group_submissions(paths: Iterable[Path]) -> list[list[Path]]:
    """Group the files that a platform has saved separately for one student."""
    groups = dict[object, list[Path]]()
    for path in dict.fromkeys(paths):
        if path.name == ".." or not IGNORED.fullmatch(path.name):  # `..` is not a hidden file
            groups.setdefault(_submission_key(path), []).append(path)
    return list(groups.values())


def _submission_key(path: Path) -> object:
    """Return a value that is the same for all files of one submission."""
    sender, own_name = split_platform_name(path.name)
    is_from_platform = own_name or "_attempt_" in path.name or "_assignsubmission_" in path.name
    if not is_from_platform:
        return path
    numbers = re.findall(r"\d+", path.name.removesuffix(own_name))
    return (path.parent, sender, *numbers[:1])  # the first number tells namesakes apart


def handout_owners(files: Files) -> dict[PurePosixPath, str]:
    """Map each handout's folder to its student. If there is none, map each personal sheet."""
    owners = {}
    sheets = {}
    for path, data in files.items():
        if data and path.name == handout.FILE:
            with suppress(ValueError, TypeError, LookupError, RecursionError):
                owners[path.parent] = str(json.loads(data)["student"])
        elif data and (match := SHEET_OWNER.match(decode(data))):
            sheets[path] = match[1]
    return owners or sheets


def handout_version(files: Files) -> str | None:
    """Return the version in a submission's handout: "" if it has none, None without a handout."""
    for path, data in files.items():
        if data and path.name == handout.FILE:
            with suppress(ValueError, AttributeError, RecursionError):
                return str(json.loads(data).get("version", ""))
    return None


def without_other_handouts(files: Files, student: str) -> Files:
    """Leave out the classmates' folders, if the student's own is there too."""
    # Only folders count here. A path that is in `files` is a single sheet.
    owners = {path: name for path, name in handout_owners(files).items() if path not in files}
    if student not in owners.values():
        return files

    def owner_of(path: PurePosixPath) -> str:
        return next((owners[parent] for parent in path.parents if parent in owners), student)

    return {path: data for path, data in files.items() if owner_of(path) == student}


def stage_work(files: Files, ids: Sequence[str], copy: Path) -> dict[str, Work]:
    """Write the exercises' files to their places in `copy`, with the modules next to them."""
    texts = {path: decode(data) for path, data in files.items() if data is not None}
    slots = {path: classify(path, text, ids) for path, text in texts.items()}
    strays = [path for path in files if not slots.get(path) and not NOT_WORK.search(str(path))]
    progress_files = [path for path in texts if path.name == PROGRESS_FILE]
    progress = texts[min(progress_files)] if progress_files else folder.NO_PROGRESS
    folder.write(copy / PROGRESS_FILE, progress)
    return {id_: stage_exercise(id_, texts, slots, strays, copy) for id_ in ids}


def stage_exercise(
    id_: str,
    texts: dict[PurePosixPath, str],
    slots: dict[PurePosixPath, str],
    strays: list[PurePosixPath],
    copy: Path,
) -> Work:
    """Choose one exercise's file and recording, and write them to their places in `copy`."""
    paths = sorted((path for path in slots if slots[path] == slot_of(id_)), key=rank)
    versions = {path: texts[path] for path in paths if path.suffix != RECORDING_SUFFIX}
    if not any(is_edited(id_, text) for text in versions.values()):
        # The solution may have been pasted into another exercise's file.
        versions |= shared_programs(id_, texts, slots)
    nearby = [path for path in strays if not is_in_other_chapter(path, id_)]
    work = choose_version(id_, versions, nearby)
    if work.path and NOT_PLAIN_TEXT.search(versions[work.path]):
        work = Work(None, f"{work.path.name} is not a plain text file in UTF-8")

    target = handout.file_of(copy, id_)
    if work.path:
        if target.suffix == ".py":
            copy_modules(texts, work.path.parent, target.parent)
        folder.write(target, repair_pasted(id_, versions[work.path]))

    recordings = [path for path in paths if path.suffix == RECORDING_SUFFIX]
    if recordings and is_run(id_):
        folder.write(target.with_suffix(RECORDING_SUFFIX), texts[recordings[0]])
        if not any(is_edited(id_, text) for text in versions.values()):
            folder.write(target, folder.stub(*exercise_by_id(id_)))
            return Work(recordings[0])
    return work


def shared_programs(
    id_: str, texts: dict[PurePosixPath, str], slots: dict[PurePosixPath, str]
) -> dict[PurePosixPath, str]:
    """Return the programs that solve an exercise in addition to another one."""
    if not original_name(id_).endswith(".py") or slot_of(id_) != id_:
        return {}
    definition = re.compile(rf"^def {file_stems()[id_]}\(", re.MULTILINE)
    programs = {}
    for path in sorted(texts, key=rank):
        if ".py" not in path.suffixes or slots[path] in (LAB_FILE, MEMBER_FILE):
            continue
        text = texts[path]
        if id_ in checked_ids(text) or (definition.search(text) and not slot_by_place(path)):
            programs[path] = text
    return programs


def repair_pasted(id_: str, text: str) -> str:
    """Repair programs that were pasted together. `__future__` is valid only at the top."""
    before_import, _, _ = text.rpartition(FUTURE_IMPORT)
    other_exercises = checked_ids(text) - {id_}
    earlier_code = re.search(r"^(def|class) ", before_import, re.MULTILINE)
    is_pasted = bool(other_exercises or earlier_code)
    if not original_name(id_).endswith(".py") or not is_pasted:
        return text
    return text.replace(FUTURE_IMPORT, "")


def checked_ids(text: str) -> set[str]:
    """Return the exercises whose tasks a file contains as comments."""
    ids = set[str]()
    for chapter, suffix in CHECK_COMMAND.findall(text):
        label = f"{chapter}{suffix}" if suffix else f"{chapter}.quiz"
        ids.add(find_id(label) or label)
    return {id_ for id_ in ids if id_ in file_stems()}


def copy_modules(texts: dict[PurePosixPath, str], source: PurePosixPath, target: Path) -> None:
    """Copy the modules that a program could import. No exercise's file is among them."""
    for path, text in texts.items():
        if path.suffix == ".py" and path.is_relative_to(source) and not slot_by_place(path):
            inner = path.relative_to(source)
            is_module = all(part.isidentifier() for part in inner.with_suffix("").parts)
            if is_module and not (target / inner).exists():
                folder.write(target / inner, text)


def choose_version(id_: str, own: dict[PurePosixPath, str], strays: list[PurePosixPath]) -> Work:
    """Choose the file to grade. `own` has the text of each of the exercise's files, by rank."""
    paths = list(own)
    edited = dict[str, PurePosixPath]()  # by text, so that identical copies count once
    for path in paths:
        if is_edited(id_, own[path]):
            edited.setdefault(own[path], path)
    if not edited:
        return _unedited_work(id_, paths, strays)
    best, *others = edited.values()
    if others and rank(best).is_tied_with(rank(others[0])):
        return Work(None, f"there are different versions: {list_paths([best, *others])}")
    if not others and slot_by_place(paths[0]) and not slot_by_place(best):
        others = paths[:1]  # the teacher would expect this one to be graded
    if others:
        return Work(best, flags=(f"graded {best}, not {list_paths(others)}",))
    return Work(best)


def _unedited_work(id_: str, unchanged: list[PurePosixPath], strays: list[PurePosixPath]) -> Work:
    """Choose an unchanged file, unless there is none or the real work may be among the strays."""
    if not unchanged:
        problem = f"{original_name(id_)} is missing"
    elif strays:
        problem = f"{unchanged[0].name} is unchanged"
    else:
        return Work(unchanged[0])
    if strays:
        problem += f"; found {list_paths(strays)}"
    return Work(None, problem, is_missing=not unchanged)


def rank(path: PurePosixPath) -> Rank:
    """Order files: first those in an exercise's place, then those with an exercise's name."""
    is_named = any(has_word(path, stem) for stem in file_stems().values())
    return Rank(not slot_by_place(path), not is_named, len(path.parts), path)


def is_edited(id_: str, text: str) -> bool:
    """Whether a file has more than it had in the handout."""
    if handout.is_sheet(id_):
        return any(answer.strip() for _, answer in answer_sheet.answer_lines(text))
    if was_released(id_, text.encode()):
        return False
    comments = re.compile(r'""".*?"""|#[^\n]*', re.DOTALL)
    stubs = folder.stub_versions(folder.stub(*exercise_by_id(id_)))
    words = comments.sub("", text).split()
    return all(words != comments.sub("", stub).split() for stub in stubs)


def classify(path: PurePosixPath, text: str, assigned: Sequence[str]) -> str:
    """Return the slot of the exercise that a file belongs to, or ""."""
    if slot := slot_by_place(path):
        return slot
    if path.suffix == ".json" or "scenes" in path.parts or path.stem.endswith(".attempt"):
        return ""
    if {OWN_FOLDER, BUGGY_FOLDER} & {*path.parts}:  # their `raft.py` and `wal.py` are no answers
        return ""
    is_program = ".py" in path.suffixes
    has_raft_class = re.search(r"^class Raft\b", text, re.MULTILINE)
    if is_program and has_word(path, "raft"):
        return LAB_FILE if has_raft_class else MEMBER_FILE
    if checked := {slot_of(id_) for id_ in checked_ids(text)}:
        return checked.pop() if len(checked) == 1 else ""  # see `shared_programs`
    named = {slot_of(id_) for id_ in assigned if names_exercise(path, text, id_)}
    if len(named) == 1:
        return named.pop()
    return LAB_FILE if has_raft_class else ""


def names_exercise(path: PurePosixPath, text: str, id_: str) -> bool:
    """Whether a file of the right type, or a function in it, is named after an exercise."""
    is_program = ".py" in path.suffixes
    needs_program = original_name(id_).endswith(".py")
    if is_program != needs_program or is_in_other_chapter(path, id_):
        return False
    stem = file_stems()[id_]
    exercise = None if id_ in TOPICS else exercise_or_none(id_)
    function = exercise.function if isinstance(exercise, Method) else stem
    return has_word(path, stem) or bool(re.search(rf"^(async )?def {function}\(", text, re.M))


def slot_by_place(path: PurePosixPath) -> str:
    """Return the slot of a file that has the name and the folder that it had in the handout."""
    if path.match(LAB_FILE):
        return LAB_FILE
    stem = POSITION.sub("", path.stem)
    for id_, original_stem in file_stems().items():
        if stem != original_stem:
            continue
        home = "predictions" if id_ in TOPICS else f"{chapter_by_id(id_).number:02}_"
        if path.parent.name.startswith(home):
            return slot_of(id_)
    return ""


def is_in_other_chapter(path: PurePosixPath, id_: str) -> bool:
    """Whether a file is in the folder of a chapter that the exercise does not belong to."""
    number = handout.chapter_number(id_)
    # A chapter's folder, such as `03_leader_election`, or the folder `mine` in it.
    match = re.search(r"(?:^|/)(\d\d)_[a-z_]+(/mine)?$", str(path.parent))
    return match is not None and int(match[1]) != number


def has_word(path: PurePosixPath, word: str) -> bool:
    """Whether a file's name contains a word such as `grant_vote`, however it is punctuated."""
    return f"_{word}_" in re.sub("[^a-z0-9]+", "_", f"_{path.stem.lower()}_")


def slot_of(id_: str) -> str:
    """Return a key for an exercise's file, which the stages of the lab share."""
    exercise = None if id_ in TOPICS else exercise_or_none(id_)
    if edits_raft(exercise):
        return LAB_FILE
    return MEMBER_FILE if isinstance(exercise, OwnMember) else id_


@cache
def file_stems() -> dict[str, str]:
    """Map each ID to the name of its file, without its number and its extension."""
    stems = {id_: Path(original_name(id_)).stem for id_ in (*TOPICS, *all_ids())}
    return {id_: POSITION.sub("", stem) for id_, stem in stems.items()}


@cache
def original_name(id_: str) -> str:
    """Return the name of an exercise's file in a new handout."""
    if id_ in TOPICS:
        return sheet_path(Path(), id_).name
    exercise = exercise_or_none(id_)
    return folder.file_name(None, chapter_by_id(id_), exercise) if exercise else folder.QUIZ_FILE


def is_run(id_: str) -> bool:
    """Whether a recording can solve an exercise."""
    return not handout.is_sheet(id_) and is_scene_exercise(exercise_by_id(id_)[1])


def decode(data: bytes) -> str:
    """Read a file as UTF-8. A comment in another encoding does not change what it means."""
    return normalize_newlines(data.decode("utf-8", "replace"))


def list_paths(paths: Sequence[PurePosixPath]) -> str:
    """Name the first few paths."""
    text = ", ".join(map(str, paths[:MAX_LISTED_PATHS]))
    if len(paths) > MAX_LISTED_PATHS:
        text += f" and {len(paths) - MAX_LISTED_PATHS} more"
    return text
