"""Merge the parts of a member from several files into a single module, `raft.py`.

    merge_parts([PartSource("3.3", "grant_vote", text), ...])

Imports are combined at the top. Everything else stays as the learner wrote it, with each part under
a comment that names it. From then on, the module belongs to the learner.

Left out: renaming. If two files define the same name differently, the learner must rename one.
"""

import ast
import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from learnetcd.errors import UserError
from learnetcd.student_code.parts import PARTS
from learnetcd.util.source_lookup import defined_names

WIDTH = 100
MODULE_HEADER = '''\
"""My Raft member, built from my solutions by `learnetcd lesson assemble`.

learnetcd supplies any part that is missing here. This file is mine to read and improve.

    learnetcd lesson check 17           test whole clusters of this member
    learnetcd tui --impl raft.py        step through such a cluster
    learnetcd cluster --impl raft.py    run one as real processes
"""
'''
Definition = ast.FunctionDef | ast.ClassDef | ast.Assign | ast.AnnAssign


@dataclass(frozen=True, slots=True)
class PartSource:
    """The file of one part."""

    id: str
    """Its exercise: `3.3`."""
    part: str
    text: str


def merge_parts(pieces: Sequence[PartSource]) -> str:
    """Merge all parts into one module; raise `UserError` if their names conflict."""
    imports = list[ast.Import | ast.ImportFrom]()
    defined = dict[str, tuple[str, str]]()
    sections = list[str]()
    for piece in pieces:
        lines = piece.text.splitlines()
        tree = parse_source(piece)
        head = leading_statements(tree)
        imports += [
            statement for statement in head if isinstance(statement, ast.Import | ast.ImportFrom)
        ]
        dropped = {number for statement in head for number in statement_line_numbers(statement)}
        for statement in tree.body:
            if isinstance(statement, Definition) and is_duplicate(statement, piece, defined):
                dropped |= {*statement_line_numbers(statement)}
        kept = "\n".join(line for number, line in enumerate(lines, 1) if number not in dropped)
        body = re.sub(r"\n{4,}", "\n\n\n", kept.strip("\n"))  # close the gaps of dropped lines
        sections.append(f"{heading(piece)}\n\n{body}")
    header = "\n".join([MODULE_HEADER, *import_lines(imports)])
    return "\n\n\n".join([header, *sections]) + "\n"


def parse_source(piece: PartSource) -> ast.Module:
    """Parse a file; raise `UserError` if it is not valid Python."""
    try:
        return ast.parse(piece.text)
    except SyntaxError as error:
        raise UserError(f"{piece.id} {piece.part}, line {error.lineno}: {error.msg}.") from None


def leading_statements(tree: ast.Module) -> list[ast.stmt]:
    """The docstring and the imports at the top."""
    statements = list[ast.stmt]()
    for statement in tree.body:
        is_docstring = not statements and ast.get_docstring(tree) is not None
        if not is_docstring and not isinstance(statement, ast.Import | ast.ImportFrom):
            break
        statements.append(statement)
    return statements


def statement_line_numbers(statement: ast.stmt) -> range:
    """Return a statement's line numbers, including its decorators."""
    decorators = getattr(statement, "decorator_list", None)
    first = decorators[0].lineno if decorators else statement.lineno
    return range(first, (statement.end_lineno or statement.lineno) + 1)


def is_duplicate(
    definition: Definition, piece: PartSource, defined: dict[str, tuple[str, str]]
) -> bool:
    """Record a definition in `defined`, and return whether an earlier file has the same one.

    `defined` maps each name to the exercise that first defined it, and the code that did so. Raise
    `UserError` if that code differs.
    """
    text = ast.unparse(definition)
    for name in defined_names(definition):
        first_id, first_text = defined.setdefault(name, (piece.id, text))
        if first_id != piece.id:
            if first_text == text:
                return True
            raise UserError(
                f"The files of {first_id} and {piece.id} define {name!r} differently. Rename it in "
                "one of them."
            )
    return False


# --- the text -------------------------------------------------------------------------------------


def heading(piece: PartSource) -> str:
    """The line above a part: its name, its job and its exercise."""
    title = f"# --- {piece.part} {PARTS[piece.part].sentence} ({piece.id}) "
    return title.ljust(WIDTH, "-")


def import_lines(imports: Iterable[ast.Import | ast.ImportFrom]) -> Iterator[str]:
    """Yield one import per module, with every name that the parts import from it."""
    modules = dict[str, set[str]]()
    plain_imports = set[str]()
    for statement in imports:
        names = {ast.unparse(alias) for alias in statement.names}
        if isinstance(statement, ast.Import):
            plain_imports |= names
        else:
            module = "." * statement.level + (statement.module or "")
            modules.setdefault(module, set()).update(names)
    modules.pop("__future__", None)  # it is valid only at the top, and Python 3.14 needs none
    yield from (f"import {name}" for name in sorted(plain_imports))
    for module, names in sorted(modules.items()):
        line = f"from {module} import {', '.join(sorted(names))}"
        if len(line) <= WIDTH:
            yield line
        else:
            rows = textwrap.wrap(f"{', '.join(sorted(names))},", WIDTH - 4)
            yield f"from {module} import ("
            yield from (f"    {row}" for row in rows)
            yield ")"
