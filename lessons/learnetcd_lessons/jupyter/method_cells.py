"""The methods that a notebook's cells define as functions, whose names may collide.

    def range(self, request): ...       hides Python's `range`
    def compact(self, snapshot): ...    is replaced by a later cell's `compact(self, revision)`

After each cell, the notebook's methods are therefore collected, and a check selects its own.
"""

import ast
import builtins
import textwrap
from types import FunctionType
from typing import Any

from learnetcd.hooks.notebook import running_shell
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.definitions import source_text

COLLECTED = "_learnetcd_methods"
"""The notebook's variable for them, which outlasts any one `Lesson`. The latest is last."""


def collect_after_each_cell() -> None:
    """Register with IPython, if it runs. It keeps each callback only once."""
    if shell := running_shell():
        shell.events.register("post_run_cell", _collect_from_shell)


def _collect_from_shell(_result: object) -> None:
    collect(running_shell().user_ns)


def collect(notebook: dict[str, Any]) -> list[FunctionType]:
    """Return all methods so far, and take those that hide a built-in out of the notebook."""
    collected: list[FunctionType] = notebook.setdefault(COLLECTED, [])
    for name, value in list(notebook.items()):
        if not isinstance(value, FunctionType) or _parameters(value)[:1] != ["self"]:
            continue
        if value not in collected:
            collected.append(value)
        if hasattr(builtins, name):
            del notebook[name]
    return collected


def answer_to(
    exercise: Method, chapter: Chapter, given: object, notebook: dict[str, Any]
) -> object:
    """Return the function to grade: the given one, unless its name has come to mean another."""
    name = exercise.function
    collected = collect(notebook)
    if hasattr(builtins, name):
        notebook.pop(name, None)  # whatever its parameters are
    foreign = [
        _our_parameters(other)
        for other in chapter.exercises
        if isinstance(other, Method)
        and other.function == name
        and other.class_name != exercise.class_name
    ]
    if isinstance(given, FunctionType):
        if given not in collected:
            collected.append(given)
        if _parameters(given) not in foreign:
            return given
    elif given is not getattr(builtins, name, None):
        return given
    own = [each for each in collected if each.__name__ == name and _parameters(each) not in foreign]
    return own[-1] if own else None


def _parameters(function: FunctionType) -> list[str]:
    code = function.__code__
    return list(code.co_varnames[: code.co_argcount])


def _our_parameters(exercise: Method) -> list[str]:
    text = textwrap.dedent(source_text(exercise.module, exercise.qualified_name))
    (definition,) = ast.parse(text).body
    assert isinstance(definition, ast.FunctionDef), f"{exercise.qualified_name} is not a method"
    return [argument.arg for argument in definition.args.args]
