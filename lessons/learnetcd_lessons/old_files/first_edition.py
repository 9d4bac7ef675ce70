"""The first edition of the course, frozen as far as learners' stored files depend on it.

    first_edition_chapter("learnetcd_lessons.chapters.watches").exercises  names and titles

The first edition numbered exercises and quizzes by their position in the text, stored test answers
by their wording, and printed titles on certificates. `first_edition.json` records all of these, so
that chapters can be reordered and reworded. Never edit that file.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from importlib.resources import files
from typing import Any

from learnetcd.old_files.names import old_chapter_name

CHAPTERS = "learnetcd_lessons.chapters"


@dataclass(frozen=True, slots=True)
class FirstEditionChapter:
    """A chapter as it was in the first edition. A newer chapter has an empty record."""

    title: str = ""
    exercises: Mapping[str, str] = field(default_factory=dict)
    """The title of each exercise, by name, in numerical order."""
    rounds: Mapping[str, int] = field(default_factory=dict)
    """The number of questions in each `Predict`, by name."""
    quizzes: Sequence[str] = ()
    """The names of the quizzes, in numerical order."""


@cache
def _load_first_edition() -> dict[str, Any]:
    return dict(json.loads(files(__package__).joinpath("first_edition.json").read_text("utf-8")))


def is_builtin_chapter(package: str) -> bool:
    """Whether a chapter is in learnetcd's own `chapters` package."""
    return package.rpartition(".")[0] == CHAPTERS


def first_edition_chapter(package: str) -> FirstEditionChapter:
    """Return the first edition of the chapter with this import path."""
    if not is_builtin_chapter(package):
        return FirstEditionChapter()
    _, _, name = package.rpartition(".")
    records = _load_first_edition()["chapters"]
    return FirstEditionChapter(**records.get(old_chapter_name(name), {}))


def option_texts(question: str, form: str) -> Sequence[str]:
    """Return the wording of a test question's options, in the order of their definition."""
    texts: Sequence[str] = _load_first_edition()["test"].get(question, {}).get(form, ())
    return texts
