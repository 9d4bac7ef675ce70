"""The code that runs: the text of a folder, and any classes that replace its `Raft` or `Member`.

The text is read once, so editing a file does not change a run that has begun. Each replay executes
it again, in private modules whose imports of `os`, `fcntl` and `trio` lead to the simulation.
"""

from __future__ import annotations

import ast
import builtins
import linecache
import sys
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, is_dataclass
from functools import cache, lru_cache
from inspect import isclass, isfunction
from itertools import count
from pathlib import Path
from types import CodeType, FunctionType, ModuleType, SimpleNamespace
from typing import Any, get_type_hints

from learnetcd.errors import UserError
from learnetcd.text import read_text
from learnetcd.tiny import raft as our_raft
from learnetcd.tiny_cluster.disk import open_file
from learnetcd.verification.tiny.editions import FOLDER

_package_numbers = count()


@dataclass(frozen=True)
class Sources:
    """What a cluster runs."""

    paths: Mapping[str, str]
    """The file of each module, by the module's name."""
    texts: Mapping[str, str]
    """The text of each file or cell. It is empty if Python has not kept it."""
    raft: type | None = None
    member: type | None = None

    def line(self, path: str, number: int) -> str:
        """One line, without its indentation and its comment."""
        lines = self.texts[path].split("\n")[number - 1 : number]
        return "".join(lines).partition("  # ")[0].strip()


def read_sources(
    folder: str | Path | None = None, raft: type | None = None, member: type | None = None
) -> Sources:
    """Read a copy of the tiny edition. Our modules stand in for any that it lacks."""
    files = {file.stem: file for file in FOLDER.glob("[!_]*.py")}
    if folder is not None:
        if not Path(folder, "raft.py").is_file():
            raise UserError(f"{folder} has no raft.py. Expected a copy of {FOLDER}.")
        files |= {file.stem: file for file in Path(folder).resolve().glob("[!_.]*.py")}
    texts = {str(file): read_text(file, "Python file") for file in files.values()}
    for path, text in texts.items():
        try:
            _compile(text, path)
        except SyntaxError as error:
            raise UserError(f"{Path(path).name}, line {error.lineno}: {error.msg}.") from None
    for keyword, given in ("raft", raft), ("member", member):
        if given is not None and not isclass(given):
            raise UserError(f"Expected a class for `{keyword}`, but got {given!r}.")
    for path in _files_of(raft) | _files_of(member):
        texts.setdefault(path, _cached_text(path))
    return Sources({name: str(file) for name, file in files.items()}, texts, raft, member)


def file_name(path: str) -> str:
    """How to refer to a file. IPython names a cell by a number, or as `<ipython-input-1>`."""
    stem = Path(path).stem
    return "your cell" if stem.isdigit() or stem.startswith("<") else Path(path).name


@lru_cache(maxsize=32)
def _compile(text: str, path: str) -> CodeType:
    return compile(text, path, "exec", dont_inherit=True)


def _methods(given: type | None) -> list[FunctionType]:
    """The methods of a class, starting with those of its furthest base."""
    bases = reversed(given.__mro__) if given else ()
    return [value for base in bases for value in vars(base).values() if isfunction(value)]


def _files_of(given: type | None) -> set[str]:
    """The files or cells with a class's methods, and with the code of ours or its that they use."""
    functions = _methods(given)
    for method in _methods(given):
        for name in method.__code__.co_names:
            used = method.__globals__.get(name)
            home = getattr(used, "__module__", None) or ""
            is_near = home == method.__module__ or name in ("Raft", "Store")
            if is_near and isclass(used):
                functions += _methods(used)
            elif is_near and isfunction(used):
                functions.append(used)
    # A dataclass's generated methods have no text, or are wrappers from the standard library.
    written = [function for function in functions if function.__name__ != "__repr__"]
    return {function.__code__.co_filename for function in written} - {"<string>"}


def _cached_text(path: str) -> str:
    text = "".join(linecache.getlines(path))  # IPython keeps its cells there
    try:
        ast.parse(text)
    except SyntaxError:  # the file has changed since it was imported
        return ""
    return text


def _global_of(given: type | None, name: str) -> Any:  # noqa: ANN401 (any global)
    """What a name means to a class's methods, or None."""
    found = (method.__globals__.get(name) for method in _methods(given))
    return next(filter(None, found), None)


def _dataclasses_of(given: type | None) -> dict[str, type]:
    """The dataclasses that a class's methods can see. Those of a base class take precedence."""
    found: dict[str, type] = {}
    for method in _methods(given):
        for name, value in list(method.__globals__.items()):
            if isclass(value) and is_dataclass(value):
                found.setdefault(name, value)
    return found


class Modules:
    """One execution of the sources. Its attributes, such as `wal`, are the modules."""

    def __init__(self, sources: Sources, stand_ins: Mapping[str, object]) -> None:
        self._sources = sources
        self._stand_ins = stand_ins
        self._package = f"tiny_run_{next(_package_numbers)}"
        self._modules: dict[str, Any] = {}

    def load(self) -> None:
        """Execute the modules, and make them share their messages with the given classes."""
        sources = self._sources
        self.raft = self._module("raft")
        self.store = self._module("store")
        self.raft_class = sources.raft or _global_of(sources.member, "Raft") or self.raft.Raft
        if sources.raft or sources.member:
            # `case RequestVote()` matches only the very class that the method refers to.
            vars(self.raft).update(_dataclasses_of(self.raft_class))
            shared = _dataclasses_of(sources.member)
            vars(self.store).update(
                {name: shared[name] for name in shared & vars(self.store).keys()}
            )
        for name in ("Record", "Message", "HardState", "Entry", "Snapshot"):
            vars(self.raft).setdefault(name, getattr(our_raft, name))
        self.codec = self._module("codec")
        self.codec.get_type_hints = cache(get_type_hints)  # it takes most of the codec's time
        self.wal = self._module("wal")
        self.member = self._module("member")
        self.server = self._module("server")
        self.member_class = sources.member or self.member.Member
        self.tick_class = _global_of(self.member_class, "Tick") or self.member.Tick

    def unload(self) -> None:
        """Let Python free the modules."""
        for module in self._modules.values():
            sys.modules.pop(module.__name__, None)

    def new_member(self, name: str, *arguments: object) -> Any:  # noqa: ANN401 (a student's class)
        """Construct a member, which prints as its name."""
        named = type(self.member_class.__name__, (self.member_class,), {"__repr__": lambda _: name})
        with ExitStack() as restore:

            def new_raft(*raft_arguments: object) -> object:
                restore.close()  # Raft's own code may use the name too
                return self._new_raft(*raft_arguments)

            # `Member` has no argument for its Raft, so change what the name means while it starts.
            for method in _methods(self.member_class):
                names = method.__globals__
                if method.__name__ == "__init__" and "Raft" in names:
                    restore.callback(names.__setitem__, "Raft", names["Raft"])
                    names["Raft"] = new_raft
            return named(name, *arguments)

    def _new_raft(self, *arguments: object) -> object:
        """Construct a Raft. Before the lab's second stage it has no log, which `Member` needs."""
        raft = self.raft_class(*arguments)
        if not hasattr(raft, "log"):
            raft.log = our_raft.Log()
        try:
            raft.log.after(raft.log.snapshot.index)
        except NotImplementedError:
            raft.log.after = lambda _index: []
        return raft

    def _module(self, name: str) -> Any:  # noqa: ANN401 (a module of any content)
        if name not in self._sources.paths:
            raise ModuleNotFoundError(f"the folder has no {name}.py")
        if name not in self._modules:
            module = self._modules[name] = ModuleType(f"{self._package}.{name}")
            sys.modules[module.__name__] = module  # `dataclass` looks it up
            path = self._sources.paths[name]
            own_builtins = vars(builtins) | {"__import__": self._import, "open": open_file}
            vars(module).update(__file__=path, __builtins__=own_builtins)
            exec(_compile(self._sources.texts[path], path), vars(module))
        return self._modules[name]

    def _import(
        self,
        name: str,
        _globals: object = None,
        _locals: object = None,
        names: Sequence[str] = (),
        level: int = 0,
    ) -> object:
        """The modules' `__import__`."""
        if level and name:  # from .raft import Raft
            return self._module(name)
        if level:  # from . import raft
            return SimpleNamespace(**{module: self._module(module) for module in names})
        return self._stand_ins.get(name) or __import__(name, fromlist=names)
