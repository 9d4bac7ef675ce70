"""A chapter: a folder with a text, exercises and quizzes; and the list of all chapters.

    chapters/timers_and_votes/
        lesson.md           the text, with cells of code                        see `lesson`
        exercises.py        CHAPTER = read_chapter(__name__, ...)               see `exercise`
        grant_vote/         the files of one exercise
            solution.py     our solution
            second.py       another good one, shown after success
            right/*.py      other ways that must pass
            wrong/*.py      mistakes: functions unlike ours, and the sentence that each must get
        scenes/             scenes that only this chapter uses

The number, the title and the order of the exercises are read from `lesson.md`. Beliefs and claims
that the chapter discusses are found in its text and its quizzes.

Left out: an order other than by numbers.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, fields
from functools import cache
from importlib import import_module
from importlib.resources import files
from importlib.resources.abc import Traversable
from importlib.util import find_spec

from learnetcd.errors import UserError, unknown_name
from learnetcd.simulator.language import library
from learnetcd.simulator.language.scene_file import Scene, parse
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Exercise,
    MakeIt,
    OwnMember,
    Predict,
    Quiz,
    Statement,
    Wrong,
)
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.merge_sources import Piece, one_page

HEADING = re.compile(r"^# (\d+) (.+)$", re.M)
SHOWN = re.compile(r"^```\{(?:exercise|quiz)\} (\w+)$", re.M)
GETS = re.compile(r"^# gets: (.+)$", re.M)
"""In a file with a mistake: a part of what the check must say."""
SOLUTION = "solution.py"
MEMBER = "raft.py"
"""The file of a learner's whole member."""
THEN = re.compile(r"^# then: (.+)$", re.M)
"""In `near.txt`: the act that is missing."""


@dataclass(frozen=True, slots=True)
class Attempt:
    """A file beside an exercise: one way to do it, right or wrong."""

    path: str
    """From the folder of the chapter: `grant_vote/wrong/longer_log_wins.py`."""
    text: str
    """The same as a learner's file."""
    gets: str = ""
    """What the check must say about a mistake; empty for a right way."""


@dataclass(frozen=True, slots=True, init=False)
class Chapter:
    """One chapter."""

    number: int
    package: str
    """The import path of its folder."""
    title: str
    summary: str
    """What a reader can do afterwards, in one sentence."""
    exercises: tuple[Exercise, ...]
    quizzes: tuple[Quiz, ...]
    statements: tuple[Statement, ...] = ()
    """What a reader can defend afterwards."""
    declared_targets: tuple[str, ...] = ()
    """Ids of claims and beliefs that count as `targets`, even if the text does not mention them."""

    def __init__(
        self,
        number: int,
        package: str = "",
        title: str = "",
        summary: str = "",
        exercises: tuple[Exercise, ...] = (),
        quizzes: tuple[Quiz, ...] = (),
        statements: tuple[Statement, ...] | tuple[str, ...] = (),
        declared_targets: tuple[str, ...] = (),
        *,
        folder: str = "",
        targets: tuple[str, ...] = (),
    ) -> None:
        """Also accept `folder` and `targets`, as version 0.1.0 did.

        That version took them in the positions of `package` and `statements`.
        """
        if not (package or folder):
            raise TypeError("Chapter() needs a package or a folder")
        if folder or ("." not in package and find_spec(package) is None):
            package = f"learnetcd_lessons.chapters.{folder or package}"
        targets = (*targets, *(one for one in statements if isinstance(one, str)))
        statements = tuple(one for one in statements if isinstance(one, Statement))
        values = (number, package, title, summary, exercises, quizzes, statements)
        for field, value in zip(fields(self), (*values, targets or declared_targets), strict=True):
            object.__setattr__(self, field.name, value)

    @property
    def folder(self) -> str:
        """The name of its folder."""
        return self.package.rpartition(".")[2]

    @property
    def slug(self) -> str:
        """Its name wherever chapters are files: `03_timers_and_votes`."""
        return f"{self.number:02}_{self.folder}"

    @property
    def home(self) -> Traversable:
        """Its folder."""
        return files(self.package)

    def text(self, path: str) -> str:
        """A file of its folder."""
        return self.home.joinpath(*path.split("/")).read_text(encoding="utf-8")

    def has(self, path: str) -> bool:
        """Whether its folder has this file."""
        return self.home.joinpath(*path.split("/")).is_file()

    # -- the text ---------------------------------------------------------------------------------

    def parts(self) -> tuple[lesson.Part, ...]:
        """The text, and the end that all chapters have: statements, then the next chapter."""
        parts = lesson.parse(self.text("lesson.md"))
        if self.statements:
            opening = (
                "## What you can defend now\n\nEach of these sentences has a run. Open it, "
                "change it, and try to refute the sentence."
            )
            defended = (lesson.Defended(one.text, one.scene) for one in self.statements)
            parts = (*parts, lesson.Prose(opening), *defended)
        after = next((one for one in chapters() if one.number > self.number), None)
        if after is None:
            return parts
        lead = f"**Next: chapter {after.number}, {after.title}.** {after.summary}"
        return (*parts, lesson.Prose(f"{lead} Type `learnetcd lesson {after.number}`."))

    @property
    def targets(self) -> tuple[str, ...]:
        """The claims and beliefs that it discusses, by their ids."""
        wrong = (o for quiz in self.quizzes for o in quiz.options if isinstance(o, Wrong))
        claims = lesson.roles(self.text("lesson.md"), "claim")
        return tuple(
            sorted({*self.declared_targets, *claims, *(option.belief for option in wrong)})
        )

    # -- exercises and quizzes --------------------------------------------------------------------

    def id_of(self, exercise: Exercise) -> str:
        """How a learner types it: `3.2`."""
        return f"{self.number}.{self.exercises.index(exercise) + 1}"

    def file_of(self, exercise: Exercise) -> str:
        """The name of its file in the learner's folder: `2_split_vote.txt`."""
        if isinstance(exercise, OwnMember):
            return MEMBER
        place = self.exercises.index(exercise) + 1
        return f"{place}_{exercise.name}{suffix(exercise)}"

    def exercise(self, name: str) -> Exercise:
        """An exercise by its name."""
        return next(one for one in self.exercises if one.name == name)

    def quiz(self, name: str) -> Quiz:
        """A quiz by its name."""
        return next(one for one in self.quizzes if one.name == name)

    def names(self) -> tuple[str, ...]:
        """The names of its exercises."""
        return tuple(one.name for one in self.exercises)

    def answered_by(self, symbol: str) -> Code | None:
        """The exercise that this piece of our own code answers; it is folded until then."""
        codes = (one for one in self.exercises if isinstance(one, Code))
        return next((one for one in codes if symbol in one.our_code), None)

    def attempt(self, exercise: Exercise, path: str) -> str:
        """A file of the exercise's folder, as a learner would have written it.

        Acts come below the head of the stub: what the cluster is and which rule is off.
        """
        if isinstance(exercise, OwnMember) and path == SOLUTION:
            return whole_member()
        text = self.text(f"{exercise.name}/{path}")
        return self.stub_head(exercise) + text if has_acts(exercise) else text

    def has_attempt(self, exercise: Exercise, path: str) -> bool:
        """Whether there is such a file."""
        is_made = isinstance(exercise, OwnMember) and path == SOLUTION
        return is_made or self.has(f"{exercise.name}/{path}")

    def stub_head(self, exercise: Exercise) -> str:
        """What a file of acts begins with, up to the first empty line."""
        return self.text(f"{exercise.name}/stub.txt").rstrip("\n") + "\n\n"

    def attempts(self, exercise: Exercise) -> Iterator[Attempt]:
        """All ways to do an exercise that lie beside it."""
        ending = suffix(exercise)
        for name in ("solution", "second"):
            if self.has_attempt(exercise, f"{name}{ending}"):
                yield self.read_attempt(exercise, f"{name}{ending}")
        for name in ("right", "wrong"):
            folder = self.home / exercise.name / name
            if folder.is_dir():
                for file in sorted(one.name for one in folder.iterdir()):
                    if file.endswith(ending):
                        yield self.read_attempt(exercise, f"{name}/{file}")

    def read_attempt(self, exercise: Exercise, path: str) -> Attempt:
        """One of them. A mistake in code stands below our solution, and replaces parts of it."""
        text = self.attempt(exercise, path)
        if path.startswith("wrong/") and self.has_attempt(exercise, SOLUTION):
            text = f"{self.attempt(exercise, SOLUTION)}\n\n{text}"
        return Attempt(f"{exercise.name}/{path}", text, " ".join(GETS.findall(text)))

    def hints(self, exercise: Exercise) -> tuple[str, str, str]:
        """The three hints. Where acts are asked for, the last one has all of them but one."""
        question, rule, near = exercise.hints.levels
        if not self.has(f"{exercise.name}/near.txt"):
            return question, rule, near
        acts = THEN.sub("", self.text(f"{exercise.name}/near.txt")).strip().split("\n")
        lines = "\n".join(f"    {act}" for act in acts)
        return question, rule, f"{near}\nThese acts lead there, but for the last one:\n\n{lines}"

    # -- scenes -----------------------------------------------------------------------------------

    def scene_names(self) -> tuple[str, ...]:
        """The scenes that only this chapter has."""
        folder = self.home / "scenes"
        if not folder.is_dir():
            return ()
        names = [entry.name for entry in folder.iterdir() if entry.name.endswith(library.SUFFIX)]
        return tuple(sorted(name.removesuffix(library.SUFFIX) for name in names))

    def scene(self, name: str) -> Scene:
        """A scene by its name: of this chapter, or of the library."""
        return parse(name, self.scene_text(name))

    def scenes_played(self) -> tuple[str, ...]:
        """The scenes that its text, its quizzes and its statements name, in their order."""
        parts = lesson.parse(self.text("lesson.md"))
        named = [part.scene for part in parts if isinstance(part, lesson.Played)]
        wrong = [o for quiz in self.quizzes for o in quiz.options if isinstance(o, Wrong)]
        refuting = [option.refuted_by for option in wrong]
        return tuple(dict.fromkeys([*named, *refuting, *(one.scene for one in self.statements)]))

    def scene_text(self, name: str) -> str:
        """The text of such a scene."""
        if name in self.scene_names():
            return self.text(f"scenes/{name}{library.SUFFIX}")
        if name in library.scene_names():
            return library.scene_text(name)
        raise unknown_name("scene", name, (*self.scene_names(), *library.scene_names()))


def read_chapter(
    module: str,
    *,
    summary: str,
    exercises: tuple[Exercise, ...],
    quizzes: tuple[Quiz, ...],
    statements: tuple[Statement, ...] = (),
) -> Chapter:
    """A chapter, from what its `exercises.py` says and what stands in the `lesson.md` beside it."""
    package = module.rpartition(".")[0]
    text = files(package).joinpath("lesson.md").read_text(encoding="utf-8")
    heading = HEADING.search(text)
    if heading is None:
        raise UserError(f"{package}: lesson.md needs a first heading like '# 3 Timers and votes'.")
    places = {name: place for place, name in enumerate(SHOWN.findall(text))}

    def place(one: Exercise | Quiz) -> int:
        return places.get(one.name, len(places))

    return Chapter(
        number=int(heading[1]),
        package=package,
        title=heading[2],
        summary=summary,
        exercises=tuple(sorted(exercises, key=place)),
        quizzes=tuple(sorted(quizzes, key=place)),
        statements=statements,
    )


def has_acts(exercise: Exercise) -> bool:
    """Whether a learner's file is a scene with acts."""
    return isinstance(exercise, MakeIt | BreakIt)


def suffix(exercise: Exercise) -> str:
    """How its files end: code is Python, all else is text."""
    return ".py" if isinstance(exercise, Code) else ".txt"


def has_stub_file(exercise: Exercise) -> bool:
    """Whether its stub and solution are files; the sheet of a `Predict` is made from its value."""
    return not isinstance(exercise, Predict)


def written_parts() -> dict[str, list[tuple[Chapter, Code]]]:
    """For each part of a member the exercises that ask for it, the last one first."""
    found = dict[str, list[tuple[Chapter, Code]]]()
    for chapter in chapters():
        for exercise in chapter.exercises:
            if isinstance(exercise, Code) and exercise.part:
                found.setdefault(exercise.part, []).insert(0, (chapter, exercise))
    return found


@cache
def whole_member(way: str = SOLUTION) -> str:
    """A whole member, of our solutions of all parts; or of our second ones."""
    asking = [ways[0] for ways in written_parts().values()]
    return one_page(
        [Piece(chapter.id_of(one), one.part, chapter.attempt(one, way)) for chapter, one in asking]
    )


# --- all of them ----------------------------------------------------------------------------------


@cache
def chapters() -> tuple[Chapter, ...]:
    """All chapters there are, by number."""
    found = [
        import_module(f"learnetcd_lessons.chapters.{entry.name}.exercises").CHAPTER
        for entry in (files("learnetcd_lessons") / "chapters").iterdir()
        if entry.joinpath("exercises.py").is_file()
    ]
    return tuple(sorted(found, key=lambda chapter: chapter.number))


def chapter_by_number(number: int) -> Chapter:
    """A chapter; `UserError` if there is none of that number."""
    for chapter in chapters():
        if chapter.number == number:
            return chapter
    known = ", ".join(f"{chapter.number} ({chapter.title})" for chapter in chapters())
    raise UserError(f"There is no chapter {number} yet. There are: {known}.")


def chapter_by_id(id_: str) -> Chapter:
    """The chapter of something to do."""
    return chapter_by_number(int(id_.partition(".")[0]))


QUIZ = "quiz"
"""What the quizzes of a chapter are called where exercises have numbers: `3.quiz`."""


def ids_of(chapter: Chapter) -> list[str]:
    """All that there is to do in a chapter."""
    ids = [chapter.id_of(exercise) for exercise in chapter.exercises]
    return [*ids, f"{chapter.number}.{QUIZ}"] if chapter.quizzes else ids


def title_of(id_: str) -> str:
    """The title of something to do."""
    return "Quiz" if id_.endswith(QUIZ) else exercise_by_id(id_)[1].title


def exercise_by_id(words: str) -> tuple[Chapter, Exercise]:
    """An exercise by its id, `3.2`."""
    number, dot, place = words.partition(".")
    if not (dot and number.isdigit() and place.isdigit()):
        raise UserError(f"{words!r} names no exercise: it would be '3.2', the second of chapter 3.")
    chapter = chapter_by_number(int(number))
    if not 1 <= int(place) <= len(chapter.exercises):
        raise UserError(
            f"There is no exercise {words}: chapter {number} has {len(chapter.exercises)} of them."
        )
    return chapter, chapter.exercises[int(place) - 1]
