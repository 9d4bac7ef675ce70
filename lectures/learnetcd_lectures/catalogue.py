"""Find the available lectures: the built-in ones, the chapters, and your own files."""

from __future__ import annotations

from functools import cache
from importlib.resources import files
from pathlib import Path
from typing import NamedTuple

from learnetcd.errors import UserError, did_you_mean
from learnetcd.util.text import read_text
from learnetcd_lectures.chapter_lecture import generate_lecture_text
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.parts import Lecture
from learnetcd_lessons.content.chapter import chapter_by_number

SUFFIX = ".txt"


class LectureSource(NamedTuple):
    """A lecture that has not been parsed yet."""

    name: str
    text: str
    folder: Path = Path()
    """Where its own scene files are."""


@cache
def lecture_names() -> tuple[str, ...]:
    """The lectures that come with learnetcd."""
    folder = files("learnetcd_lectures") / "lectures"
    return tuple(sorted(entry.name.removesuffix(SUFFIX) for entry in folder.iterdir()))


def lecture_text(name: str) -> LectureSource:
    """Read a lecture, given a built-in lecture's name, a chapter's number or a file's path."""
    if name in lecture_names():
        file = files("learnetcd_lectures") / "lectures" / f"{name}{SUFFIX}"
        return LectureSource(name, file.read_text(encoding="utf-8"))
    if name.isdigit():
        chapter = chapter_by_number(int(name))
        return LectureSource(f"chapter-{name}", generate_lecture_text(chapter))
    path = Path(name)
    if path.suffix or path.is_file():
        try:
            return LectureSource(path.stem, read_text(path, "lecture"), path.parent)
        except OSError as error:
            raise UserError(f"{path} cannot be read: {error.strerror}.") from None
    message = f"Unknown lecture {name!r}."
    if hint := did_you_mean(name, lecture_names()):
        message += f" {hint}"
    names = ", ".join(lecture_names())
    raise UserError(f"{message} Specify a chapter number, a file, or one of: {names}.")


def lectures() -> tuple[Lecture, ...]:
    """Return the built-in lectures."""
    return tuple(parse(name, lecture_text(name).text) for name in lecture_names())
