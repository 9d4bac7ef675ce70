"""The built-in chapters, which are found by listing the folder `chapters`."""

from functools import cache
from importlib import import_module
from importlib.resources import files
from itertools import pairwise
from typing import TYPE_CHECKING

from learnetcd.errors import UserError

if TYPE_CHECKING:
    from learnetcd_lessons.content.chapter.chapter import Chapter


@cache
def chapters() -> tuple[Chapter, ...]:
    """Return all chapters in numerical order."""
    loaded = [
        import_module(f"learnetcd_lessons.chapters.{entry.name}.exercises").CHAPTER
        for entry in (files("learnetcd_lessons") / "chapters").iterdir()
        if entry.joinpath("exercises.py").is_file()
    ]
    return in_order(loaded)


def in_order(loaded: list[Chapter]) -> tuple[Chapter, ...]:
    """Sort chapters. Progress is stored by number, so two of them must never share one."""
    ordered = sorted(loaded, key=lambda chapter: (chapter.number, chapter.folder))
    for first, second in pairwise(ordered):
        if (number := first.number) == second.number:
            raise UserError(
                f"chapters/{first.folder} and chapters/{second.folder} both have the number "
                f"{number}. In the heading of your own lesson.md, choose an unused number from 51 "
                "to 99, which the course will never use. To keep your work and its ticks, also "
                f"renumber that chapter's subfolder of each lessons folder, and keys such as "
                f'"{number}.1" in its learnetcd-lessons.json.'
            )
    return tuple(ordered)


def chapter_by_number(number: int) -> Chapter:
    """Return the chapter with this number; raise `UserError` if there is none."""
    for chapter in chapters():
        if chapter.number == number:
            return chapter
    known = ", ".join(f"{chapter.number} ({chapter.title})" for chapter in chapters())
    raise UserError(f"There is no chapter {number}. The chapters are: {known}.")
