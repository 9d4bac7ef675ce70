"""The code that a recording is replayed on: a store and its watchers, without Raft or trio.

Implementation(MyStore)        a subclass, as in a notebook
load(Path("my_etcd"))          the `v3/` of a copy
released()                     ours, even if `learnetcd/tiny/` has been edited
"""

import os
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import cache, cached_property
from importlib import import_module
from inspect import getmembers_static, isfunction
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any

from learnetcd.errors import UserError
from learnetcd.tiny.v3.watch import Stream, Watcher
from learnetcd.util.blame import EndlessLoop, error_text, own_locations
from learnetcd.util.edits import FOLDER, register, released_texts
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.text import read_text

FILES = ("v3/api.py", "v3/store.py", "v3/watch.py")
"""Each one imports only those before it."""
IMPORT_ITERATIONS = 1_000_000


@dataclass(frozen=True, eq=False)
class Implementation:
    """Three classes, like those of `v3/store.py` and `v3/watch.py`."""

    store: type
    watcher: type = Watcher
    stream: type = Stream
    texts: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The text of each file by its path, if they were loaded from a folder."""

    @cached_property
    def api(self) -> Any:  # noqa: ANN401 (a copy's module)
        """The module whose requests the store expects."""
        package = self.methods["Store.restore"].__globals__.get("__package__")
        return import_module(".api", package or "learnetcd.tiny.v3")  # a notebook has no package

    @cached_property
    def folder(self) -> str:
        """The start of the path of each file of a copy, or "" for classes that were given."""
        return f"{Path(next(iter(self.texts))).parents[1]}{os.sep}" if self.texts else ""

    @cached_property
    def methods(self) -> dict[str, FunctionType]:
        """Each method, by a name such as `Store.range`."""
        owners = {"Store": self.store, "Watcher": self.watcher, "Stream": self.stream}
        return {
            f"{owner}.{name}": method
            for owner, class_ in owners.items()
            for name, method in getmembers_static(class_, isfunction)
        }

    @cached_property
    def edited(self) -> list[str]:
        """The methods whose code is not that of the released ones."""
        ours = released().methods
        return [
            name
            for name, method in self.methods.items()
            if name not in ours or _meaning(method.__code__) != _meaning(ours[name].__code__)
        ]

    @cached_property
    def open_stream(self) -> type:
        """A `Stream` whose watchers have our class, although its module names another."""
        handle = _with_globals(self.methods["Stream.handle"], {"Watcher": self.watcher})
        return type("Stream", (self.stream,), {"handle": handle})

    def borrow(self, name: str) -> FunctionType:
        """A released method that uses this implementation's classes."""
        return _with_globals(released().methods[name], vars(self.api) | {"api": self.api})

    def with_methods(self, methods: Mapping[str, Callable[..., object]]) -> Implementation:
        """Subclasses in which some methods are replaced."""

        def subclass(owner: str, base: type) -> type:
            own = (name for name in methods if name.startswith(f"{owner}."))
            return type(owner, (base,), {name.partition(".")[2]: methods[name] for name in own})

        store, watcher = subclass("Store", self.store), subclass("Watcher", self.watcher)
        return replace(self, store=store, watcher=watcher, stream=subclass("Stream", self.stream))


@cache
def released() -> Implementation:
    """The code that every other is compared with."""
    return _execute(FOLDER, released_texts())


def load(folder: Path) -> Implementation:
    """Execute a copy's files as they are now, or raise `UserError`."""
    for name in FILES:
        if not (folder / name).is_file():
            raise UserError(f"{folder} has no {name}. Expected a copy of {FOLDER}.")
    return _execute(folder.resolve(), {name: read_text(folder / name, "code") for name in FILES})


def _execute(folder: Path, texts: Mapping[str, str]) -> Implementation:
    package = f"{register(folder)}.v3"
    sources = {str(folder / name): texts[name] for name in FILES}
    modules = {}
    try:
        for path, text in sources.items():
            name = Path(path).stem
            module = modules[name] = ModuleType(f"{package}.{name}")
            sys.modules[module.__name__] = module
            vars(module).update(__package__=package, __file__=path)
            with LoopGuard([f"{folder}{os.sep}"], IMPORT_ITERATIONS):
                exec(compile(text, path, "exec", dont_inherit=True), vars(module))
        watch = modules["watch"]
        return Implementation(modules["store"].Store, watch.Watcher, watch.Stream, sources)
    except (Exception, EndlessLoop) as error:  # a student's code may raise anything
        lines = [f", line {place.line}" for place in own_locations(error, [path])]
        raise UserError(f"v3/{name}.py{''.join(lines[-1:])}: {error_text(error)}") from None


def _with_globals(function: FunctionType, names: Mapping[str, object]) -> FunctionType:
    names = {**function.__globals__, **names}
    return FunctionType(function.__code__, names, None, function.__defaults__, function.__closure__)


def _meaning(code: CodeType) -> object:
    """What remains of some code without its place in a file."""
    constants = [_meaning(one) if isinstance(one, CodeType) else one for one in code.co_consts]
    return code.co_code, code.co_names, constants
