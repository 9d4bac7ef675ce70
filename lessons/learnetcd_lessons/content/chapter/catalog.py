"""The built-in chapters, which are found by listing the folder `chapters`."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from importlib.resources import files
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
    return tuple(sorted(loaded, key=lambda chapter: chapter.number))


def chapter_by_number(number: int) -> Chapter:
    """Return the chapter with this number; raise `UserError` if there is none."""
    for chapter in chapters():
        if chapter.number == number:
            return chapter
    known = ", ".join(f"{chapter.number} ({chapter.title})" for chapter in chapters())
    raise UserError(f"There is no chapter {number}. The chapters are: {known}.")
