"""Merge one learner's folder into another, for the site's import and for `lesson start --import`.

Of two versions of a file, the one that was saved last is used, unless only the other folder has
solved that exercise. The other version is kept as `NAME.before`. An exercise that was never begun
replaces nothing, and an exercise that is done in either folder stays done.
"""

import os
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from time import mktime
from typing import IO

from learnetcd.errors import UserError
from learnetcd.util.edits import released_texts
from learnetcd.util.text import count
from learnetcd_lessons.content.chapter import MEMBER_FILE, all_ids, chapter_by_number, chapters
from learnetcd_lessons.content.chapter.programs import (
    LAB_FOLDER,
    OWN_FOLDER,
    STORE_CLASSES,
    STORE_FOLDER,
)
from learnetcd_lessons.content.course import LAB_CHAPTER
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.copies import RELEASE_FILE
from learnetcd_lessons.grading.progress import ExerciseProgress, Progress
from learnetcd_lessons.old_files.released_stubs import was_released

ZIP_ROUNDING_S = 2
"""A zip file rounds the time of each file down, by less than this."""


@contextmanager
def unpacked(export: Path | IO[bytes]) -> Iterator[Path]:
    """Yield the lessons folder in a zip file, or in a folder: Safari unpacks its downloads."""
    if isinstance(export, Path) and export.is_dir():
        yield folder.validate(export)
        return
    with TemporaryDirectory() as name:
        try:
            with zipfile.ZipFile(export) as files:
                for entry in files.infolist():
                    saved = mktime((*entry.date_time, 0, 0, -1))
                    os.utime(files.extract(entry, name), (saved, saved))
        except (zipfile.BadZipFile, zlib.error, EOFError, RuntimeError) as error:
            raise UserError(f"This is not a zip file that can be read: {error}.") from None
        roots = [path.parent for path in Path(name).rglob(folder.PROGRESS_FILE)]
        if len(roots) != 1:
            raise UserError(f"Expected one lessons folder in the file, but found {len(roots)}.")
        yield roots[0]


def merge(source: Path, progress: Progress) -> tuple[str, list[Path]]:
    """Merge `source` into the folder of `progress`. Return what is new, if any, and the copies."""
    try:
        imported = Progress.read(source)
    except UserError:
        raise UserError(
            f"Nothing was imported, because {folder.PROGRESS_FILE} is corrupt."
        ) from None
    written, copies = merge_files(imported, progress)
    before = Progress.read(progress.folder)
    merge_progress(imported, progress)
    if written:
        return count(written, "file"), copies
    has_progressed = (progress.by_id, progress.incidents) != (before.by_id, before.incidents)
    return "your progress" if has_progressed else "", copies


def merge_files(imported: Progress, progress: Progress) -> tuple[int, list[Path]]:
    """Copy the imported files. Return how many are now in use, and the versions that are not."""
    source, lessons_dir = imported.folder, progress.folder
    lab = folder.chapter_dir(lessons_dir, chapter_by_number(LAB_CHAPTER)) / LAB_FOLDER
    # The modules of a copy belong together, and the import may be from another release. So one that
    # exists takes only the labs' own files. Passing answers enter `my_etcd` later.
    programs = [lessons_dir / OWN_FOLDER, lessons_dir / STORE_FOLDER, lab]
    programs = [each for each in programs if (each / "member.py").exists()]
    lab_files = [lab / "raft.py", *(lessons_dir / STORE_FOLDER / name for name in STORE_CLASSES)]
    ids = {folder.path_of(lessons_dir, id_): id_ for id_ in all_ids()}
    written = 0
    copies = []
    for file, target in _target_paths(source, lessons_dir, ids).items():
        data = file.read_bytes()
        saved = file.stat().st_mtime
        id_ = ids.get(target)
        program = next((each for each in programs if each in target.parents), None)
        if program and target not in lab_files and _is_ours(target.relative_to(program), data):
            continue
        if target.is_file():
            if target.read_bytes() == data or _is_stub(source, id_):
                continue
            if not _is_stub(lessons_dir, id_):
                ours = _rank(progress, id_, target, target.stat().st_mtime - ZIP_ROUNDING_S)
                theirs = _rank(imported, id_, file, saved)
                if ours > theirs or (program and target not in lab_files):
                    copies.append(folder.back_up(target, data=data))
                    continue
                copies.append(folder.back_up(target))
        folder.write(target, data)
        os.utime(target, (saved, saved))  # the next import compares with this time
        written += 1
    return written, copies


def _is_ours(path: Path, data: bytes) -> bool:
    """Whether a file of a copy has none of the learner's work."""
    name = path.as_posix()
    is_current = name in released_texts() and data == released_texts()[name].encode()
    return name == RELEASE_FILE or is_current or was_released(f"{LAB_FOLDER}/{name}", data)


def _rank(
    progress: Progress, id_: str | None, file: Path, saved: float
) -> tuple[bool, bool, float]:
    """Of two versions of a file, the one with the higher rank is used."""
    is_done = id_ in progress.by_id and progress.by_id[id_].done
    return not _is_gathered(progress, file), is_done, saved


def _is_gathered(progress: Progress, file: Path) -> bool:
    """Whether this is a member without edits. The site writes one whenever its editor opens."""
    if file != progress.folder / MEMBER_FILE or not file.is_file():
        return False
    return folder.checksum(file.read_text("utf-8", "replace")) == progress.gathered


def _is_stub(lessons_dir: Path, id_: str | None) -> bool:
    """Whether an exercise was never begun. `id_` is None for a file that is no exercise."""
    return id_ is not None and folder.is_untouched(lessons_dir, id_)


def _target_paths(source: Path, lessons_dir: Path, ids: dict[Path, str]) -> dict[Path, Path]:
    """Map each file to import to its path in `lessons_dir`, whose exercises' files are in `ids`."""
    subfolders = {
        folder.chapter_dir(source, chapter).name: folder.chapter_dir(lessons_dir, chapter).name
        for chapter in chapters()
    }
    # The same exercise may have a numbered file in one folder, and a lettered file in the other.
    stems = {folder.path_of(source, id_).with_suffix(""): path.stem for path, id_ in ids.items()}
    targets = {}
    for file in sorted(source.rglob("*")):
        first, *rest = file.relative_to(source).parts
        target = lessons_dir.joinpath(subfolders.get(first, first), *rest)
        if stem := stems.get(file.with_suffix("")):
            target = target.with_stem(stem)
        if file.is_file() and file.name != folder.PROGRESS_FILE:
            targets[file] = target
    return targets


def merge_progress(imported: Progress, progress: Progress) -> None:
    """Keep the further progress in each exercise, and prefer the imported settings."""
    with progress.updating():
        settled_earlier = {
            id_
            for each in (imported, progress)
            for id_ in each.by_id.keys() - each.settled_as_optional
            if each.is_done_or_skipped(id_)
        }
        progress.settled_as_optional |= imported.settled_as_optional
        progress.settled_as_optional -= settled_earlier
        for id_, state in imported.by_id.items():
            progress.by_id[id_] = max(state, progress.for_exercise(id_), key=progress_sort_key)
        progress.path = imported.path or progress.path
        if not _is_gathered(progress, progress.folder / MEMBER_FILE):
            progress.gathered = imported.gathered or progress.gathered
        progress.cells |= imported.cells
        progress.finished_earlier |= imported.finished_earlier
        progress.incidents |= imported.incidents
        progress.skipped_endings |= imported.skipped_endings
        if folder.EDITION not in imported.later:  # its completed chapters stay complete
            progress.later.pop(folder.EDITION, None)
        imported.later.pop(folder.TITLED_FOLDERS, None)  # this folder keeps its names
        progress.later |= imported.later


def progress_sort_key(state: ExerciseProgress) -> tuple[bool, float, int, int, bool]:
    """A sort key that puts the further progress in an exercise last."""
    return state.done, -(state.acts or inf), state.tries, state.hints, state.skipped
