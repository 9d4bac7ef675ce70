"""Find the answer to a `Method` in a notebook, which may have a class of the same name."""

from __future__ import annotations

from inspect import isfunction

from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.definitions import module_text
from learnetcd_lessons.content.source_file import SourceFile
from learnetcd_lessons.content.syntax import attributes_of_self
from learnetcd_lessons.jupyter import cell_source
from learnetcd_lessons.jupyter.cell_source import Namespace


def decorated_methods(exercise: Method, namespace: Namespace) -> dict[str, object]:
    """Return the functions that `@method_of` has moved into the class, leaving their names None."""
    members = getattr(namespace.get(exercise.class_name), "__dict__", {})
    return {name: members[name] for name in members.keys() & namespace if namespace[name] is None}


def make_standalone(exercise: Method, cell: str, namespace: Namespace) -> tuple[str, str]:
    """Return the file for a cell, and a remark. It takes from other cells what our module lacks."""
    ours = SourceFile(module_text(exercise.module), exercise.class_name)
    provided = {*ours.globals, "method_of"}
    everything = {**namespace, **decorated_methods(exercise, namespace)}
    own = {name: value for name, value in everything.items() if name not in provided}
    functions = {name for name, value in own.items() if isfunction(value)}
    methods = functions - ours.members.keys() - attributes_of_self(ours.class_)
    return cell_source.make_standalone(cell, own, methods)
