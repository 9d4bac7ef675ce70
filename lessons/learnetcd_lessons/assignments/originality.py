"""Read a student's program, without running it, for signs that it is not the student's solution.

| the program | consequence |
|---|---|
| uses code of learnetcd that the exercise does not offer | it is not run, and earns nothing |
| contains a shipped solution, even with other names and comments | it is flagged |
| uses a feature of Python with which it could alter its own check | it is flagged |
| is a lab file that is nearly identical to a classmate's | both are flagged |

A flag asks the teacher to read the file, and changes no points.

Left out: copies of a few functions, for which there are tools such as MOSS and JPlag.
"""

import ast
import inspect
import re
import sys
from collections.abc import Container, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType

from learnetcd.student_code import values
from learnetcd.student_code.parts import PARTS
from learnetcd_lessons.checks.exercise import Code
from learnetcd_lessons.content import worked
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading.folder import stub

OFFERED_MODULES = (
    "learnetcd.student_code.values",
    "learnetcd.etcd.wire.crc32c",
    "learnetcd.etcd.wire.protobuf",
    "learnetcd.etcd.wire.walpb",
    "learnetcd.client.v3.requests",
    "learnetcd.client.v3.results",
    "learnetcd.hooks.entry",
    "learnetcd.stepping.cluster.request",
    "learnetcd_lessons.checks.etcd_client",
    "learnetcd_lessons.checks.clients",
    "learnetcd_lessons.checks.clients_v2",
    "learnetcd_lessons.checks.connection",
    "learnetcd_lessons.checks.configurations",
    "learnetcd_lessons.checks.kubernetes",
)
"""The modules that any exercise may use, in addition to those that its stub imports from."""
LOADERS = {"__import__", "eval", "exec", "importlib", "pkgutil", "runpy", "sys.modules"}
"""Ways to load code without an import statement."""
INTROSPECTION = {
    "builtins",
    "ctypes",
    "gc",
    "inspect",
    "os",
    "posix",
    "subprocess",
    "unittest",
    "open",
    "__builtins__",
    "__closure__",
    "__code__",
    "__eq__",
    "__globals__",
    "__main__",
    "__subclasses__",
    "_current_frames",
    "_getframe",
    "f_back",
    "setprofile",
    "settrace",
}
"""Ways to reach or deceive the checker, which runs in the same process. No exercise needs them."""
SHIPPED_CODE = re.compile(r"learnetcd[\w./]*|solution\.py")
SEQUENCE_LENGTH = 8
"""Programs are compared as sets of sequences of this many syntax nodes."""
MIN_SEQUENCES = 40
"""Independent solutions that are shorter are often identical, so only their docstrings count."""
COPY_SHARE = 0.9
"""The share of a shipped solution that a program contains if it is a copy."""
CLASSMATE_SHARE = 0.75
"""The share of their own code that two lab files have in common if one is a copy."""

Fingerprint = set[tuple[str, ...]]
"""What is compared of a program: sequences of syntax nodes, or the words of its docstrings."""


@dataclass(frozen=True, slots=True)
class Review:
    """What was found in a program."""

    forbidden_name: str = ""
    flags: tuple[str, ...] = ()

    @property
    def rejection(self) -> str:
        """The feedback for a program that earns nothing, or ""."""
        if not self.forbidden_name:
            return ""
        return (
            f"Your code uses {self.forbidden_name}, so it earns no points. Use only the standard "
            "library and the modules that the exercise's original file imports."
        )


def review_program(id_: str, path: Path) -> Review:
    """Review the program for an exercise, and the files next to it that it imports."""
    trees = list(parse_with_helpers(path, set()))
    flags = []
    for tree in trees:
        if name := find_forbidden_name(id_, tree):
            return Review(forbidden_name=name, flags=(f"imports {name}",))
    if words := sorted({word for tree in trees for word in suspicious_words(tree)}):
        flags.append(f"could alter its check: {', '.join(words)}")
    submitted: Fingerprint = set()
    for tree in trees:
        submitted |= node_sequences(tree) | docstrings(tree)
    if any(len(ours & submitted) >= COPY_SHARE * len(ours) for ours in shipped_solutions(id_)):
        flags.append("copy of a shipped solution")
    return Review(flags=tuple(flags))


def parse_with_helpers(path: Path, seen: set[Path]) -> Iterator[ast.Module]:
    """Parse a file and its helper modules. The check itself reports a file that is invalid."""
    if path in seen or not path.is_file():
        return
    seen.add(path)
    try:
        tree = ast.parse(path.read_bytes())
    except SyntaxError, ValueError:
        return
    yield tree
    # Any part of an imported name could be a module or a package next to this file.
    names = {part for _, dotted in imports(tree) for part in dotted.split(".")}
    for name in names - {""}:
        for helper in (path.with_name(f"{name}.py"), *path.with_name(name).rglob("*.py")):
            yield from parse_with_helpers(helper, seen)


def imports(tree: ast.Module) -> Iterator[tuple[str, str]]:
    """Yield each variable that an import statement binds, with the dotted name of its value."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            for alias in node.names:
                if alias.asname:
                    yield alias.asname, alias.name
                else:
                    package = alias.name.partition(".")[0]
                    yield package, package
        elif isinstance(node, ast.ImportFrom):
            module = "." * node.level + (node.module or "")
            for alias in node.names:
                yield alias.asname or alias.name, f"{module}.{alias.name}"


# --- imports of shipped code ----------------------------------------------------------------------


def find_forbidden_name(id_: str, tree: ast.Module) -> str:
    """Return the first name from learnetcd that the exercise does not offer, or ""."""
    for name in sorted(used_names(tree)):
        if name.startswith("learnetcd") and not is_offered(id_, name):
            return name
    if LOADERS & suspicious_words(tree):
        # A program that can load code may name it in a string.
        for node in walk_code(tree):
            is_text = isinstance(node, ast.Constant) and isinstance(node.value, str)
            if is_text and (match := SHIPPED_CODE.search(ast.unparse(node))):
                return match[0]
    return ""


def used_names(tree: ast.Module) -> set[str]:
    """Return the dotted names of what a program imports, and of the attributes that it reads."""
    bound = list(imports(tree))
    starred = [dotted.removesuffix("*") for variable, dotted in bound if variable == "*"]
    # In `a.b.c`, the inner nodes are `a.b` and `a`. Only the whole name counts.
    inner = {node.value for node in ast.walk(tree) if isinstance(node, ast.Attribute)}
    names = {dotted for _, dotted in bound if not isinstance(resolve(dotted), ModuleType)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Name | ast.Attribute) and node not in inner:
            head, dot, rest = ast.unparse(node).partition(".")
            names |= {f"{dotted}{dot}{rest}" for variable, dotted in bound if variable == head}
            names |= {f"{module}{head}{dot}{rest}" for module in starred}
    for module in starred:  # a star alone can supply the function that the exercise asks for
        names |= {f"{module}{name}" for name in solution_names() if resolve(f"{module}{name}")}
    return names


@cache
def solution_names() -> frozenset[str]:
    """Return the names of the functions and classes that exercises ask for."""
    from_parts = {function.name for part in PARTS.values() for function in part.functions}
    return frozenset({*from_parts, "Raft"})


def is_offered(id_: str, name: str) -> bool:
    """Whether an exercise offers a name. It is judged by its value, which may have many names."""
    if name.startswith("learnetcd_lessons.chapters"):
        return False
    value = resolve(name)
    is_error = isinstance(value, type) and issubclass(value, Exception)
    if value is None or is_error or isinstance(value, int | float | str | bytes):
        return True
    given = stub_imports(id_)
    offered = [*map(resolve, given), *(getattr(values, export) for export in values.__all__)]
    modules = {*OFFERED_MODULES, *(dotted.rpartition(".")[0] for dotted in given)}
    modules.discard("learnetcd.student_code")  # it also contains the reference implementations
    home = value.__name__ if isinstance(value, ModuleType) else getattr(value, "__module__", "")
    is_foreign = bool(home) and not home.startswith("learnetcd")
    return is_foreign or home in modules or any(value is other for other in offered)


@cache
def stub_imports(id_: str) -> tuple[str, ...]:
    """Return the dotted names that an exercise's original file imports."""
    return tuple(dotted for _, dotted in imports(ast.parse(stub(*exercise_by_id(id_)))))


def resolve(name: str) -> object:
    """Follow a name in learnetcd to the first value that is not a module; None if there is none."""
    if not name.startswith("learnetcd") or name.startswith("learnetcd_lessons.chapters"):
        return None
    value: object = None
    parts = name.split(".")
    for count, part in enumerate(parts, 1):
        value = getattr(value, part, None) if value else None
        # Importing a `__main__` could run it.
        if value is None and part != "__main__":
            with suppress(ImportError):
                value = import_module(".".join(parts[:count]))
        if not isinstance(value, ModuleType):
            break
    return value


# --- flags ----------------------------------------------------------------------------------------


def suspicious_words(tree: ast.Module) -> set[str]:
    """Return the `LOADERS` and `INTROSPECTION` that a program uses, and the imports it modifies."""
    bound = dict(imports(tree))
    words = {*used_names(tree), *(dotted.partition(".")[0] for dotted in bound.values())}
    # `sys.modules.get` also counts as `sys.modules`.
    words |= {".".join(word.split(".")[:2]) for word in words}
    modified = set[str]()
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(ctx=ast.Store()) if ast.unparse(node).partition(".")[0] in bound:
                modified.add(f"assigns {ast.unparse(node)}")
            case ast.Attribute(attr=word) | ast.FunctionDef(name=word) if "_" in word:
                words.add(word)
            case ast.Name(id=word) if word not in sys.stdlib_module_names:
                words.add(word)
    return (words & (LOADERS | INTROSPECTION)) | modified


@cache
def shipped_solutions(id_: str) -> list[Fingerprint]:
    """Return fingerprints of the docstrings and of the code that our solutions add to the stub."""
    chapter, exercise = exercise_by_id(id_)
    assert isinstance(exercise, Code), f"{id_} is not a program"
    names = (name for name in ("solution.py", "second.py") if chapter.has_attempt(exercise, name))
    trees = [ast.parse(chapter.attempt(exercise, name)) for name in names]
    given = ast.parse(stub(chapter, exercise))
    prose = [docstrings(tree) - docstrings(given) for tree in trees]
    if exercise.part:  # `learnetcd exercise --stub` hands out the reference's docstrings
        functions = PARTS[exercise.part].functions
        trees.append(ast.parse("\n".join(inspect.getsource(item.reference) for item in functions)))
    if exercise.name in worked.stages(chapter):
        trees.append(ast.parse(worked.program_after(chapter, exercise.name)))
    code = [node_sequences(tree) - node_sequences(given) for tree in trees]
    distinctive_prose = [added for added in prose if added]
    distinctive_code = [added for added in code if len(added) >= MIN_SEQUENCES]
    return distinctive_prose + distinctive_code


def own_code(id_: str, source: bytes) -> Fingerprint:
    """Return the sequences that a student has added to a stub, without the names they chose."""
    given = ast.parse(stub(*exercise_by_id(id_)))
    words = set(re.findall(r"\w+", ast.unparse(given)))
    try:
        return node_sequences(ast.parse(source), words) - node_sequences(given, words)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return set()


def is_nearly_identical(first: Fingerprint, second: Fingerprint) -> bool:
    """Whether most of the shorter of two results of `own_code` is also in the longer one."""
    shared = len(first & second)
    shorter = min(len(first), len(second))
    return shared >= 3 * MIN_SEQUENCES and shared >= CLASSMATE_SHARE * shorter


def docstrings(tree: ast.Module) -> Fingerprint:
    """Return the words of each function's docstring, if it is too long to match by chance."""
    functions = (node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef))
    sentences = (tuple((ast.get_docstring(node) or "").split()) for node in functions)
    return {words for words in sentences if len(words) >= SEQUENCE_LENGTH}


def node_sequences(tree: ast.Module, kept: Container[str] | None = None) -> Fingerprint:
    """Return the sequences of nodes in each function's body, without the names of variables.

    The names of attributes remain. If `kept` is given, only the names in it remain.
    """
    sequences: Fingerprint = set()
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            labels = [
                node_label(node, kept)
                for node in walk_code(ast.Module(function.body, []))
                if not isinstance(node, ast.expr_context | ast.Module)
            ]
            starts = range(len(labels) - SEQUENCE_LENGTH + 1)
            sequences |= {tuple(labels[start : start + SEQUENCE_LENGTH]) for start in starts}
    return sequences


def node_label(node: ast.AST, kept: Container[str] | None) -> str:
    """Return the name of an attribute that keeps it, or else the node's type."""
    if isinstance(node, ast.Attribute) and (kept is None or node.attr in kept):
        return node.attr
    return type(node).__name__


def walk_code(node: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes in source order, without docstrings."""
    if not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        yield node
        for child in ast.iter_child_nodes(node):
            yield from walk_code(child)
