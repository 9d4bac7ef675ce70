"""The part of a student's file that belongs in their program: a method, and what it uses.

    from heapq import nlargest, nsmallest       an import, of `nlargest` alone
    def stored(raft): ...                       a helper
    def advance_commit(self): ...               the method
    raft = Raft("S1", ...)                      scratch code, although `stored` has a `raft` too

Left out: statements that change a helper after its definition, such as `TABLE[1] = 2`.
They cannot be told from scratch code, so the check names them.
"""

import ast
import builtins
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property, lru_cache

from learnetcd.errors import UserError
from learnetcd.util.text import normalize_newlines
from learnetcd_lessons.content.adaptation import adapt
from learnetcd_lessons.content.source_file import Line, SourceFile, shares_a_line, span_of
from learnetcd_lessons.content.syntax import (
    Function,
    Import,
    attribute_names,
    attributes_of_self,
    code_of,
    comment_text,
    definitions_in,
    import_of,
    used_names,
)

Unconditional = Function | Import | ast.ClassDef | ast.Assign | ast.AnnAssign


@dataclass(frozen=True)
class Definition:
    """A method, or one global name with the statement that defines or imports it."""

    name: str
    text: str
    line: int
    """Where it starts in the student's file."""
    is_method: bool = False
    above: tuple[str, ...] = ()
    """The comment lines just above it."""
    below: tuple[str, ...] = ()
    """The comment lines that end its body."""

    @property
    def outer_comments(self) -> set[str]:
        """The text of both."""
        return {comment_text(line) for line in (*self.above, *self.below)}

    @cached_property
    def node(self) -> ast.stmt:
        """Its statement."""
        return ast.parse(self.text).body[0]

    def find(self, file: SourceFile) -> ast.stmt | None:
        """Return the statement that has its name in a file."""
        return (file.members if self.is_method else file.globals).get(self.name)

    def matches(self, statement: ast.stmt | None) -> bool:
        """Whether a statement has the same code."""
        if isinstance(statement, Import):
            statement = import_of(statement, [self.name])
        return statement is not None and code_of(statement) == code_of(self.node)

    def indented(self, margin: str) -> list[Line]:
        """Return its lines. Those inside a string are not indented, except in a docstring."""
        nodes = list(ast.walk(self.node))
        docstrings = [node.value for node in nodes if isinstance(node, ast.Expr)]
        in_strings = set[int]()
        for node in nodes:
            if isinstance(node, ast.Constant | ast.JoinedStr) and node not in docstrings:
                in_strings.update(range(node.lineno, node.end_lineno or 0))
        lines = []
        for position, text in enumerate(self.text.split("\n")):
            if text and position not in in_strings:
                lines.append(Line(margin + text.lstrip("\f"), self.line + position))
            else:
                lines.append(Line(text, self.line + position))
        above = [Line((margin + text).rstrip()) for text in self.above]
        below = [Line((margin + text).rstrip()) for text in self.below]
        return [*above, *lines, *below]


@dataclass(frozen=True)
class Answer:
    """A method, and everything that it needs."""

    method: Definition
    helpers: tuple[Definition, ...]
    """The student's other methods, functions, constants and imports, in their order."""
    provided: tuple[Definition, ...]
    """The globals of our module that they use."""
    skipped: tuple[str, ...]
    """The statements that are left out, although they may change a variable among the helpers."""

    @property
    def definitions(self) -> tuple[Definition, ...]:
        """The method and its helpers."""
        return (self.method, *self.helpers)


@lru_cache(maxsize=64)
def read_answer(module: str, class_name: str, function: str, text: str) -> Answer:
    """Read an answer for one of our modules. Raise `UserError` or `SyntaxError` if it is unfit."""
    text = normalize_newlines(text)
    # Parsing alone misses some errors.
    compile(text, "answer", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)
    ours = SourceFile(module, class_name)
    theirs = SourceFile(adapt(text, ours), class_name)
    main = _functions(theirs).get(function)
    if main is None:
        raise UserError(f"Expected a function `{function}`, outside any class, as in the stub.")
    found = [_definition(function, main, theirs, is_method=True)]
    for user in found:  # the list grows
        used = [*_used_methods(user, theirs, ours), *_used_globals(user, theirs, ours)]
        found += [each for each in used if each not in found and _is_new(each, ours)]
    method, *helpers = found
    names = {name for each in found for name in used_names(each.node)}
    provided = [
        _definition(name, each, ours) for name, each in ours.globals.items() if name in names
    ]
    helpers.sort(key=lambda each: each.line)
    return Answer(method, tuple(helpers), tuple(provided), tuple(_skipped_changes(theirs, helpers)))


def _skipped_changes(file: SourceFile, helpers: list[Definition]) -> Iterator[str]:
    variables = {each.name for each in helpers if isinstance(each.node, ast.Assign | ast.AnnAssign)}
    for statement in _run_on_import(file.tree):
        match statement:
            case (
                ast.Expr(ast.Call(ast.Attribute(target)))
                | ast.Assign([ast.Attribute(target) | ast.Subscript(target)])
                | ast.AugAssign(target)
            ) if used_names(target) & variables:
                yield ast.unparse(statement)


def _run_on_import(node: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes outside all functions and classes."""
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, Function | ast.ClassDef):
            yield child
            yield from _run_on_import(child)


def _functions(file: SourceFile) -> dict[str, Function]:
    return {each.name: each for each in file.tree.body if isinstance(each, Function)}


def _used_methods(user: Definition, theirs: SourceFile, ours: SourceFile) -> Iterator[Definition]:
    """Yield the functions that are called as methods. `self.log` does not mean `def log(text)`."""
    on_self = attributes_of_self(user.node)
    taken = attributes_of_self(ours.class_) | ours.members.keys()
    for name, function in _functions(theirs).items():
        takes_self = "self" in [parameter.arg for parameter in function.args.args]
        if name in taken:
            is_used = takes_self and name in on_self
        else:
            is_used = name in on_self or (takes_self and name in attribute_names(user.node))
        if is_used:
            yield _definition(name, function, theirs, is_method=True)


def _used_globals(user: Definition, theirs: SourceFile, ours: SourceFile) -> Iterator[Definition]:
    """A definition inside an `if` or a `try` counts only if there is no other."""
    existing = {*ours.globals, *vars(builtins)}
    statements = {name: each for name, each in theirs.globals.items() if name not in existing}
    statements |= definitions_in(
        [each for each in theirs.tree.body if isinstance(each, Unconditional)]
    )
    used = used_names(user.node)
    for name, statement in statements.items():
        if name in ours.members and hasattr(builtins, name):
            continue  # in the class, the method `range` does not hide Python's
        if name.partition(".")[0] in used:
            yield _definition(name, statement, theirs)


def _definition(
    name: str, statement: ast.stmt, file: SourceFile, *, is_method: bool = False
) -> Definition:
    span = span_of(statement)
    if isinstance(statement, Import):
        return Definition(name, ast.unparse(import_of(statement, [name])), span.start + 1)
    if shares_a_line(statement, file.tree.body):
        return Definition(name, ast.unparse(statement), span.start + 1)
    text = file.text_at(span).removesuffix("\n")
    return Definition(name, text, span.start + 1, is_method, *file.comments_around(statement))


def _is_new(helper: Definition, ours: SourceFile) -> bool:
    """Whether our module lacks a definition. Raise `UserError` if it would change ours."""
    existing = helper.find(ours)
    if isinstance(helper.node, Import):
        if existing is None and "learnetcd" in helper.text:  # the copy has classes of its own
            raise UserError(
                f"Line {helper.line}: your etcd cannot import `{helper.name}` from learnetcd. "
                "Use the names that the stub imports, and Python's standard library."
            )
    elif existing and not helper.matches(existing):
        raise UserError(
            f"Line {helper.line}: the program already has `{helper.name}`. Rename yours."
        )
    return existing is None
