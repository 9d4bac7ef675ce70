"""Loads your file and finds the functions in it that replace parts of a member.

    own = load(Path("mine.py"))
    own.parts                                  ("grant_vote",)
    own.invoke("grant_vote", voter, request)   True, or a `StudentCodeError` with the line

Your file is plain Python. A function named after a part (see `parts`) replaces that part of a
member. Any other functions are treated as your helpers, and the remaining parts keep our
implementation.
"""

import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from types import FunctionType, ModuleType

from learnetcd.errors import UserError
from learnetcd.student_code.feedback import CallResult
from learnetcd.student_code.guarded_call import MAX_ITERATIONS, call
from learnetcd.student_code.parts import FUNCTIONS, PARTS
from learnetcd.util.blame import error_text, last_line
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.signatures import signature
from learnetcd.util.text import join_with_and, read_text


@fast_dataclass(frozen=True, slots=True)
class StudentCode:
    """A student's functions, which replace parts of a member."""

    path: Path
    functions: Mapping[str, FunctionType]
    """Keyed by the names in `FUNCTIONS`."""

    @property
    def parts(self) -> tuple[str, ...]:
        """The names of the parts that are replaced."""
        return tuple(
            part.name
            for part in PARTS.values()
            if all(function.name in self.functions for function in part.functions)
        )

    def invoke(self, name: str, *question: object) -> CallResult:
        """Call the named function; raise `StudentCodeError` if its result is not usable."""
        return call(self.functions[name], FUNCTIONS[name].validation_error, *question)


def load(path: Path, part: str = "") -> StudentCode:
    """Execute a file and find its parts; raise `UserError` if the file is invalid.

    With `part`, the file must define that part, and its other functions count as helpers.
    """
    try:
        text = read_text(path, "Python file")
    except OSError as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from None
    return load_source(path, text, part)


def load_source(path: Path, text: str, part: str = "") -> StudentCode:
    """Like `load`, but take the file's contents from `text`."""
    names = _execute(path, text)
    if part:
        wanted = [function.name for function in PARTS[part].functions]
        names = {name: names[name] for name in wanted if name in names}
        if not names:
            raise UserError(f"{path} does not define {join_with_and(wanted)}.")
    return StudentCode(path, _find_part_functions(path, names))


def _execute(path: Path, text: str) -> dict[str, object]:
    """Execute a file's source as a module, and return the names that it defines."""
    module = ModuleType("learnetcd_own_file")
    module.__file__ = str(path)
    sys.modules[module.__name__] = module  # dataclasses look up field types there
    try:
        with LoopGuard([path], MAX_ITERATIONS):
            exec(compile(text, str(path), "exec"), vars(module))
    except SyntaxError as error:
        where = f"{path}, line {error.lineno}" if error.lineno else str(path)
        raise UserError(f"{where}: syntax error: {error.msg}.") from None
    except KeyboardInterrupt:
        raise
    except BaseException as error:  # including SystemExit
        line = last_line(error, str(path))
        where = f"{path}, line {line}" if line else str(path)
        raise UserError(f"{where}: {error_text(error)}, while loading the file.") from None
    return vars(module)


def _find_part_functions(path: Path, names: Mapping[str, object]) -> dict[str, FunctionType]:
    """Find the functions named after a part, and check their signatures."""
    found: dict[str, FunctionType] = {}
    for name, function in FUNCTIONS.items():
        if name not in names:
            continue
        value = names[name]
        if not isinstance(value, FunctionType):
            raise UserError(f"{path}: {name} must be a function (def {name}(...)).")
        _check_arguments(path, value, function.reference)
        found[name] = value
    _check_parts_complete(path, found)
    return found


def _check_arguments(path: Path, yours: FunctionType, ours: Callable[..., object]) -> None:
    """Check that a function accepts the same number of arguments as the reference."""
    wanted = signature(ours)
    required = [p for p in wanted.parameters.values() if p.default is p.empty]
    try:  # callers may pass the optional arguments, or omit them
        signature(yours).bind(*wanted.parameters)
        signature(yours).bind(*required)
    except TypeError:
        line = yours.__code__.co_firstlineno
        arguments = ", ".join(str(p).split(":")[0] for p in wanted.parameters.values())
        raise UserError(
            f"{path}, line {line}: {yours.__name__} must take the arguments ({arguments})."
        ) from None


def _check_parts_complete(path: Path, found: Mapping[str, object]) -> None:
    """Check that the file replaces at least one part, and defines all of each part's functions."""
    if not found:
        names = ", ".join(FUNCTIONS)
        raise UserError(f"{path} does not define any of the functions {names}.")
    for part in PARTS.values():
        missing = [function.name for function in part.functions if function.name not in found]
        if missing and len(missing) < len(part.functions):
            required = join_with_and(function.name for function in part.functions)
            raise UserError(f"{path}: {part.name} needs {required}, but {missing[0]} is missing.")
