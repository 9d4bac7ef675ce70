"""Reading a system from a file, or from a notebook's globals."""

import linecache
import sys
from collections.abc import Awaitable, Callable, Collection, Mapping
from inspect import getdoc, isclass, iscode, iscoroutinefunction, isfunction, signature
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.recipes.system.history import Place
from learnetcd.recipes.system.mistakes import check_source, mistake, mistake_for
from learnetcd.util.blame import EndlessLoop
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.text import read_text

SECONDS = 10
"""By default, a run goes on for this long after its last fault."""
FAULTS = ("pause", "kill", "cut", "lose", "compact", "members")
GUARANTEES = {"guarantee": ("outside",), "final_guarantee": ("etcd", "outside")}
IMPORT_ITERATIONS = 1_000_000
MODULE = "learnetcd_system"
EXAMPLE = "For an example, run `learnetcd check client --example lock`."

type Names = Mapping[str, Any]


class System:
    """The names that a file defines, once they have been checked."""

    def __init__(self, title: str, execute: Callable[[], Names], texts: Mapping[str, str]) -> None:
        """`execute` returns the names for one run, and `texts` has the source that is known."""
        self.title = title
        self.execute = execute
        names = execute()
        programs = names.get("PROGRAMS")
        if not (isinstance(programs, Mapping) and programs):
            raise UserError(f'{title} must define PROGRAMS, such as {{"Ann": work}}. {EXAMPLE}')
        if not isclass(names.get("OUTSIDE")):
            raise UserError(f"{title} must set OUTSIDE to the class that its programs call.")
        self.programs: tuple[str, ...] = tuple(programs)
        self.mains: Names = dict(programs)
        docstring = (names.get("__doc__") or "") if texts else ""  # a notebook has IPython's
        self.summary: str = docstring.strip().partition("\n")[0] or "The programs start."
        self.outside: str = names["OUTSIDE"].__name__
        self.guarantees: dict[str, FunctionType] = {
            name: names[name] for name in GUARANTEES if name in names
        }
        if not self.guarantees:
            raise UserError(f"{title} must define `guarantee` or `final_guarantee`. {EXAMPLE}")
        for name, function in programs.items():
            _check_function(f"{name}'s program", function, ("etcd", "outside", "name"), True)
        for name, function in self.guarantees.items():
            _check_function(name, function, GUARANTEES[name], name == "final_guarantee")
        self.seconds: float = names.get("SECONDS", SECONDS)
        if not (isinstance(self.seconds, int | float) and 0 < self.seconds <= 3600):
            raise UserError(f"Expected SECONDS from 1 to 3600, but found {self.seconds!r}.")
        faults = names.get("FAULTS", FAULTS)
        self.faults: tuple[str, ...] = (faults,) if isinstance(faults, str) else tuple(faults)
        for fault in set(self.faults) - set(FAULTS):
            raise unknown_name_error("fault", fault, FAULTS)
        own = [*programs.values(), *self.guarantees.values(), *vars(names["OUTSIDE"]).values()]
        self.functions = [function for function in own if isfunction(function)]
        paths = (function.__code__.co_filename for function in self.functions)
        self.texts = {path: texts.get(path) or "".join(linecache.getlines(path)) for path in paths}
        """The source of its own code. Python does not keep that of a string."""
        check_source(self.functions, self.guarantees, self.texts)

    def promise(self, *names: str) -> str:
        """What some guarantees say, or all of them, as a clause."""
        clauses = []
        for name in names or self.guarantees:
            text = (getdoc(self.guarantees[name]) or f"`{name}` holds").partition("\n")[0]
            if not text.startswith((*self.programs, self.outside)):
                text = text[0].lower() + text[1:]
            clauses.append(text.removesuffix("."))
        return ", and ".join(clauses)


def read_system(path: Path, **settings: object) -> System:
    """Read a file. Each run executes it again, and then replaces these of its globals."""
    text, file = read_text(path, "program"), str(path.resolve())
    try:
        code = compile(text, file, "exec", dont_inherit=True)
    except SyntaxError as error:
        raise mistake(Place(file, error.lineno or 1), {file: text}, f"{error.msg}.") from None

    def execute() -> Names:
        module = sys.modules[MODULE] = ModuleType(MODULE)
        module.__file__ = file
        folder, imported = str(Path(file).parent), set(sys.modules)
        sys.path.append(folder)  # as the last, so that a `queue.py` does not hide Python's
        try:
            with LoopGuard([file], IMPORT_ITERATIONS):
                exec(code, vars(module))
        except (Exception, EndlessLoop) as error:  # a user's code may raise anything
            raise mistake_for(error, {file: text}) from None
        finally:
            sys.path.remove(folder)
            for name in sys.modules.keys() - imported:  # the next run imports its neighbors afresh
                if getattr(sys.modules[name], "__file__", "") == str(Path(folder, f"{name}.py")):
                    del sys.modules[name]
        vars(module).update(settings)
        return vars(module)

    return System(path.name, execute, {file: text})


def system_of(names: Names) -> System:
    """A notebook's globals cannot be executed again, so no run may change them."""
    before = _variables(names)

    def execute() -> Names:
        for name, value in _variables(names).items():
            if before.get(name) != value:
                raise UserError(
                    f"A run has changed `{name}`, which the next would inherit. Keep it in a local "
                    "variable, or create it in the `__init__` of OUTSIDE."
                )
        return names

    return System("Your code", execute, {})


def _variables(names: Names) -> dict[str, str]:
    """The plain values among the outside's class attributes, and the globals that code uses."""
    outside = names.get("OUTSIDE")
    attributes = vars(outside) if isclass(outside) else {}
    functions = [one for one in (*names.values(), *attributes.values()) if isfunction(one)]
    used = {
        name for one in functions if one.__globals__ is names for name in _names_in(one.__code__)
    }
    values = {name: names[name] for name in used & names.keys()} | dict(attributes)
    return {
        name: repr(value)
        for name, value in values.items()
        if isinstance(value, Collection | float | int | None) and not name.startswith("__")
    }


def _names_in(code: CodeType) -> set[str]:
    return set(code.co_names).union(*(_names_in(one) for one in code.co_consts if iscode(one)))


def _check_function(
    title: str, function: Callable[..., Awaitable[None]], names: tuple[str, ...], is_async: bool
) -> None:
    head = f"{'async ' if is_async else ''}def {getattr(function, '__name__', 'work')}"
    error = UserError(f"Expected {title} to begin with `{head}({', '.join(names)})`.")
    if iscoroutinefunction(function) != is_async:
        raise error
    try:
        signature(function).bind(*names)
    except TypeError:
        raise error from None
