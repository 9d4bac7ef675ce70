"""Turn a notebook cell into a file that works on its own.

    In [1]: def majority(n): return n // 2 + 1          def majority(n): return n // 2 + 1
    In [2]: %pwd                                   →
            def quorum(n): return majority(n)           def quorum(n): return majority(n)

The file gets the definitions that the cell needs from other cells, and loses the statements that
work only in a notebook: magics, shell commands and calls of `lesson`.

Left out: later changes to an object that is not a literal. Only its assignment is copied.
"""

import ast
import builtins
import inspect
import linecache
import sys
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from types import FunctionType, ModuleType

from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.definitions import module_text
from learnetcd_lessons.content.source_file import SourceFile, split_lines
from learnetcd_lessons.content.syntax import Function, attributes_of_self, defined_and_used_names

NOTEBOOK_ONLY = {"get_ipython", "lesson", "display"}
"""Names that only a notebook defines. IPython translates `%pwd` to a call of the first."""

Namespace = Mapping[str, object]


def find_defining_cell(definition: object) -> str:
    """Return the text of the cell that defines a function or a class, or "" if it is unknown."""
    function = unwrap_function(definition)
    if function is None:
        return ""
    cached = "".join(linecache.getlines(function.__code__.co_filename))
    # In the copy that IPython caches, a form feed or U+2028 has become a line break.
    for cell in reversed(_history(function.__globals__)):
        if cell.splitlines() == cached.splitlines():
            return cell.removesuffix("\n") + "\n"
    return cached


def _history(namespace: Namespace) -> list[str]:
    cells = namespace.get("In")  # IPython's list of the cells that have run
    return list(cells) if isinstance(cells, list) else []


def namespace_of(definition: object) -> Namespace:
    """Return the global variables of the notebook that defines a function or a class."""
    function = unwrap_function(definition)
    return function.__globals__ if function else {}


def unwrap_function(definition: object) -> FunctionType | None:
    """Return a function without its decorators, or the first method that a class defines."""
    candidates = vars(definition).values() if isinstance(definition, type) else [definition]
    functions = (inspect.unwrap(candidate) for candidate in candidates if callable(candidate))
    return next((function for function in functions if isinstance(function, FunctionType)), None)


def make_standalone(
    cell: str, namespace: Namespace, methods: Collection[str] = ()
) -> tuple[str, str]:
    """Return the file for a cell, and a remark about any variables that it cannot include.

    `methods` are the names in `namespace` that the cell may also use as `self.NAME`.
    """
    try:
        text = without_notebook_statements(cell)
        definitions, missing = _collect_definitions(text, namespace, methods)
    except SyntaxError:  # the check reports it
        return cell, ""
    program = insert_after_imports(text, definitions)
    if not missing:
        return program, ""
    remark = f"The check runs outside the notebook. Define {', '.join(missing)} in the same cell."
    return program, remark


def decorated_methods(exercise: Method, namespace: Namespace) -> dict[str, object]:
    """Return the functions that `@method_of` has moved into the class, leaving their names None."""
    members = getattr(namespace.get(exercise.class_name), "__dict__", {})
    return {name: members[name] for name in members.keys() & namespace if namespace[name] is None}


def make_method_standalone(exercise: Method, cell: str, namespace: Namespace) -> tuple[str, str]:
    """Return the file for a cell, and a remark. It takes from other cells what our module lacks."""
    ours = SourceFile(module_text(exercise.module), exercise.class_name)
    provided = {*ours.globals, "method_of", "range"}  # the last may be an unchecked method
    everything = {**namespace, **decorated_methods(exercise, namespace)}
    own = {name: value for name, value in everything.items() if name not in provided}
    functions = {name for name, value in own.items() if inspect.isfunction(value)}
    methods = functions - ours.members.keys() - attributes_of_self(ours.class_)
    return make_standalone(cell, own, methods)


def _collect_definitions(
    text: str, namespace: Namespace, methods: Collection[str]
) -> tuple[list[str], list[str]]:
    """Return the definitions of the needed names, dependencies first, and the names without one."""
    visited, _ = defined_and_used_names(text)
    definitions: list[str] = []
    missing: list[str] = []

    def include(code: str) -> None:
        _, names = defined_and_used_names(code)
        names |= attributes_of_self(ast.parse(code)).intersection(methods)
        for name in sorted(names & namespace.keys()):
            if name in visited:
                continue
            visited.add(name)
            if source := build_variable_definition(name, namespace):
                include(source)
                if source not in definitions:
                    definitions.append(source)
            elif not hasattr(builtins, name):
                missing.append(name)

    include(text)
    return definitions, missing


def insert_after_imports(text: str, definitions: list[str]) -> str:
    """Insert definitions between a program's leading imports and the rest of it."""
    lines = split_lines(text)
    start = end_of_imports(text)
    lines[start:start] = [f"\n{source}\n\n" for source in definitions]
    return "".join(lines)


def as_typed(cell: str) -> str:
    """Restore the blank lines that IPython removes from the top of a cell before it runs it."""
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython else None
    history = getattr(shell, "history_manager", None)
    if not history:
        return cell
    for typed in reversed(history.input_hist_raw):
        if typed.strip() == cell.strip():
            return str(typed)
    return cell


def without_notebook_statements(cell: str) -> str:
    """Remove the statements that need a notebook, and those that use their results."""
    lines = cell.split("\n")
    unavailable = set(NOTEBOOK_ONLY)
    removed = set[int]()
    for statement in ast.parse(cell).body:
        defined, needed = defined_and_used_names(ast.unparse(statement))
        if needed & unavailable and not isinstance(statement, Function | ast.ClassDef):
            unavailable |= defined
            removed.update(range(statement.lineno - 1, statement.end_lineno or 0))
    return "\n".join(line for number, line in enumerate(lines) if number not in removed)


def end_of_imports(text: str) -> int:
    """Return the number of lines up to the end of the docstring and the leading imports."""
    end = 0
    for statement in ast.parse(text).body:
        match statement:
            case ast.Import() | ast.ImportFrom() | ast.Expr(ast.Constant()):
                end = statement.end_lineno or end
            case _:
                break
    return end


def build_variable_definition(name: str, namespace: Namespace) -> str:
    """Return a statement that defines one of the notebook's variables, or "" if there is none."""
    value = namespace[name]
    if is_literal(value):
        return f"{name} = {value!r}"
    for cell in reversed(candidate_cells(value, namespace)):
        for source in reversed([*split_statements(cell)]):
            defined, needed = defined_and_used_names(source)
            if name in defined:
                return "" if needed & NOTEBOOK_ONLY else source
    if not isinstance(value, ModuleType) or hasattr(builtins, name):
        return ""
    if name == value.__name__:
        return f"import {name}"
    return f"import {value.__name__} as {name}"


def is_literal(value: object) -> bool:
    """Whether a value's `repr` is a literal of the same type."""
    try:
        return type(ast.literal_eval(repr(value))) is type(value)
    except ValueError, SyntaxError, TypeError:
        return False


def candidate_cells(value: object, namespace: Namespace) -> list[str]:
    """Return the cells that may define a value, with the most likely one last."""
    cells = _history(namespace)
    if namespace_of(value) is namespace:
        cells.append(find_defining_cell(value))
    return cells


def split_statements(cell: str) -> Iterator[str]:
    """Yield the text of each top-level statement, with its decorators."""
    with suppress(SyntaxError):  # the history includes cells that failed
        defined_and_used_names(cell)  # raises for the errors that parsing alone does not find
        for statement in ast.parse(cell).body:
            if decorators := getattr(statement, "decorator_list", None):
                yield "\n".join(cell.split("\n")[decorators[0].lineno - 1 : statement.end_lineno])
            else:
                yield ast.get_source_segment(cell, statement) or ""
