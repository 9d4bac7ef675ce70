"""The names, IDs and labels of exercises. Commands and assignments accept all three.

Readers know an exercise by its title and its *name*, such as `append` or `7.append`. Progress is
stored by its *ID*, such as 7.5. Files, certificates and results show its *label*, which is the ID,
or in some chapters has a letter, as in 1.a. None of them ever changes.
"""

from collections.abc import Iterable

from learnetcd.errors import UserError, did_you_mean
from learnetcd_lessons.checks.exercise import NOT_SHOWN, Exercise, Method
from learnetcd_lessons.content.chapter.catalog import chapter_by_number, chapters
from learnetcd_lessons.content.chapter.chapter import Chapter
from learnetcd_lessons.old_files.retired_exercises import RETIRED_EXERCISES, find_retired

QUIZ = "quiz"
"""The ID suffix of a chapter's quizzes, in place of an exercise number: `3.quiz`."""


def chapter_by_id(id_: str) -> Chapter:
    """Return the chapter that contains an exercise or quiz."""
    return chapter_by_number(int(id_.partition(".")[0]))


def exercise_by_id(id_: str) -> tuple[Chapter, Exercise]:
    """Return the chapter and the exercise for an ID such as `3.2`."""
    number, dot, position = id_.partition(".")
    if not (dot and number.isdigit() and position.isdigit()):
        raise UserError(f"Expected an exercise ID such as 3.2, but got {id_!r}.")
    chapter = chapter_by_number(int(number))
    if id_ in RETIRED_EXERCISES:
        raise RETIRED_EXERCISES[id_].error()
    numbers = chapter.exercise_numbers()
    if int(position) not in numbers:
        raise UserError(
            f"There is no exercise {id_}: the last in chapter {number} is "
            f"{number}.{max(numbers, default=0)}."
        )
    return chapter, chapter.exercises[numbers.index(int(position))]


def ids_of(chapter: Chapter) -> list[str]:
    """Return the IDs of a chapter's exercises in reading order, its quiz, and its tutorial's."""
    exercises = chapter.exercises_in_reading_order()
    in_tutorial = [each for each in exercises if each.shown_in and not each.optional]
    ids = [chapter.id_of(each) for each in exercises if each not in in_tutorial]
    if chapter.quizzes:
        ids.append(f"{chapter.number}.{QUIZ}")
    return [*ids, *map(chapter.id_of, in_tutorial)]


def first_edition_ids(chapter: Chapter) -> list[str]:
    """Return the IDs that a chapter had in the first edition, in their order there."""
    first_edition = chapter.released
    ids = [f"{chapter.number}.{number}" for number in range(1, len(first_edition.exercises) + 1)]
    return [*ids, f"{chapter.number}.{QUIZ}"] if first_edition.quizzes else ids


def predecessor_of(id_: str) -> str:
    """Return the ID of the exercise that earlier versions required instead of this one, or ""."""
    exercise = exercise_or_none(id_)
    if not isinstance(exercise, Method) or not exercise.succeeds:
        return ""
    chapter = chapter_by_id(id_)
    return chapter.id_of(chapter.exercise(exercise.succeeds))


def is_optional(id_: str, route: str = "") -> bool:
    """Whether a chapter is complete without this exercise or quiz, for a learner on this path."""
    if id_.endswith(f".{QUIZ}"):
        return all(quiz.optional for quiz in chapter_by_id(id_).quizzes)
    exercise = exercise_or_none(id_)
    return exercise is not None and exercise.is_optional_on(route)


def place_of(id_: str) -> str:
    """Return the page that lists an exercise: a chapter's number, an appendix, or `NOT_SHOWN`."""
    chapter = chapter_by_id(id_)
    exercise = exercise_or_none(id_)
    if exercise is None or not exercise.optional:
        return str(chapter.number)
    if exercise.shown_in == NOT_SHOWN:
        return NOT_SHOWN
    *_, place = chapter.location_of(exercise).split()
    return place


def title_of(id_: str) -> str:
    """Return the title of an exercise or quiz, even a retired one."""
    if id_ in RETIRED_EXERCISES:
        return RETIRED_EXERCISES[id_].title
    exercise = exercise_or_none(id_)
    return "Quiz" if exercise is None else exercise.title


def label_of(id_: str) -> str:
    """Return the label of an exercise or quiz, even a retired one."""
    if id_ in RETIRED_EXERCISES:
        return RETIRED_EXERCISES[id_].label
    if id_.endswith(QUIZ):
        return id_
    chapter, exercise = exercise_by_id(id_)
    return chapter.label_of(exercise)


def heading_of(id_: str, note: str = "") -> str:
    """Return how lists and messages refer to an exercise or quiz: `Write the voter [vote]`."""
    name = label_of(id_) if id_ in RETIRED_EXERCISES else name_of(id_)
    return f"{title_of(id_)}{note} [{name}]"


def name_of(id_: str) -> str:
    """Return the shortest name of an exercise or quiz that a command accepts."""
    if id_.endswith(QUIZ):
        return id_
    chapter, exercise = exercise_by_id(id_)
    return chapter.name_of(exercise)


def find_id(typed: str) -> str | None:
    """Return the ID that a name, a label or an ID stands for, if there is exactly one."""
    matches = _matching_ids(typed)
    return matches[0] if len(matches) == 1 else None


def parse_id(typed: str, other_names: Iterable[str] = ()) -> str:
    """Like `find_id`, but raise `UserError`, which may also suggest one of `other_names`."""
    if id_ := find_id(typed):
        return id_
    if retired := find_retired(typed):
        raise retired.error()
    if typed == QUIZ:
        raise UserError(f"Each chapter has a quiz. Add its number, as in 3.{QUIZ}.")
    if matches := _matching_ids(typed):
        choices = " or ".join(f"{name_of(id_)} ({title_of(id_)})" for id_ in matches)
        raise UserError(f"{typed!r} could mean several exercises. Use {choices}.")
    known = [spelling for id_ in all_ids() for spelling in _spellings(id_)]
    suggestion = did_you_mean(typed, [*known, *other_names])
    problem = f"There is no exercise {typed!r}. {suggestion}".rstrip()
    raise UserError(f"{problem} `learnetcd lesson list` lists them all.")


def id_in_assignment(typed: str, other_names: Iterable[str] = ()) -> str:
    """Like `parse_id`, but a name that only one exercise was released with keeps that meaning."""
    ids = [
        id_ for id_ in all_ids() if (each := exercise_or_none(id_)) and each.name == typed.lower()
    ]
    return ids[0] if len(ids) == 1 else parse_id(typed, other_names)


def _matching_ids(typed: str) -> list[str]:
    exact = [id_ for id_ in all_ids() if typed.lower() in _spellings(id_)]
    return exact or [id_ for id_ in all_ids() if typed.lower() in _nicknames(id_)]


def _spellings(id_: str) -> tuple[str, ...]:
    if id_.endswith(QUIZ):
        return (id_,)
    chapter, exercise = exercise_by_id(id_)
    with_number = f"{chapter.number}.{exercise.public_name}"
    return name_of(id_), with_number, chapter.full_name_of(exercise), label_of(id_), id_


def _nicknames(id_: str) -> tuple[str, ...]:
    """Return what a reader may also call an exercise: the name of its file, or of its method."""
    exercise = exercise_or_none(id_)
    if isinstance(exercise, Method):
        return exercise.name, exercise.function, exercise.qualified_name.lower()
    return (exercise.name,) if exercise else ()


def all_ids() -> list[str]:
    """Return the IDs of all exercises and quizzes, in chapter order."""
    return [id_ for chapter in chapters() for id_ in ids_of(chapter)]


def exercise_or_none(id_: str) -> Exercise | None:
    """Return the exercise with this ID, or None if it is a quiz."""
    return None if id_.endswith(QUIZ) else exercise_by_id(id_)[1]
