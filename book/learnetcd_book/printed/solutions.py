"""The solutions that the appendix prints below an exercise's hints."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd_book.printed.markup import blocks, listing
from learnetcd_lessons.checks.exercise import BreakIt, Code, Exercise, MakeIt, OwnMember
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter

MAX_LINES = 50
"""A longer solution is better read in an editor."""


class Solution(NamedTuple):
    """What follows an exercise's hints, and what the book calls it."""

    markup: str
    kind: str = "solution"


def solution_parts(chapter: Chapter, parts: Sequence[lesson.Part]) -> dict[str, list[lesson.Part]]:
    """Return the parts that move to each exercise's hints, with their introductions."""
    solutions: dict[str, list[lesson.Part]] = defaultdict(list)
    for before, part in pairwise(parts):
        match part:
            case lesson.WorkedPart(name):
                solutions[name].append(part)
            case lesson.Source(symbol) if solved := chapter.exercise_solved_by(symbol):
                introduction = [before] if isinstance(before, lesson.Prose) else []
                solutions[solved.name] += [*introduction, part]
    return solutions


def solved_in_place(parts: Sequence[lesson.Part]) -> set[str]:
    """Return the exercises whose solution the chapter itself walks through."""
    solved = set()
    exercise = ""
    for part in parts:
        if isinstance(part, lesson.ExercisePart):
            exercise = part.exercise
        elif isinstance(part, lesson.Prose) and part.is_solution:
            solved.add(exercise)
    return solved


def reference_solution(owner: Chapter, exercise: Exercise) -> str:
    """Return a listing of the file that passes an exercise's check, or "" if it is long."""
    is_code = isinstance(exercise, Code)
    file = "solution.py" if is_code else "solution.txt"
    if isinstance(exercise, OwnMember) or not owner.has_attempt(exercise, file):
        return ""
    text = owner.attempt(exercise, file)
    if isinstance(exercise, MakeIt | BreakIt):
        commands = text.removeprefix(owner.stub_header(exercise))
        text = owner.for_reader(exercise, commands)
        if "\n(" in f"\n{text}":  # a phrase cannot be typed
            text = commands
    if text.count("\n") > MAX_LINES:
        return ""
    return _hidden_rule(exercise) + listing(text, "python" if is_code else "")


def _hidden_rule(exercise: Exercise) -> str:
    if not (isinstance(exercise, BreakIt) and exercise.is_rule_hidden):
        return ""
    rule = BROKEN_RULES[exercise.hidden_rule]
    return blocks(f"The missing rule is `{rule.name}`. {rule.sentence}", leads_in=True)
