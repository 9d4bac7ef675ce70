"""Put a student's function into the text of one of the tiny edition's modules, as a method.

    def newer(a, b): ...                        def newer(a, b): ...
    def advance_commit(self): ...        →      class Raft:
    print("trying it")                              def advance_commit(self): ...

The imports, constants and helpers that the function uses go with it, and nothing else does. A
subclass would be simpler, but it could call `super()`, and a film would not show its lines.
"""

from __future__ import annotations

import ast
import re
from dataclasses import dataclass
from textwrap import indent

from learnetcd.errors import UserError
from learnetcd.source_lookup import defined_names
from learnetcd_lessons.content.merge_sources import statement_line_numbers

Function = ast.FunctionDef | ast.AsyncFunctionDef
MARGIN = "    "


@dataclass(frozen=True, slots=True)
class Spliced:
    """A module with a student's code in it."""

    text: str
    answer_lines: dict[int, int]
    """For each of the student's lines in `text`, its number in the student's own file."""


def splice(module: str, class_name: str, function: str, answer: str) -> Spliced:
    """Replace a method with the answer's function. Raise `UserError` or `SyntaxError` if unfit."""
    compile(answer, "answer", "exec", dont_inherit=True)  # parsing alone misses some errors
    # The class does not exist yet where the code goes, so an annotation has to quote it.
    answer = re.sub(rf": ?{class_name}(?=\s*[,)])", f': "{class_name}"', answer)
    methods, helpers = _used_statements(answer, function)
    text = module
    blocks: dict[ast.stmt, str] = {}
    for method in methods:
        if method.name != function and method.name in method_spans(module)[class_name]:
            raise _name_is_taken(method, method.name)
        blocks[method] = indent(_text_of(method, answer), MARGIN)
        text = apply_listing(text, f"class {class_name}:\n{blocks[method]}")
    for helper in helpers:
        if _is_new(helper, module):
            blocks[helper] = _text_of(helper, answer)
            heading = f"\nclass {class_name}:"
            text = text.replace(heading, f"\n{blocks[helper]}\n{heading}", 1)

    answer_lines: dict[int, int] = {}
    for statement, block in blocks.items():
        before, _, _ = text.partition(f"\n{block}")
        first = len(before.split("\n")) + 1
        answer_lines.update(enumerate(statement_line_numbers(statement), first))
    return Spliced(text, answer_lines)


def global_definitions(source: str) -> dict[str, ast.stmt]:
    """Map each global name to the last statement that defines or imports it."""
    return {name: statement for statement in ast.parse(source).body for name in _names(statement)}


def _names(statement: ast.stmt) -> list[str]:
    if isinstance(statement, ast.Import | ast.ImportFrom):
        return [alias.asname or alias.name.partition(".")[0] for alias in statement.names]
    return defined_names(statement)


def _used_statements(answer: str, function: str) -> tuple[list[Function], list[ast.stmt]]:
    """Return the function with those that it calls on `self`, and the globals that they use."""
    definitions = global_definitions(answer)
    main = definitions.get(function)
    if not isinstance(main, Function):
        raise UserError(f"Expected a function `{function}`, outside any class, as in the stub.")
    methods = [main]
    helpers: list[ast.stmt] = []
    unread: list[ast.stmt] = [main]
    while unread:
        for node in ast.walk(unread.pop()):
            match node:
                case ast.Attribute(ast.Name("self"), name):
                    method = definitions.get(name)
                    if isinstance(method, Function) and method not in methods:
                        methods.append(method)
                        unread.append(method)
                case ast.Name(name) if name in definitions and definitions[name] not in helpers:
                    helpers.append(definitions[name])
                    unread.append(definitions[name])
    return methods, sorted(helpers, key=lambda helper: helper.lineno)


def _is_new(helper: ast.stmt, module: str) -> bool:
    """Whether the module lacks a definition. Raise `UserError` if it would change the module's."""
    existing = global_definitions(module)
    taken = [name for name in _names(helper) if name in existing]
    if not isinstance(helper, ast.Import | ast.ImportFrom):
        if taken and ast.dump(existing[taken[0]]) != ast.dump(helper):
            raise _name_is_taken(helper, taken[0])
        return not taken
    missing = [name for name in _names(helper) if name not in existing]
    if missing and "learnetcd" in ast.unparse(helper):  # the copy has classes of its own
        raise UserError(
            f"Line {helper.lineno}: your etcd cannot import `{missing[0]}` from learnetcd. "
            "Use the names that the stub imports, and Python's standard library."
        )
    return bool(missing)


def _name_is_taken(statement: ast.stmt, name: str) -> UserError:
    return UserError(f"Line {statement.lineno}: the program already has `{name}`. Rename yours.")


def _text_of(statement: ast.stmt, source: str) -> str:
    lines = source.split("\n")
    return "".join(f"{lines[number - 1]}\n" for number in statement_line_numbers(statement))


def apply_listing(program: str, listing: str) -> str:
    """Put the methods of a listing into the program's classes of the same names."""
    lines = program.splitlines(keepends=True)
    for class_name, methods in method_spans(listing).items():
        for name, span in methods.items():
            method = listing.splitlines(keepends=True)[span]
            existing = method_spans("".join(lines))[class_name]
            if name in existing:
                lines[existing[name]] = method
            else:
                end = [*existing.values()][-1].stop
                lines[end:end] = ["\n", *method]
    return "".join(lines)


def method_spans(source: str) -> dict[str, dict[str, slice]]:
    """Return the lines of each method, with its decorators, by class and name."""
    classes = [node for node in ast.parse(source).body if isinstance(node, ast.ClassDef)]
    return {class_.name: spans_in_class(class_) for class_ in classes}


def spans_in_class(class_: ast.ClassDef) -> dict[str, slice]:
    """Return the lines of each method of one class, by name."""
    return {
        method.name: slice(statement_line_numbers(method).start - 1, method.end_lineno)
        for method in class_.body
        if isinstance(method, Function)
    }
