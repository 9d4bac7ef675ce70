"""Turn a notebook cell into a file that works on its own.

    In [1]: def majority(n): return n // 2 + 1          def majority(n): return n // 2 + 1
    In [2]: %pwd                                   →
            def quorum(n): return majority(n)           def quorum(n): return majority(n)

The file gets the definitions that the cell needs from other cells, and loses the statements that
work only in a notebook: magics, shell commands and calls of `lesson`.

Left out: later changes to an object that is not a literal. Only its assignment is copied.
"""

from __future__ import annotations

import ast
import builtins
import inspect
import linecache
import symtable
import sys
from collections.abc import Iterator, Mapping
from contextlib import suppress
from types import FunctionType, ModuleType

NOTEBOOK_ONLY = {"get_ipython", "lesson", "display"}
"""Names that only a notebook defines. IPython translates `%pwd` to a call of the first."""

Namespace = Mapping[str, object]


def find_defining_cell(definition: object) -> str:
    """Return the text of the cell that defines a function or a class, or "" if it is unknown."""
    function = unwrap_function(definition)
    return "".join(linecache.getlines(function.__code__.co_filename)) if function else ""


def namespace_of(definition: object) -> Namespace:
    """Return the global variables of the notebook that defines a function or a class."""
    function = unwrap_function(definition)
    return function.__globals__ if function else {}


def unwrap_function(definition: object) -> FunctionType | None:
    """Return a function without its decorators, or the first method that a class defines."""
    candidates = vars(definition).values() if isinstance(definition, type) else [definition]
    functions = (inspect.unwrap(candidate) for candidate in candidates if callable(candidate))
    return next((function for function in functions if isinstance(function, FunctionType)), None)


def make_standalone(cell: str, namespace: Namespace) -> tuple[str, str]:
    """Return the file for a cell, and a remark about any variables that it cannot include."""
    try:
        text = without_notebook_statements(cell)
        defined, needed = defined_and_used_names(text)
    except SyntaxError:  # the check reports it
        return cell, ""
    definitions, missing = _collect_definitions(needed, defined, namespace)
    program = insert_after_imports(text, definitions)
    if not missing:
        return program, ""
    remark = f"The check runs outside the notebook. Define {', '.join(missing)} in the same cell."
    return program, remark


def _collect_definitions(
    needed: set[str], defined: set[str], namespace: Namespace
) -> tuple[list[str], list[str]]:
    """Return the definitions of the needed names, dependencies first, and the names without one."""
    visited = set(defined)
    definitions: list[str] = []
    missing: list[str] = []

    def include(names: set[str]) -> None:
        for name in sorted(names & namespace.keys()):
            if name in visited:
                continue
            visited.add(name)
            if source := build_variable_definition(name, namespace):
                _, dependencies = defined_and_used_names(source)
                include(dependencies)
                if source not in definitions:
                    definitions.append(source)
            elif not hasattr(builtins, name):
                missing.append(name)

    include(needed)
    return definitions, missing


def insert_after_imports(text: str, definitions: list[str]) -> str:
    """Insert definitions between a program's leading imports and the rest of it."""
    lines = text.splitlines(keepends=True)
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
        if needed & unavailable and not isinstance(statement, ast.FunctionDef | ast.ClassDef):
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
    except (ValueError, SyntaxError, TypeError):
        return False


def candidate_cells(value: object, namespace: Namespace) -> list[str]:
    """Return the cells that may define a value, with the most likely one last."""
    history = namespace.get("In")  # IPython's list of the cells that have run
    cells = list(history) if isinstance(history, list) else []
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


def defined_and_used_names(source: str) -> tuple[set[str], set[str]]:
    """Return the global names that some code defines, and those that it uses."""
    module = symtable.symtable(source, "<cell>", "exec")
    symbols = module.get_symbols()
    defined = {
        symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported()
    }
    used = set[str]()
    scopes = [module]
    while scopes:
        scope = scopes.pop()
        scopes += scope.get_children()
        for symbol in scope.get_symbols():
            if symbol.is_global() and symbol.is_referenced():
                used.add(symbol.get_name())
    return defined, used
