"""The methods that Code folds in a chapter, because the student has yet to write them."""

from collections.abc import Collection
from contextlib import suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.chapter.programs import fold_note, method_exercises
from learnetcd_lessons.grading.progress import Progress


def unwritten_methods(
    chapter: Chapter, lessons_dir: Path | None, solved: Collection[str] = ()
) -> dict[str, str]:
    """Return a note for each, by its qualified name. `solved` names exercises of this chapter.

    Without a record of the student's progress, the earlier chapters count as done.
    """
    progress = None
    if lessons_dir:
        with suppress(OSError, UserError):  # saving an answer reports this
            progress = Progress.read(lessons_dir)
    notes: dict[str, str] = {}
    for exercise, owner in method_exercises().items():
        is_done = owner.number < chapter.number
        if progress:
            is_done = progress.is_done_or_skipped(owner.id_of(exercise))
        if owner.number == chapter.number and exercise.name in solved:
            is_done = True
        if not is_done:
            notes.setdefault(exercise.qualified_name, fold_note(exercise))
        elif exercise.is_final:
            notes.pop(exercise.qualified_name, None)
    return notes
