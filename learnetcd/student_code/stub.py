"""Stubs: files to fill in, which specify what a part must do but not how.

A stub is generated from the reference's signatures and docstrings and from the fields of its
arguments, so the exercise can never contradict the reference.
"""

import ast
import dataclasses
import inspect
import re
import textwrap
from annotationlib import Format, get_annotations

from learnetcd.student_code import values
from learnetcd.student_code.parts import Part
from learnetcd.util.source_lookup import source_of

FIELD_WIDTH = 92
IMPORT_WIDTH = 88


def stub(part: Part) -> str:
    """Return the text of a file containing a part's unimplemented functions."""
    heads = [signature_and_docstring(function.reference) for function in part.functions]
    lines = [f'"""My implementation of the part of a member that {part.sentence}."""']
    if names := mentioned_names("\n".join(heads)):
        lines += ["", *_preamble(names)]
    for head in heads:
        lines += ["", "", head, "    raise NotImplementedError"]
    return "\n".join(lines) + "\n"


def _preamble(names: list[str]) -> list[str]:
    """Return the lines that import these names and describe the fields of their types."""
    types = list(names)
    for name in names:
        types += nested_types(name)
    fields: list[str] = []
    for name in dict.fromkeys(types):
        fields += fields_of(name)
    mentioned = mentioned_names("\n".join(fields))
    constants = [name for name in mentioned if name.isupper() and name not in names]
    comments = [f"# {line}".rstrip() for line in fields]
    return [*import_lines(names + constants), "", *comments]


def signature_and_docstring(function: object) -> str:
    """Return a function's source up to the end of its docstring."""
    source = inspect.getsource(function)  # type: ignore[arg-type]  # a function, as `object`
    tree = ast.parse(source).body[0]
    assert isinstance(tree, ast.FunctionDef), "a reference is a function"
    docstring = tree.body[0]
    end = docstring.end_lineno
    return "\n".join(source.splitlines()[:end])


def mentioned_names(text: str) -> list[str]:
    """Return the names from `values` that `text` mentions."""
    return [name for name in values.__all__ if re.search(rf"\b{name}\b", text)]


def nested_types(name: str) -> list[str]:
    """Return the value types nested in the named one, such as `Entry` in `Follower`."""
    kind = getattr(values, name)
    if not isinstance(kind, type):
        return []
    return mentioned_names(" ".join(get_annotations(kind, format=Format.STRING).values()))


def fields_of(name: str) -> list[str]:
    """List a value type's fields with their descriptions, such as `voted_for: int`."""
    kind = getattr(values, name)
    if not isinstance(kind, type) or not dataclasses.is_dataclass(kind):
        return []
    *_, lines = source_of(f"{kind.__module__}:{name}")  # `inspect` can't read a compiled class
    tree = ast.parse("\n".join(lines)).body[0]
    assert isinstance(tree, ast.ClassDef), "a value is a class"
    body = tree.body
    rows: list[str] = []
    for statement, following in zip(body, [*body[1:], None], strict=True):
        if isinstance(statement, ast.AnnAssign):
            text = _describe_field(statement, following)
            rows += textwrap.wrap(text, FIELD_WIDTH, subsequent_indent="    ")
    if not rows:
        return []
    return [f"{name}:", *(f"  {row}" for row in rows)]


def _describe_field(field: ast.AnnAssign, following: ast.stmt | None) -> str:
    """Return a field's declaration on one line, with its docstring if one follows."""
    declaration = ast.unparse(field)
    if isinstance(following, ast.Expr) and isinstance(following.value, ast.Constant):
        description = " ".join(str(following.value.value).split())
        return f"{declaration}    {description}"
    return declaration


def import_lines(names: list[str]) -> list[str]:
    """Return an import statement for these names, wrapped if it is too long."""
    line = f"from learnetcd.student_code import {', '.join(names)}"
    if len(line) <= IMPORT_WIDTH:
        return [line]
    return [
        "from learnetcd.student_code import (",
        *(f"    {name}," for name in names),
        ")",
    ]
