"""Prepare a module for the compiler by expanding the code that dataclasses generate.

    @fast_dataclass(frozen=True)      class HardState:
    class HardState:                      term: int
        term: int = 0             ->      vote: int
        vote: int = NO_MEMBER             def __init__(self, term: int = 0, vote: int = NO_MEMBER):
                                              self.term = term
                                              self.vote = vote

Python generates a dataclass's methods at import time, which is too late for the compiler. The build
therefore compiles copies of our modules in which those methods appear as source code.
`expand_module` changes only what it has to:

- a dataclass gets `__init__`, `__eq__`, `__hash__`, `__match_args__`, and what `replace` looks up;
- a plain assignment in a class (`form = "..."`, `__slots__ = ...`) is marked as a class variable;
- each class can be instantiated with `X.__new__(X)`, as `fork` does;
- a loop that copies all attributes by their names becomes one assignment for each;
- a constant is marked as final, so that no function looks it up by its name;
- a function that engine 1 replaces is called through a variable, not directly.

Some rewrites look for specific source text. If that text changes, the rewrite would silently stop
applying, so the build first calls `unmatched_patterns` and fails if it returns anything.
"""

import ast
import builtins
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

HELPERS = "learnetcd_compiled"
"""The package that holds the compiled modules and a few helpers that they import."""

IMPORTS = f"""\
from typing import Any as _Any, ClassVar as _ClassVar, Final as _Final
from dataclasses import field as _field
from mypy_extensions import mypyc_attr as _mypyc_attr
from {HELPERS} import LazyDataclassFields as _LazyFields
from {HELPERS} import Slots as _Slots, dataclass_repr as _dataclass_repr
"""

REPLACEMENTS = {
    # A compiled object has no `__dict__`, and can't inherit from an interpreted class.
    r"\b(\w+)\.__dict__": r"getattr(\1, '__getstate__')()",
    r"^(class \w+(?:\[.*\])?)\(ABC\):": r"\1:",
    # An int annotated as `float` would be converted, giving 1.0 instead of 1. A last argument, as
    # in `isinstance(x, float)`, is not an annotation.
    r"(?<=[\[:>|,] )float\b(?!(?<=, float)\))|(?<=[\[\"])float\b": "_Any",
    # The v3 gateway can also return streams.
    r"^type Result = .*": "type Result = _Any",
    # For `generate_invariant_fork`.
    r"^(from \S+\.invariant import (?:Finding, )?Invariant)$": r"\1, fork_ghost_state",
    # A value annotated as bytes must really be bytes, not merely bytes-like.
    r"cast\(bytes, (memoryview\(.*\))": r"bytes(\1",
}
"""Replacements for expressions that behave differently when compiled."""

SET_BY_TESTS = {"FRAME_INTERVAL", "MAX_FRAMES", "HEARTBEAT_S", "IDLE_S", "SILENCE_S"}
"""Constants that must not be marked final, because tests override them."""

FORK_LOOP = "for name in {}.__slots__:\n    setattr(copy, name, getattr(self, name))"
"""The loop that `unroll_slot_copies` unrolls, given the name of a class."""

INVARIANT = "Invariant"
"""The base class whose subclasses get a `fork` method from `generate_invariant_fork`."""

NOT_COMPILED = {"Enum", "Flag", "IntEnum", "NamedTuple", "Protocol", "TypedDict"}
"""Base classes whose subclasses the compiler leaves as ordinary Python classes."""


@dataclass
class Field:
    """A field of a dataclass, as text."""

    name: str
    type: str
    default: str | None
    options: dict[str, str] = field(default_factory=dict)
    """The arguments to `field(...)`."""
    module_name: str = ""
    """The module that defines the field's class."""


class SourceModule:
    """One module of the source."""

    def __init__(self, source: Source, name: str, text: str) -> None:
        self.source = source
        self.name = name
        self.text = text
        self.tree = ast.parse(text)

    @cached_property
    def classes(self) -> dict[str, ast.ClassDef]:
        """The classes that it defines."""
        return {node.name: node for node in self.tree.body if isinstance(node, ast.ClassDef)}

    @cached_property
    def imported(self) -> dict[str, tuple[str, str]]:
        """Imported names, each mapped to its module and original name."""
        return {
            alias.asname or alias.name: (node.module, alias.name)
            for node in ast.walk(self.tree)
            if isinstance(node, ast.ImportFrom) and node.module is not None
            for alias in node.names
        }

    def fields_of(self, name: str) -> list[Field]:
        """The fields of a dataclass, those of its parents first."""
        if name not in self.classes:
            module, original_name = self.imported.get(name, ("", ""))
            source_module = self.source.load_module(module)
            return source_module.fields_of(original_name) if source_module else []
        node = self.classes[name]
        found: dict[str, Field] = {}
        for base in node.bases:
            parent = base.value if isinstance(base, ast.Subscript) else base
            if isinstance(parent, ast.Name):
                found |= {field.name: field for field in self.fields_of(parent.id)}
        if dataclass_options(node) is not None:
            found |= {field.name: field for field in self.own_fields(node)}
        return list(found.values())

    def own_fields(self, node: ast.ClassDef) -> Iterator[Field]:
        """The fields that a class itself declares."""
        for line in node.body:
            if not isinstance(line, ast.AnnAssign) or not isinstance(line.target, ast.Name):
                continue
            kind = ast.unparse(line.annotation)
            if kind.startswith("ClassVar"):
                continue
            value, options = line.value, {}
            if isinstance(value, ast.Call) and ast.unparse(value.func) == "field":
                options = {
                    str(keyword.arg): ast.unparse(keyword.value) for keyword in value.keywords
                }
                default = options.get("default")
            else:
                default = None if value is None else ast.unparse(value)
            yield Field(line.target.id, kind, default, options, self.name)


class Source:
    """All source modules, by name."""

    def __init__(self, root: Path) -> None:
        """`root` is the directory that contains `learnetcd/`."""
        self.root = root
        self.modules: dict[str, SourceModule | None] = {}

    @cached_property
    def replaced_functions(self) -> set[tuple[str, str]]:
        """The functions that engine 1 replaces, each with the last part of its module's name."""
        files = (self.root / "learnetcd/old_files/engine_1").glob("*.py")
        text = "\n".join(file.read_text(encoding="utf-8") for file in files)
        return set(re.findall(r'^replace\(\s*(\w+),\s*"(\w+)"', text, re.MULTILINE))

    def load_module(self, module: str) -> SourceModule | None:
        """Return a parsed module, or None if it is not part of learnetcd."""
        if module not in self.modules:
            location = self.root.joinpath(*module.split("."))
            files = [location.with_suffix(".py"), location / "__init__.py"]
            file = next((file for file in files if file.is_file()), None)
            text = file.read_text(encoding="utf-8") if file else None
            self.modules[module] = None if text is None else SourceModule(self, module, text)
        return self.modules[module]


def dataclass_options(node: ast.ClassDef) -> dict[str, bool] | None:
    """Return a class's dataclass options, or None if it is not a dataclass."""
    for decorator in node.decorator_list:
        call = decorator.func if isinstance(decorator, ast.Call) else decorator
        if isinstance(call, ast.Name) and call.id in ("fast_dataclass", "dataclass"):
            keywords = decorator.keywords if isinstance(decorator, ast.Call) else []
            return {str(keyword.arg): ast.literal_eval(keyword.value) for keyword in keywords}
    return None


def unmatched_patterns(modules: Iterable[SourceModule]) -> list[str]:
    """List the patterns of this module that match nowhere in the modules to be compiled."""
    modules = list(modules)
    text = "\n".join(source_module.text for source_module in modules)
    classes = [node for source_module in modules for node in source_module.classes.values()]
    patterns = [*REPLACEMENTS, *(rf"^{name}(:.*)? = " for name in sorted(SET_BY_TESTS))]
    unmatched = [pattern for pattern in patterns if not re.search(pattern, text, re.MULTILINE)]
    if not any(map(find_slot_copy_loops, classes)):
        unmatched.append(FORK_LOOP)
    if not any(ast.unparse(base) == INVARIANT for node in classes for base in node.bases):
        unmatched.append(f"a subclass of {INVARIANT}")
    return unmatched


def expand_module(source_module: SourceModule) -> str:
    """Return a module's source, expanded for the compiler."""
    lines = source_module.text.splitlines(keepends=True)
    edits: list[tuple[int, int, str]] = []
    """(first line, line after the last, new text), counted from 0."""
    first_import = next(
        node.lineno - 1
        for node in source_module.tree.body
        if isinstance(
            node, ast.Import | ast.ImportFrom | ast.ClassDef | ast.FunctionDef | ast.Assign
        )
    )
    for node in source_module.classes.values():
        edits += generate_class_edits(source_module, node)
    for statement in source_module.tree.body:
        edits += mark_constants_final(statement)
        edits += keep_replaceable(source_module, statement)
    for function in ast.walk(source_module.tree):
        if isinstance(function, ast.FunctionDef):
            edits += rename_exception_variables(function, lines)
    for first, end, text in sorted(edits, reverse=True):
        lines[first:end] = [text]
    lines.insert(first_import, IMPORTS)  # last, so that it precedes a decorator added there
    text = "".join(lines)
    for pattern, replacement in REPLACEMENTS.items():
        text = re.sub(pattern, replacement, text, flags=re.MULTILINE)
    return text


def keep_replaceable(module: SourceModule, statement: ast.stmt) -> Iterator[tuple[int, int, str]]:
    """Rename a function that engine 1 replaces, and give its name to a variable."""
    if not isinstance(statement, ast.FunctionDef):
        return
    name = statement.name
    if (module.name.rpartition(".")[2], name) in module.source.replaced_functions:
        assert statement.end_lineno is not None
        first_line = module.text.splitlines(keepends=True)[statement.lineno - 1]
        yield statement.lineno - 1, statement.lineno, first_line.replace(name, f"_{name}_now", 1)
        yield statement.end_lineno, statement.end_lineno, f"{name}: _Any = _{name}_now\n"


def mark_constants_final(statement: ast.stmt) -> Iterator[tuple[int, int, str]]:
    """Mark the constants of a statement as final: `A = 1`, `A: int = 1` or `A, B = range(2)`."""
    match statement:
        case ast.Assign([ast.Name()], ast.Tuple()) | ast.AnnAssign(value=ast.Tuple()):
            return  # the compiler generates incorrect C for unpacking a final tuple
        case ast.Assign([ast.Name(name)], value):
            constants = [(name, "", ast.unparse(value))]
        case ast.AnnAssign(ast.Name(name), kind, ast.expr() as value):
            constants = [(name, f"[{ast.unparse(kind)}]", ast.unparse(value))]
        case ast.Assign([ast.Tuple(names)], ast.Tuple(values)):
            pairs = zip(names, values, strict=True)
            constants = [(ast.unparse(name), "", ast.unparse(value)) for name, value in pairs]
        case ast.Assign([ast.Tuple(names)], ast.Call(ast.Name("range"), [_])):
            constants = [(ast.unparse(name), "", str(at)) for at, name in enumerate(names)]
        case _:
            return
    if all(name.isupper() and name not in SET_BY_TESTS for name, _, _ in constants):
        assert statement.end_lineno is not None
        text = "".join(f"{name}: _Final{kind} = {value}\n" for name, kind, value in constants)
        yield statement.lineno - 1, statement.end_lineno, text


def generate_class_edits(
    source_module: SourceModule, node: ast.ClassDef
) -> Iterator[tuple[int, int, str]]:
    """Generate the edits for a class."""
    bases = {ast.unparse(base).split("[")[0].split(".")[-1] for base in node.bases}
    if bases & NOT_COMPILED:
        return
    options = dataclass_options(node)
    if is_exception(source_module, node.name):
        yield node.lineno - 1, node.lineno - 1, "@_mypyc_attr(native_class=False)\n"
        return
    yield node.lineno - 1, node.lineno - 1, "@_mypyc_attr(serializable=True)\n"
    for decorator in node.decorator_list if options is not None else ():
        assert decorator.end_lineno is not None
        yield decorator.lineno - 1, decorator.end_lineno, ""
    for line in node.body:
        assert line.end_lineno is not None
        if isinstance(line, ast.Assign) and ast.unparse(line.value) != "()":
            name, value = ast.unparse(line.targets[0]), ast.unparse(line.value)
            text = (
                f"    {name}: _ClassVar = {f'_Slots({value})' if name == '__slots__' else value}\n"
            )
            yield line.lineno - 1, line.end_lineno, text
            if name == "__slots__":
                yield from unroll_slot_copies(node, line.value)
        elif (
            options is not None
            and isinstance(line, ast.AnnAssign)
            and line.value is not None
            and not ast.unparse(line.annotation).startswith("ClassVar")
        ):
            name, kind = ast.unparse(line.target), ast.unparse(line.annotation)
            yield line.lineno - 1, line.end_lineno, f"    {name}: {kind}\n"
    added = [] if options is None else list(generate_methods(source_module, node, options))
    defined = {line.name for line in node.body if isinstance(line, ast.FunctionDef)}
    if INVARIANT in bases:
        added += generate_invariant_fork(node)
    if "__len__" in defined and "__bool__" not in defined:  # the compiler ignores `__len__` here
        added += ["def __bool__(self) -> bool:", "    return len(self) > 0"]
    assert node.end_lineno is not None
    yield node.end_lineno, node.end_lineno, "".join(f"    {line}\n" for line in added)


def unroll_slot_copies(node: ast.ClassDef, slots: ast.expr) -> Iterator[tuple[int, int, str]]:
    """Unroll the loop in a `fork`, because looking up compiled attributes by name is slow."""
    for loop in find_slot_copy_loops(node):
        assert loop.end_lineno is not None
        text = "; ".join(f"copy.{name} = self.{name}" for name in ast.literal_eval(slots))
        yield loop.lineno - 1, loop.end_lineno, f"{' ' * loop.col_offset}{text}\n"


def find_slot_copy_loops(node: ast.ClassDef) -> list[ast.For]:
    """Find the loops in a class that copy all of its slots."""
    loops = [line for line in ast.walk(node) if isinstance(line, ast.For)]
    return [loop for loop in loops if ast.unparse(loop) == FORK_LOOP.format(node.name)]


def generate_invariant_fork(node: ast.ClassDef) -> Iterator[str]:
    """Write out `Invariant.fork` for one of its subclasses."""
    stored = [attribute for attribute in ast.walk(node) if isinstance(attribute, ast.Attribute)]
    ghosts = {attribute.attr for attribute in stored if isinstance(attribute.ctx, ast.Store)}
    yield f"def fork(self) -> {node.name}:"
    yield f"    copy = {node.name}.__new__({node.name})"
    for name in sorted({"checked", *ghosts}):
        yield f"    copy.{name} = fork_ghost_state(self.{name})"
    yield "    return copy"


def rename_exception_variables(
    function: ast.FunctionDef, lines: list[str]
) -> Iterator[tuple[int, int, str]]:
    """Rename each `except ... as error` in a function, since a variable can have only one type."""
    seen: set[str] = set()
    for node in ast.walk(function):
        if not isinstance(node, ast.ExceptHandler) or node.name is None:
            continue
        if node.name in seen:
            for at in range(node.lineno - 1, node.end_lineno or node.lineno):
                text = re.sub(rf"\b{node.name}\b", f"{node.name}_{node.lineno}", lines[at])
                yield at, at + 1, text
        seen.add(node.name)


def is_exception(source_module: SourceModule, name: str) -> bool:
    """Whether a class is an exception. Compiling one would break Python's garbage collector."""
    if name in source_module.classes:
        return any(
            isinstance(base, ast.Name) and is_exception(source_module, base.id)
            for base in source_module.classes[name].bases
        )
    if name in source_module.imported:
        module, original_name = source_module.imported[name]
        found = source_module.source.load_module(module)
        return found is not None and is_exception(found, original_name)
    kind = getattr(builtins, name, None)
    return isinstance(kind, type) and issubclass(kind, BaseException)


def generate_methods(
    source_module: SourceModule, node: ast.ClassDef, options: dict[str, bool]
) -> Iterator[str]:
    """Generate the methods that Python would have added to a dataclass."""
    fields = source_module.fields_of(node.name)
    defined = {line.name for line in node.body if isinstance(line, ast.FunctionDef)}
    names = [field.name for field in fields if field.options.get("init") != "False"]
    yield f"__match_args__: _Final = ({''.join(f'{name!r}, ' for name in names)})"
    own = list(source_module.own_fields(node))
    types = ", ".join(f"{field.name!r}: {field.type!r}" for field in own)
    defaults = ", ".join(
        f"{field.name!r}: {default_expression(field)}" for field in own if default_expression(field)
    )
    yield f"__dataclass_fields__: _ClassVar[_Any] = _LazyFields({{{types}}}, {{{defaults}}})"
    if "__init__" not in defined:
        yield from generate_init(source_module, fields, has_post_init="__post_init__" in defined)
    if options.get("repr", True) and "__repr__" not in defined:
        yield "def __repr__(self) -> str:"
        yield "    return _dataclass_repr(self)"
    if options.get("eq", True) and "__eq__" not in defined:
        compared = [field.name for field in fields if field.options.get("compare") != "False"]
        equal = " and ".join(f"self.{name} == other.{name}" for name in compared)
        yield "def __eq__(self, other: object) -> bool:"
        yield f"    if not isinstance(other, {node.name}) or type(other) is not type(self):"
        yield "        return NotImplemented"
        yield f"    return {equal or 'True'}"
        if options.get("frozen") and "__hash__" not in defined:
            yield "def __hash__(self) -> int:"
            yield f"    return hash(({''.join(f'self.{name}, ' for name in compared)}))"
    if options.get("order"):
        mine, others = (
            f"({''.join(f'{whose}.{field.name}, ' for field in fields)})"
            for whose in ("self", "other")
        )
        for name, operator in {"lt": "<", "le": "<=", "gt": ">", "ge": ">="}.items():
            yield f"def __{name}__(self, other: {node.name}) -> bool:"
            yield f"    return {mine} {operator} {others}"


def default_expression(field: Field) -> str | None:
    """Return a field's default as an expression, or the whole field if it has options."""
    if not field.options:
        return field.default
    return f"_field({', '.join(f'{option}={value}' for option, value in field.options.items())})"


def generate_init(
    source_module: SourceModule, fields: list[Field], *, has_post_init: bool
) -> Iterator[str]:
    """Generate `__init__`."""
    parameters = []
    body = []
    for declared in fields:
        name, factory = declared.name, declared.options.get("default_factory")
        if declared.options.get("init") == "False":
            continue
        kind = f": {declared.type}" if declared.module_name == source_module.name else ""
        if factory:
            parameters.append(f"{name}{kind}{' | None' if kind else ''} = None")
            body.append(f"self.{name} = {factory}() if {name} is None else {name}")
        else:
            parameters.append(f"{name}{kind}{f' = {declared.default}' if declared.default else ''}")
            body.append(f"self.{name} = {name}")
    yield f"def __init__({', '.join(['self', *parameters])}) -> None:"
    yield from (f"    {line}" for line in body or ["pass"])
    if has_post_init:
        yield "    self.__post_init__()"
