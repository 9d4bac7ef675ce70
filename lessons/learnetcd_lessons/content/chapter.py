"""Chapters, each a folder with a text, exercises and quizzes.

    chapters/leader_election/
        lesson.md           the text, with cells of code                        see `lesson`
        exercises.py        CHAPTER = read_chapter(__name__, ...)               see `exercise`
        grant_vote/         the files of one exercise
            solution.py     our solution
            second.py       another good one, shown after success
            right/*.py      other ways that must pass
            wrong/*.py      mistakes: functions unlike ours, and the sentence that each must get
        scenes/             scenes that only this chapter uses

The chapter's number and title, and the order in which exercises are presented, are read from
`lesson.md`. The misconceptions and claims that a chapter discusses are collected from its text and
quizzes.

An exercise's *ID*, such as 3.2, never changes, because learners' files refer to it. Readers see its
*label*, which is the same, unless the chapter has been rearranged: then the labels are 1.a, 1.b and
so on, in reading order. Commands accept both.

Left out: any chapter order other than numerical.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, fields, replace
from functools import cache
from importlib import import_module
from importlib.resources import files
from importlib.resources.abc import Traversable
from importlib.util import find_spec
from math import inf
from string import ascii_lowercase

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.old_names.moved import old_chapter_name
from learnetcd.old_names.scenes import current_scene_name
from learnetcd.simulator.language import library
from learnetcd.simulator.language.reader_text import reader_lines
from learnetcd.simulator.language.scene_file import Scene, parse
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Exercise,
    LabStage,
    MakeIt,
    OwnMember,
    Predict,
    Quiz,
    Statement,
    Wrong,
    with_default_api,
)
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.first_edition import (
    FirstEditionChapter,
    first_edition_chapter,
    is_builtin_chapter,
)
from learnetcd_lessons.content.merge_sources import PartSource, merge_parts

HEADING = re.compile(r"^# (\d+) (.+)$", re.M)
EXERCISE_DIRECTIVE = re.compile(r"^```\{(?:exercise|quiz)\} (\w+)$", re.M)
KEY_TERMS = "## Key terms"
EXPECTED_FEEDBACK = re.compile(r"^# gets: (.+)$", re.M)
"""In an incorrect solution: an excerpt of the expected feedback."""
SOLUTION = "solution.py"
ASSEMBLED = (SOLUTION, "second.py")
"""The solutions of a whole member, each assembled from the parts' files of that name."""
MEMBER_FILE = "raft.py"
"""The file of a learner's whole member."""
LAB_FOLDER = "mine"
"""The learner's copy of the tiny edition, in the folder of the chapter."""
LAB_FILE = f"{LAB_FOLDER}/raft.py"
WITHHELD_COMMAND = re.compile(r"^# then: (.+)$", re.M)
"""In `near.txt`: the final, withheld command."""


@dataclass(frozen=True, slots=True)
class Attempt:
    """A sample attempt at an exercise, either correct or incorrect."""

    path: str
    """From the folder of the chapter: `grant_vote/wrong/longer_log_wins.py`."""
    text: str
    """The attempt as it would appear in a learner's file."""
    expected_feedback: str = ""
    """The expected feedback for a mistake; empty for a correct solution."""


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
    """In numerical order, as are the quizzes."""
    quizzes: tuple[Quiz, ...]
    statements: tuple[Statement, ...] = ()
    """What a reader can defend afterwards."""
    declared_targets: tuple[str, ...] = ()
    """Ids of claims and beliefs that count as `targets`, even if the text does not mention them."""
    is_lettered: bool = False
    """Whether its exercises are labeled with letters, because their numbers are out of order."""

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
        is_lettered: bool = False,
    ) -> None:
        """Also accept `folder` and `targets`, as version 0.1.0 did.

        That version took them in the positions of `package` and `statements`.
        """
        if not (package or folder):
            raise TypeError("Chapter() needs a package or a folder")
        if folder or ("." not in package and find_spec(package) is None):
            package = f"learnetcd_lessons.chapters.{folder or package}"
        targets = (*targets, *(statement for statement in statements if isinstance(statement, str)))
        statements = tuple(
            statement for statement in statements if isinstance(statement, Statement)
        )
        values = (number, package, title, summary, exercises, quizzes, statements)
        added_values = (targets or declared_targets, is_lettered)
        for field, value in zip(fields(self), (*values, *added_values), strict=True):
            object.__setattr__(self, field.name, value)

    @property
    def folder(self) -> str:
        """The name of its folder."""
        return self.package.rpartition(".")[2]

    @property
    def slug(self) -> str:
        """The chapter's name in file paths: `03_leader_election`."""
        return f"{self.number:02}_{self.folder}"

    @property
    def old_slug(self) -> str:
        """Its name in the lesson folders and page addresses of versions up to 0.2.0."""
        name = old_chapter_name(self.folder) if is_builtin_chapter(self.package) else self.folder
        return f"{self.number:02}_{name}"

    @property
    def directory(self) -> Traversable:
        """Its folder."""
        return files(self.package)

    @property
    def released(self) -> FirstEditionChapter:
        """The chapter as it was in the first edition."""
        return first_edition_chapter(self.package)

    def text(self, path: str) -> str:
        """A file of its folder."""
        return self.directory.joinpath(*path.split("/")).read_text(encoding="utf-8")

    def has_file(self, path: str) -> bool:
        """Whether its folder has this file."""
        return self.directory.joinpath(*path.split("/")).is_file()

    # -- the text ---------------------------------------------------------------------------------

    def body(self) -> tuple[lesson.Part, ...]:
        """Return the text, with the summary before the key terms, or else at the end."""
        text, heading, closing = self.text("lesson.md").partition(f"\n{KEY_TERMS}\n")
        parts = lesson.parse(text)
        if self.statements:
            opening = (
                "## Summary\n\nEach of these statements comes with a run that demonstrates it. "
                "Open the run, change it, and try to disprove the statement."
            )
            statement_parts = (
                lesson.StatementPart(statement.text, statement.scene)
                for statement in self.statements
            )
            parts = (*parts, lesson.Prose(opening), *statement_parts)
        return (*parts, *lesson.parse(heading + closing)) if heading else parts

    @property
    def next_chapter(self) -> Chapter | None:
        """The chapter that follows this one."""
        return next((chapter for chapter in chapters() if chapter.number > self.number), None)

    def parts(self) -> tuple[lesson.Part, ...]:
        """Return the body, followed by the command that opens the next chapter."""
        if (after := self.next_chapter) is None:
            return self.body()
        lead = f"**Next: chapter {after.number}, {after.title}.** {after.summary}"
        return (*self.body(), lesson.Prose(f"{lead} Run `learnetcd lesson {after.number}`."))

    @property
    def targets(self) -> tuple[str, ...]:
        """The claims and beliefs that it discusses, by their ids."""
        wrong = (o for quiz in self.quizzes for o in quiz.options if isinstance(o, Wrong))
        claims = lesson.find_markup_roles(self.text("lesson.md"), "claim")
        return tuple(
            sorted({*self.declared_targets, *claims, *(option.belief for option in wrong)})
        )

    # -- exercises and quizzes --------------------------------------------------------------------

    def id_of(self, exercise: Exercise) -> str:
        """Return the ID under which an exercise's progress is stored: `3.2`."""
        return f"{self.number}.{self.exercises.index(exercise) + 1}"

    def label_of(self, exercise: Exercise) -> str:
        """Return the label that readers see: `3.2`, or `1.a` in a lettered chapter."""
        if not self.is_lettered:
            return self.id_of(exercise)
        return f"{self.number}.{ascii_lowercase[ids_of(self).index(self.id_of(exercise))]}"

    def file_of(self, exercise: Exercise) -> str:
        """The name of its file by number, `2_split_vote.txt`. See also `folder.file_name`."""
        if isinstance(exercise, OwnMember):
            return MEMBER_FILE
        if isinstance(exercise, LabStage):
            return LAB_FILE
        position = self.exercises.index(exercise) + 1
        return f"{position}_{exercise.name}{suffix(exercise)}"

    def exercise(self, name: str) -> Exercise:
        """An exercise by its name."""
        return next(exercise for exercise in self.exercises if exercise.name == name)

    def quiz(self, name: str) -> Quiz:
        """A quiz by its name."""
        return next(quiz for quiz in self.quizzes if quiz.name == name)

    def is_retired(self, item: Exercise | Quiz) -> bool:
        """Whether an exercise or a quiz is kept only for learners who have already begun it."""
        return item.optional and item.name not in exercise_names_in_text(self.package)

    def names(self) -> tuple[str, ...]:
        """The names of its exercises."""
        return tuple(exercise.name for exercise in self.exercises)

    def exercise_solved_by(self, symbol: str) -> Code | None:
        """Return the exercise that this symbol solves. Its code is hidden until that is done."""
        codes = (exercise for exercise in self.exercises if isinstance(exercise, Code))
        return next((exercise for exercise in codes if symbol in exercise.reference_symbols), None)

    def attempt(self, exercise: Exercise, path: str) -> str:
        """Return a file from the exercise's folder, as a learner would have written it.

        Commands are appended to the stub's header, which defines the cluster and any disabled rule.
        """
        if isinstance(exercise, OwnMember) and path in ASSEMBLED:
            return assemble_member(path)
        if isinstance(exercise, LabStage) and path == SOLUTION:
            return tiny_edition_files()[LAB_FILE]
        text = self.text(f"{exercise.name}/{path}")
        return self.stub_header(exercise) + text if is_scene_exercise(exercise) else text

    def has_attempt(self, exercise: Exercise, path: str) -> bool:
        """Whether there is such a file."""
        is_made = isinstance(exercise, OwnMember) and path in ASSEMBLED
        is_made |= isinstance(exercise, LabStage) and path == SOLUTION
        return is_made or self.has_file(f"{exercise.name}/{path}")

    def stub_header(self, exercise: Exercise) -> str:
        """Return the header of a scene exercise's file, up to the first blank line."""
        return self.text(f"{exercise.name}/stub.txt").rstrip("\n") + "\n\n"

    def for_reader(self, exercise: Exercise, commands: str) -> str:
        """Return the commands of an attempt at a stage exercise, without scene language."""
        return reader_lines(commands, parse("stub", self.stub_header(exercise)).setup.api)

    def attempts(self, exercise: Exercise) -> Iterator[Attempt]:
        """Yield all sample attempts in an exercise's folder."""
        extension = suffix(exercise)
        for name in ("solution", "second"):
            if self.has_attempt(exercise, f"{name}{extension}"):
                yield self.read_attempt(exercise, f"{name}{extension}")
        for name in ("right", "wrong"):
            folder = self.directory / exercise.name / name
            if folder.is_dir():
                for file in sorted(entry.name for entry in folder.iterdir()):
                    if file.endswith(extension):
                        yield self.read_attempt(exercise, f"{name}/{file}")

    def read_attempt(self, exercise: Exercise, path: str) -> Attempt:
        """Read one attempt. Incorrect code is appended to the solution, overriding parts of it."""
        text = self.attempt(exercise, path)
        if path.startswith("wrong/") and self.has_attempt(exercise, SOLUTION):
            text = f"{self.attempt(exercise, SOLUTION)}\n\n{text}"
        return Attempt(f"{exercise.name}/{path}", text, " ".join(EXPECTED_FEEDBACK.findall(text)))

    def hints(self, exercise: Exercise) -> tuple[str, str, str]:
        """Return the three hints. For a scene exercise, the last lists all commands but one."""
        question, rule, near_solution = exercise.hints.levels
        if not self.has_file(f"{exercise.name}/near.txt"):
            return question, rule, near_solution
        near = WITHHELD_COMMAND.sub("", self.text(f"{exercise.name}/near.txt")).strip()
        commands = self.for_reader(exercise, near).split("\n")
        lines = "\n".join(f"    {command}" for command in commands)
        return (
            question,
            rule,
            f"{near_solution}\nOne command is missing after these:\n\n{lines}",
        )

    # -- scenes -----------------------------------------------------------------------------------

    def scene_names(self) -> tuple[str, ...]:
        """The scenes that only this chapter has."""
        folder = self.directory / "scenes"
        if not folder.is_dir():
            return ()
        names = [entry.name for entry in folder.iterdir() if entry.name.endswith(library.SUFFIX)]
        return tuple(sorted(name.removesuffix(library.SUFFIX) for name in names))

    def scene(self, name: str) -> Scene:
        """Look up a scene by name, in this chapter or in the library."""
        return parse(name, self.scene_text(name))

    def referenced_scenes(self) -> tuple[str, ...]:
        """The scenes that its text, its current quizzes and its statements name, in order."""
        parts = lesson.parse(self.text("lesson.md"))
        named = [part.scene for part in parts if isinstance(part, lesson.ScenePart)]
        current = (quiz for quiz in self.quizzes if not self.is_retired(quiz))
        wrong = [o for quiz in current for o in quiz.options if isinstance(o, Wrong)]
        refuting = [option.refuted_by for option in wrong]
        return tuple(
            dict.fromkeys([*named, *refuting, *(statement.scene for statement in self.statements)])
        )

    def scene_text(self, name: str) -> str:
        """The text of such a scene."""
        if name in self.scene_names():
            return self.text(f"scenes/{name}{library.SUFFIX}")
        if current_scene_name(name) in library.scene_names():
            return library.scene_text(name)
        raise unknown_name_error("scene", name, (*self.scene_names(), *library.scene_names()))


@cache
def exercise_names_in_text(package: str) -> tuple[str, ...]:
    """Return the names of the exercises and quizzes in a chapter's text, in reading order."""
    return tuple(
        EXERCISE_DIRECTIVE.findall(files(package).joinpath("lesson.md").read_text(encoding="utf-8"))
    )


def read_chapter(
    module: str,
    *,
    summary: str,
    exercises: tuple[Exercise, ...],
    quizzes: tuple[Quiz, ...],
    statements: tuple[Statement, ...] = (),
    is_lettered: bool = False,
) -> Chapter:
    """Build a chapter from the values in its `exercises.py` and the adjacent `lesson.md`."""
    package = module.rpartition(".")[0]
    text = files(package).joinpath("lesson.md").read_text(encoding="utf-8")
    heading = HEADING.search(text)
    if heading is None:
        raise UserError(f"{package}: lesson.md needs a heading such as '# 3 Leader election'.")
    first_edition, names = first_edition_chapter(package), exercise_names_in_text(package)
    numbers = {name: number for number, name in enumerate(first_edition.exercises, 1)}

    def position_in_text(item: Exercise | Quiz) -> int:
        return names.index(item.name) if item.name in names else len(names)

    def exercise_order(exercise: Exercise) -> tuple[float, int]:
        return exercise.number or numbers.get(exercise.name, inf), position_in_text(exercise)

    def quiz_order(quiz: Quiz) -> float:
        if first_edition.quizzes:  # new quizzes follow the released ones, in the order given
            return (
                first_edition.quizzes.index(quiz.name)
                if quiz.name in first_edition.quizzes
                else inf
            )
        return position_in_text(quiz)

    if package.startswith("learnetcd_lessons."):  # other authors' rounds keep their meaning
        exercises = tuple(map(_with_default_api, exercises))
    return Chapter(
        number=int(heading[1]),
        package=package,
        title=heading[2],
        summary=summary,
        exercises=tuple(sorted(exercises, key=exercise_order)),
        quizzes=tuple(sorted(quizzes, key=quiz_order)),
        statements=statements,
        is_lettered=is_lettered,
    )


def _with_default_api(exercise: Exercise) -> Exercise:
    if not isinstance(exercise, Predict):
        return exercise
    rounds = (replace(round_, setup=with_default_api(round_.setup)) for round_ in exercise.rounds)
    return replace(exercise, rounds=tuple(rounds))


def is_scene_exercise(exercise: Exercise) -> bool:
    """Whether the learner's file is a scene with commands."""
    return isinstance(exercise, MakeIt | BreakIt)


def suffix(exercise: Exercise) -> str:
    """Return an exercise's file extension: `.py` for code, and `.txt` otherwise."""
    return ".py" if isinstance(exercise, Code) else ".txt"


def has_stub_file(exercise: Exercise) -> bool:
    """Whether the stub and solution are files. A `Predict`'s sheet is generated instead."""
    return not isinstance(exercise, Predict)


def exercises_by_part() -> dict[str, list[tuple[Chapter, Code]]]:
    """Map each part of a member to the exercises that implement it, latest first."""
    by_part = dict[str, list[tuple[Chapter, Code]]]()
    for chapter in chapters():
        for exercise in chapter.exercises:
            if isinstance(exercise, Code) and exercise.part:
                by_part.setdefault(exercise.part, []).insert(0, (chapter, exercise))
    return by_part


@cache
def assemble_member(file_name: str = SOLUTION) -> str:
    """Assemble a complete member from the reference solutions, or from the alternative ones."""
    latest = [exercises[0] for exercises in exercises_by_part().values()]
    return merge_parts(
        [
            PartSource(
                chapter.label_of(exercise), exercise.part, chapter.attempt(exercise, file_name)
            )
            for chapter, exercise in latest
        ]
    )


@cache
def tiny_edition_files() -> dict[str, str]:
    """Return the modules of the tiny edition, by their paths in the learner's copy."""
    return {
        f"{LAB_FOLDER}/{file.name}": file.read_text(encoding="utf-8")
        for file in sorted(files("learnetcd.tiny").iterdir(), key=lambda file: file.name)
        if file.name.endswith(".py")
    }


# --- all of them ----------------------------------------------------------------------------------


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


def chapter_by_id(id_: str) -> Chapter:
    """Return the chapter that contains an exercise or quiz."""
    return chapter_by_number(int(id_.partition(".")[0]))


QUIZ = "quiz"
"""The ID suffix of a chapter's quizzes, in place of an exercise number: `3.quiz`."""


def ids_of(chapter: Chapter) -> list[str]:
    """Return the IDs of a chapter's exercises in reading order, then retired ones and the quiz."""
    positions = {
        name: position for position, name in enumerate(exercise_names_in_text(chapter.package))
    }
    in_order = sorted(chapter.exercises, key=lambda exercise: positions.get(exercise.name, inf))
    ids = [chapter.id_of(exercise) for exercise in in_order]
    return [*ids, f"{chapter.number}.{QUIZ}"] if chapter.quizzes else ids


def is_optional(id_: str) -> bool:
    """Whether a chapter is complete without this exercise."""
    return not id_.endswith(QUIZ) and exercise_by_id(id_)[1].optional


def first_edition_ids(chapter: Chapter) -> list[str]:
    """Return the IDs that a chapter had in the first edition, in their order there."""
    first_edition = chapter.released
    ids = [f"{chapter.number}.{number}" for number in range(1, len(first_edition.exercises) + 1)]
    return [*ids, f"{chapter.number}.{QUIZ}"] if first_edition.quizzes else ids


def label_of(id_: str) -> str:
    """Return the label of an exercise or quiz."""
    if id_.endswith(QUIZ):
        return id_
    chapter, exercise = exercise_by_id(id_)
    return chapter.label_of(exercise)


def ids_by_label() -> dict[str, str]:
    """Map the label of every exercise and quiz to its ID, in reading order."""
    return {label_of(id_): id_ for chapter in chapters() for id_ in ids_of(chapter)}


def title_of(id_: str) -> str:
    """Return the title of an exercise or quiz."""
    return "Quiz" if id_.endswith(QUIZ) else exercise_by_id(id_)[1].title


def exercise_by_id(id_: str) -> tuple[Chapter, Exercise]:
    """An exercise by its id, `3.2`."""
    number, dot, position = id_.partition(".")
    if not (dot and number.isdigit() and position.isdigit()):
        raise UserError(f"Expected an exercise ID such as 3.2, but got {id_!r}.")
    chapter = chapter_by_number(int(number))
    if not 1 <= int(position) <= len(chapter.exercises):
        raise UserError(
            f"There is no exercise {id_}: the last in chapter {number} is "
            f"{number}.{len(chapter.exercises)}."
        )
    return chapter, chapter.exercises[int(position) - 1]
