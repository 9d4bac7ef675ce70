"""What the lines outside `raft.py` are for, function by function.

In `purposes.toml`, each file has a table for each function, and `module` for the lines outside
them. A key is a piece of a line, and `"*"` stands for the other lines, and for any that are added.
The files that only start a process have no tables, because their docstrings say enough.
"""

import ast
import tomllib
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from learnetcd.tiny_stepper.simulator.loading.changes import Change
from learnetcd.tiny_stepper.simulator.loading.imports import PROCESS_FILES, file_name
from learnetcd.tiny_stepper.simulator.loading.sources import Sources

FILE = Path(__file__).with_name("purposes.toml")
OTHER_LINES = "*"

type Function = ast.FunctionDef | ast.AsyncFunctionDef


@cache
def read_purposes() -> dict[str, dict[str, dict[str, str]]]:
    """The texts by file, by function, and by piece of code."""
    return tomllib.loads(FILE.read_text("utf-8"))


def describe_line(sources: Sources, change: Change) -> str:
    """The purpose of the first line that a change has replaced, or else of its function."""
    text = sources.texts[change.path]
    line = change.line if change.added else change.position
    code = "\n".join(change.deleted) or text.split("\n")[line - 1]
    module = ast.parse(text)
    place, docstring = "module", ""
    for name, function in functions(module):
        is_within = function.lineno <= line and code.startswith(" " * (function.col_offset + 1))
        if function.lineno == line or (is_within and change.line <= (function.end_lineno or 0)):
            place, docstring = name, ast.get_docstring(function) or ""
    texts = read_purposes().get(file_name(change.path), {}).get(place, {})
    if file_name(change.path) in PROCESS_FILES and docstring and not texts:
        return f"The job of `{place}`: {docstring.splitlines()[0]}"
    for deleted in change.deleted:
        for piece, purpose in texts.items():
            if piece != OTHER_LINES and piece in deleted:
                return purpose
    return texts.get(OTHER_LINES, "")


def functions(module: ast.Module) -> Iterator[tuple[str, Function]]:
    """Each function and method, with a name such as `Store.put`."""
    for outer in module.body:
        prefix = f"{outer.name}." if isinstance(outer, ast.ClassDef) else ""
        for node in outer.body if isinstance(outer, ast.ClassDef) else [outer]:
            if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
                yield prefix + node.name, node
