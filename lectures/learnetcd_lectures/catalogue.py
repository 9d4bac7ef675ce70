"""Find the available lectures: the built-in ones, the chapters, the scenes, and your own files."""

from functools import cache
from importlib.resources import files
from pathlib import Path
from typing import NamedTuple

from learnetcd.errors import UserError, did_you_mean
from learnetcd.stepping.simulator.language import library
from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd.util.text import read_text
from learnetcd_lectures.chapter_lecture import generate_lecture_text, scene_lecture_text
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.parts import Lecture
from learnetcd_lessons.content.chapter import chapter_by_number

SUFFIX = ".txt"

RESERVED_NAMES = (
    "election",
    "kubernetes",
    "locks",
    "lost-update",
    "majority",
    "one-write",
    "split-vote",
    "two-leaders",
)
"""These have always meant our lectures. Any other name may already be in use for a user's file."""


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


def is_built_in(name: str) -> bool:
    """Whether a name means one of those lectures, and not a file of the same name."""
    return name in RESERVED_NAMES or (name in lecture_names() and not Path(name).is_file())


def _built_in_text(name: str) -> str:
    file = files("learnetcd_lectures") / "lectures" / f"{name}{SUFFIX}"
    return file.read_text(encoding="utf-8")


def lecture_text(name: str) -> LectureSource:
    """Read a lecture, given its name, a chapter's number, a file's path or a scene's name."""
    if is_built_in(name):
        return LectureSource(name, _built_in_text(name))
    if name.isdigit():
        chapter = chapter_by_number(int(name))
        return LectureSource(f"chapter-{name}", generate_lecture_text(chapter))
    path = Path(name)
    if path.suffix or path.is_file():
        try:
            return LectureSource(path.stem, read_text(path, "lecture"), path.parent)
        except OSError as error:
            raise UserError(f"{path} cannot be read: {error.strerror}.") from None
    if name in library.scene_names():
        return LectureSource(f"scene-{name}", scene_lecture_text(name, library.load_scene(name)))
    if name in scenes():
        return LectureSource(f"scene-{name}", scene_lecture_text(name, scenes()[name]))
    number, _, scene_name = name.partition(" ")
    if number.isdecimal():
        scene = chapter_by_number(int(number)).scene(scene_name)
        return LectureSource(f"scene-{number}-{scene_name}", scene_lecture_text(name, scene))
    message = f"Unknown lecture {name!r}."
    if hint := did_you_mean(name, lecture_names()) or did_you_mean(name, library.scene_names()):
        message += f" {hint}"
    names = ", ".join(lecture_names())
    raise UserError(f"{message} Specify a chapter number, a scene, a file, or one of: {names}.")


def similar_lecture_notice(name: str) -> str:
    """Point to a lecture if `name` means a scene, but also begins that lecture's name."""
    if is_built_in(name) or Path(name).is_file() or name not in library.scene_names():
        return ""
    for lecture in lecture_names():
        if lecture.startswith(name):
            return f"This is only a scene. For the lecture, run `learnetcd class {lecture}`."
    return ""


def lectures() -> tuple[Lecture, ...]:
    """Return the built-in lectures."""
    return tuple(parse(name, _built_in_text(name)) for name in lecture_names())
