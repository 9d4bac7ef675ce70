"""What a piece of Python defines and uses, and whether two pieces are the same code."""

import ast
import io
import symtable
import tokenize
from collections.abc import Iterator
from contextlib import suppress

Function = ast.FunctionDef | ast.AsyncFunctionDef
Import = ast.Import | ast.ImportFrom
TINY_PACKAGE = "learnetcd.tiny."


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
            if symbol.is_declared_global() or (symbol.is_global() and symbol.is_referenced()):
                used.add(symbol.get_name())
    return defined, used


def used_names(node: ast.AST) -> set[str]:
    """Return the global names that some code uses. A parameter or a local variable is not one."""
    _, used = defined_and_used_names(ast.unparse(node))
    return used


def attribute_names(node: ast.AST) -> set[str]:
    """Return every name that follows a dot."""
    return {each.attr for each in ast.walk(node) if isinstance(each, ast.Attribute)}


def attributes_of_self(node: ast.AST) -> set[str]:
    """Return every name that follows `self.`."""
    attributes = [each for each in ast.walk(node) if isinstance(each, ast.Attribute)]
    return {each.attr for each in attributes if getattr(each.value, "id", "") == "self"}


def bound_names(node: ast.AST) -> list[str]:
    """Return the names that a statement defines. That of `import os.path` is `os.path`."""
    match node:
        case ast.FunctionDef(name) | ast.AsyncFunctionDef(name) | ast.ClassDef(name):
            return [name]
        case ast.alias(name, alias):
            return [alias or name]
        case ast.Name(name, ast.Store()):
            return [name]
        case ast.comprehension() | ast.Lambda() | ast.AugAssign() | ast.AnnAssign(value=None):
            return []
    return [name for child in ast.iter_child_nodes(node) for name in bound_names(child)]


def definitions_in(body: list[ast.stmt]) -> dict[str, ast.stmt]:
    """Map each name to the last statement that defines it."""
    return {name: statement for statement in body for name in bound_names(statement)}


def import_of(statement: Import, names: list[str]) -> Import:
    """Return an import of only some of its names."""
    aliases = [alias for alias in statement.names if (alias.asname or alias.name) in names]
    if isinstance(statement, ast.Import):
        return ast.Import(aliases)
    return ast.ImportFrom(statement.module, aliases, statement.level)


def is_tiny_import(statement: ast.ImportFrom) -> bool:
    """Whether it imports from a module of the tiny edition, or of a copy."""
    module = statement.module or ""
    return module.startswith(TINY_PACKAGE) or bool(module and statement.level)


def notes_in(source: str, node: ast.stmt) -> Iterator[str]:
    """Yield the text of each comment in a statement's source, and each line of its docstrings."""
    for each in ast.walk(node):
        if isinstance(each, Function | ast.ClassDef):
            lines = (ast.get_docstring(each) or "").split("\n")
            yield from filter(None, map(str.strip, lines))
    for token in tokenize.generate_tokens(io.StringIO(source, newline=None).readline):
        if token.type == tokenize.COMMENT:
            yield comment_text(token.string)


def comment_text(line: str) -> str:
    """Return the part of a comment that no formatter changes."""
    return line.strip().removeprefix("#").strip()


def code_of(statement: ast.stmt) -> str:
    """Return a form of a statement that no comment, docstring or formatter changes."""
    copy = ast.parse(ast.unparse(statement))
    return ast.unparse(_Normalizer().generic_visit(copy))


class _Normalizer(ast.NodeTransformer):
    """Also ignores how the annotations and imports of an answer are adapted to its module."""

    def visit(self, node: ast.AST) -> ast.AST | None:
        match node:
            case ast.Expr(ast.Constant(str())) | ast.Pass():
                return None
            case ast.ImportFrom() if node.col_offset and is_tiny_import(node):
                return None
            case ast.Import() | ast.ImportFrom():
                node.names.sort(key=ast.unparse)
            case ast.Constant():
                node.kind = None  # u"text"
            case ast.JoinedStr([ast.Constant() as text]):  # f"text"
                return text
        for field in "annotation", "returns":
            match getattr(node, field, None):
                case ast.Constant(str(quoted)):
                    with suppress(SyntaxError):
                        setattr(node, field, ast.parse(quoted, mode="eval").body)
        return self.generic_visit(node)
