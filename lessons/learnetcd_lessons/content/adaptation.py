"""Rewrite what works in a student's cell, but not inside a module of their copy.

    @method_of(Wal)                             is dropped
    from learnetcd.tiny.raft import Entry       from .raft import Entry: a copy has its own classes
    Event(), after `from trio import Event`     trio.Event(), as the module has another `Event`

Every line keeps its number, except those just above `@method_of`.
"""

import ast
from collections.abc import Iterator

from learnetcd_lessons.content.source_file import SourceFile, shares_a_line, split_lines
from learnetcd_lessons.content.syntax import (
    TINY_PACKAGE,
    Function,
    Import,
    bound_names,
    is_tiny_import,
    used_names,
)

Edits = Iterator[tuple[ast.expr | ast.stmt, str]]
"""Nodes, each with its new text."""


def adapt(answer: str, module: SourceFile) -> str:
    """Return an answer whose definitions work in one of our modules."""
    answer = _without_method_of(answer)
    for find_edits in _qualify_clashing_imports, _redirect_tiny_imports:
        answer = _apply(find_edits(ast.parse(answer), module), answer)
    return answer


def _without_method_of(answer: str) -> str:
    """Blank lines take its place above any comments, which must stay next to their function."""
    file = SourceFile(answer, class_name="")
    lines = split_lines(answer)
    for statement in file.tree.body:
        for decorator in getattr(statement, "decorator_list", ()):
            if ast.unparse(decorator).startswith("method_of("):
                for position in range(decorator.lineno - 1, decorator.end_lineno):
                    del lines[position]
                    lines.insert(file.span_with_comments(statement).start, "\n")
    return "".join(lines)


def _qualify_clashing_imports(tree: ast.Module, module: SourceFile) -> Edits:
    own_names = {name for name, each in module.globals.items() if not _is_library_import(each)}
    qualified = {}
    for statement in filter(_is_library_import, tree.body):
        if isinstance(statement, ast.ImportFrom) and own_names & set(bound_names(statement)):
            yield statement, f"import {statement.module}"
            for alias in statement.names:
                qualified[alias.asname or alias.name] = f"{statement.module}.{alias.name}"
    for statement in tree.body:
        for node in ast.walk(statement):
            match node:
                case ast.Name(name) if name in qualified and name in used_names(statement):
                    yield node, qualified[name]


def _is_library_import(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.ImportFrom):
        return not statement.level and not str(statement.module).startswith("learnetcd")
    return isinstance(statement, ast.Import)


def _redirect_tiny_imports(tree: ast.Module, module: SourceFile) -> Edits:
    for parent in ast.walk(tree):
        for node in ast.iter_child_nodes(parent):
            if not (isinstance(node, ast.ImportFrom) and is_tiny_import(node)):
                continue
            if statements := list(_redirected(node, module)):
                yield node, "; ".join(statements)
            elif _can_be_left_out(node, parent):
                yield node, f"# This file already has {', '.join(bound_names(node))}."
            else:
                yield node, "pass"


def _redirected(statement: ast.ImportFrom, module: SourceFile) -> Iterator[str]:
    """Yield the statements that provide an import's names, where the module does not."""
    source = str(statement.module)
    imports = [each for each in module.tree.body if isinstance(each, ast.ImportFrom)]
    siblings = {each.module for each in imports if each.level}
    if "api" in siblings:  # the module is in `v3/`
        source = "." + source.removeprefix(f"{TINY_PACKAGE}v3").removeprefix(".")
    elif siblings:  # raft.py imports none, and is tested without them
        source = "." + source.removeprefix(TINY_PACKAGE)
    for alias in statement.names:
        if alias.name not in module.globals:
            yield f"from {source} import {ast.unparse(alias)}"
        elif alias.asname not in (None, alias.name):
            yield f"{alias.asname} = {alias.name}"


def _can_be_left_out(statement: ast.stmt, parent: ast.AST) -> bool:
    if not isinstance(parent, Function) or isinstance(parent.body[-1], Import):
        return False
    return not shares_a_line(statement, parent.body)


def _apply(edits: Edits, text: str) -> str:
    lines = [line.encode() for line in split_lines(text)]  # a node's offsets count bytes
    in_order = sorted(edits, key=lambda edit: (edit[0].lineno, edit[0].col_offset))
    for node, new_text in reversed(in_order):
        span = slice(node.lineno - 1, node.end_lineno)
        old = lines[span]
        joined = old[0][: node.col_offset] + new_text.encode() + old[-1][node.end_col_offset :]
        padding = [b"\n"] * (len(old) - 1)
        lines[span] = [joined, *padding]
    return b"".join(lines).decode()
