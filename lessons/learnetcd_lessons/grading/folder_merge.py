"""Merge one learner's folder into another, as the site's import does.

An imported file replaces the existing one, which is copied first. An exercise that was never begun
in the imported folder replaces nothing, and an exercise that is done in either folder stays done.
"""

from __future__ import annotations

from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.content.chapter import all_ids, chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import ExerciseProgress, Progress


def merge(source: Path, progress: Progress) -> tuple[int, list[Path]]:
    """Merge `source` into the folder of `progress`. Return the number of files, and the copies."""
    try:
        imported = Progress.read(source)
    except UserError:
        raise UserError(
            f"Nothing was imported, because {folder.PROGRESS_FILE} is corrupt."
        ) from None
    written, copies = merge_files(source, progress.folder)
    merge_progress(imported, progress)
    return written, copies


def merge_files(source: Path, lessons_dir: Path) -> tuple[int, list[Path]]:
    """Copy the imported files. Return their number, and the backups of those they replaced."""
    ids = {folder.path_of(lessons_dir, id_): id_ for id_ in all_ids()}
    written = 0
    copies = []
    for file, target in _target_paths(source, lessons_dir, ids).items():
        data = file.read_bytes()
        id_ = ids.get(target)
        if target.is_file():
            if target.read_bytes() == data or _is_stub(source, id_):
                continue
            if not _is_stub(lessons_dir, id_):
                copies.append(folder.back_up(target))
        folder.write(target, data)
        written += 1
    return written, copies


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
        progress.gathered = imported.gathered or progress.gathered
        progress.cells |= imported.cells
        progress.incidents |= imported.incidents
        progress.skipped_endings |= imported.skipped_endings
        if folder.EDITION not in imported.later:  # its completed chapters stay complete
            progress.later.pop(folder.EDITION, None)
        imported.later.pop(folder.TITLED_FOLDERS, None)  # this folder keeps its names
        progress.later |= imported.later


def progress_sort_key(state: ExerciseProgress) -> tuple[bool, int, int]:
    """A sort key that puts the further progress in an exercise last."""
    return state.done, state.tries, state.hints
