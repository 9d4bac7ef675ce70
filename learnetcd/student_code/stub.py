"""Stubs: files to fill in, which specify what a part must do but not how.

A stub is generated from the reference's signatures and docstrings and from the fields of its
arguments, so the exercise can never contradict the reference.
"""

from __future__ import annotations

import ast
import dataclasses
import inspect
import re
import textwrap

from learnetcd.source_lookup import source_of
from learnetcd.student_code import values
from learnetcd.student_code.parts import Part


def stub(part: Part) -> str:
    """Return the text of a file containing a part's unimplemented functions."""
    heads = [signature_and_docstring(function.reference) for function in part.functions]
    names = mentioned_names("\n".join(heads))
    documented = dict.fromkeys([*names, *(inner for name in names for inner in nested_types(name))])
    fields = [line for name in documented for line in fields_of(name)]
    names += [
        name for name in mentioned_names("\n".join(fields)) if name.isupper() and name not in names
    ]
    given = [*import_lines(names), "", *(f"# {line}".rstrip() for line in fields), "", ""]
    opening = [
        f'"""My implementation of the part of a member that {part.sentence}."""',
        "",
        *(given if names else [""]),
    ]
    bodies = "\n\n\n".join(f"{head}\n    raise NotImplementedError" for head in heads)
    return "\n".join([*opening, bodies, ""])


def signature_and_docstring(function: object) -> str:
    """Return a function's source up to the end of its docstring."""
    source = inspect.getsource(function)  # type: ignore[arg-type]  # a function, as `object`
    tree = ast.parse(source).body[0]
    assert isinstance(tree, ast.FunctionDef), "a reference is a function"
    end = tree.body[0].end_lineno
    return "\n".join(source.splitlines()[:end])


def mentioned_names(text: str) -> list[str]:
    """Return the names from `values` that `text` mentions."""
    return [name for name in values.__all__ if re.search(rf"\b{name}\b", text)]


def nested_types(name: str) -> list[str]:
    """Return the value types nested in the named one, such as `Entry` in `Follower`."""
    return mentioned_names(" ".join(getattr(getattr(values, name), "__annotations__", {}).values()))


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
    for here, after in zip(body, [*body[1:], None], strict=True):
        if isinstance(here, ast.AnnAssign):
            description = ""
            if isinstance(after, ast.Expr) and isinstance(after.value, ast.Constant):
                description = f"    {' '.join(str(after.value.value).split())}"
            rows += textwrap.wrap(f"{ast.unparse(here)}{description}", 92, subsequent_indent="    ")
    return [f"{name}:", *(f"  {row}" for row in rows)] if rows else []


def import_lines(names: list[str]) -> list[str]:
    """Return an import statement for these names, wrapped if it is too long."""
    line = f"from learnetcd.student_code import {', '.join(names)}"
    if len(line) <= 88:
        return [line]
    return [
        "from learnetcd.student_code import (",
        *(f"    {name}," for name in names),
        ")",
    ]
