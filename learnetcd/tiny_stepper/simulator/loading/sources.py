"""The code that runs: the text of a folder, and any classes that replace its `Raft` or `Member`.

The text is read once, so editing a file does not change a run that has begun.
"""

import ast
import linecache
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from inspect import isclass, isfunction
from os.path import isfile
from pathlib import Path
from types import CodeType, FunctionType
from typing import TYPE_CHECKING, Any

from learnetcd import tiny
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.simulator.loading.changes import Change, find_changes
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE, Fold, read_folds
from learnetcd.tiny_stepper.simulator.loading.given_logs import GivenLogs
from learnetcd.tiny_stepper.simulator.loading.imports import (
    V3_FILES,
    file_name,
    find_modules,
    module_name,
    simulated_files,
)
from learnetcd.util.edits import all_edited_files, edited_files, imports_original, released_texts
from learnetcd.util.text import read_text
from learnetcd.view_model.code.tracer import parse_source

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.loading.recording import RecordedRequests

FOLDER = Path(tiny.__file__).parent
MAX_SIZE = 7
IDS = {f"S{number}": number for number in range(1, MAX_SIZE + 1)}
SERVER_MODULES = ("server", "codec", "routes", "cluster.urls", "cluster.transport")
MAX_CHANGED_LINES = 12
"""A copy with more deleted lines, or more added ones, is a program of its own."""


@dataclass(frozen=True)
class Sources:
    """What a cluster runs."""

    paths: Mapping[str, str]
    """The file of each module, by the module's name."""
    texts: Mapping[str, str]
    """The text of each file or cell. It is empty if Python has not kept it."""
    raft: type | None = None
    member: type | None = None
    snapshot_count: int | None = None
    """What replaces the modules' `SNAPSHOT_COUNT`."""
    folds: tuple[Fold, ...] = ()
    size: int = 3
    edited: tuple[str, ...] = ()
    """The names of the files that the user has edited in our own folder, or with `edit`."""
    edit: tuple[str, str] | None = None
    """The code that a program has replaced, and its replacement."""
    changes: tuple[Change, ...] = ()
    """How it differs from the release, unless that could give away an exercise's answer."""
    max_entries: int | None = None
    """What replaces the modules' `MAX_ENTRIES`."""
    tick_ms: int | None = None
    election_ticks: int | None = None
    """What replaces `TICK_SECONDS` and `ELECTION_TICKS`."""
    latency_ms: tuple[int, int] = (0, 0)
    """The least and the most time that a message takes, unless a timer is due earlier."""
    recovered: dict[object, Any] = field(default_factory=dict, init=False, compare=False)
    """What the code has recovered from each disk so far, which a replay meets again."""
    is_control: bool = False
    """Whether its run is compared with an edit's run, and so needs the same words."""
    logs: GivenLogs | None = None
    recording: RecordedRequests | None = None
    """The store with which the members start, and the requests that Next sends."""
    is_whole: bool = False
    """Whether the members are those of `etcd.py`, with both stores, and not only the core."""
    prefers_v3: bool = False
    """Whether a plain put or get goes to their v3 store."""

    def original(self) -> Sources:
        """The same cluster, with the released text of each file."""
        files = simulated_files(whole=self.is_whole)
        texts = {self.paths[module_name(name)]: released_texts()[name] for name in files}
        return replace(self, texts={**self.texts, **texts}, edited=(), edit=None, changes=())

    def without(self, change: Change) -> Sources:
        """The same code, with one of its changes undone."""
        lines = list(enumerate(self.texts[change.path].split("\n"), start=1))
        lines[change.position : change.position] = [(0, text) for text in change.deleted]
        text = "\n".join(text for number, text in lines if number not in change.added)
        return replace(self, texts={**self.texts, change.path: text}, changes=())

    @cached_property
    def is_released(self) -> bool:
        """Whether it is the released code, in whatever folder, so that Raft's guarantees hold."""
        is_replaced = self.raft or self.member or self.is_control
        return not is_replaced and self.texts == self.original().texts

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the members."""
        return tuple(f"S{number}" for number in range(1, self.size + 1))

    @cached_property
    def is_ours(self) -> bool:
        """Whether it is the tiny edition itself, without any of a student's code."""
        is_copy = any(FOLDER not in Path(path).parents for path in self.paths.values())
        return not (is_copy or self.edited or self.raft or self.member)

    @cached_property
    def own_modules(self) -> frozenset[str]:
        """The names of the modules that differ from the release, or that it lacks."""
        released = {module_name(name): text for name, text in released_texts().items()}
        paths = self.paths.items()
        return frozenset(name for name, path in paths if self.texts[path] != released.get(name))

    @cached_property
    def has_released_server(self) -> bool:
        """Whether a peer's message reaches the inbox only through released code."""
        return self.own_modules.isdisjoint(SERVER_MODULES)

    @cached_property
    def has_own_sender(self) -> bool:
        """Whether a message that cannot arrive goes to `send_to_peer`. Ours would only drop it.

        One that connects in another way than ours is not run, because it might use a real socket.
        """
        text = self.texts[self.paths["server"]]
        return text != released_texts()["server.py"] and "open_tcp_stream(" in text

    def line(self, path: str, number: int) -> str:
        """One line, without its indentation and its comment."""
        lines = parse_source(self.texts[path]).lines[number - 1 : number]
        return "".join(lines).partition("  # ")[0].strip()


def read_sources(
    folder: str | Path | None = None,
    raft: type | None = None,
    member: type | None = None,
    snapshot_count: int | None = None,
    size: int = 3,
    *,
    v3: bool = False,
    layers: bool = False,
) -> Sources:
    """Read a copy of the tiny edition. Any module that it lacks comes from ours.

    The default is the tiny edition's own folder, or the original if that is what gets imported.
    Both `v3` and `layers` ask for whole members.
    """
    ours = released_sources(snapshot_count, size, v3=v3, layers=layers)
    directory = FOLDER if folder is None else Path(folder).resolve()
    is_copy = directory.resolve() != FOLDER.resolve()
    if is_copy and not isfile(directory / "raft.py"):
        raise UserError(f"{folder} has no raft.py. Expected a copy of {FOLDER}.")
    is_original = folder is None and imports_original()
    files = {} if is_original else find_modules(directory, whole=ours.is_whole)
    paths = {**ours.paths, **{name: str(file) for name, file in files.items()}}
    texts = {path: text for path, text in ours.texts.items() if path in paths.values()}
    texts |= {str(file): _read_module(file) for file in files.values()}
    if ours.is_whole and not isfile(directory / "etcd.py") and "CHANGE" not in texts[paths["raft"]]:
        raise UserError(
            f"{folder} is a copy of an earlier release, so only its core can be stepped. Run "
            f"`learnetcd lesson start .` in its lesson folder, or copy {FOLDER} again."
        )
    check_syntax(texts)
    for keyword, given in ("raft", raft), ("member", member):
        if given is not None and not isclass(given):
            raise UserError(f"Expected a class for `{keyword}`, but got {given!r}.")
    for path in _files_of(raft) | _files_of(member):
        texts.setdefault(path, _cached_text(path))
    if snapshot_count and member:
        raise UserError(
            "snapshot_count= cannot change a class that is given as member=. "
            "Set the count in that class's `take_snapshot`."
        )
    if snapshot_count and not any("SNAPSHOT_COUNT" in text for text in texts.values()):
        raise UserError(f"{folder} has no SNAPSHOT_COUNT to change. Define it in member.py.")
    folds = read_folds(directory, texts) if is_copy else ()
    edited = (
        () if is_copy or is_original else (all_edited_files if ours.is_whole else edited_files)()
    )
    sources = replace(
        ours, paths=paths, texts=texts, raft=raft, member=member, folds=folds, edited=edited
    )
    # The course grades an answer in a temporary copy, whose film must not show the original.
    return sources if is_copy or raft or member else with_changes(sources)


def with_changes(sources: Sources) -> Sources:
    """Compare a folder with the release, unless it is a copy that may be a student's work."""
    changes = find_changes(sources.original().texts, sources.texts)
    is_own = is_own_program(Path(sources.paths["raft"]).parent, changes)
    return sources if is_own and not sources.edited else replace(sources, changes=changes)


def is_own_program(folder: Path, changes: tuple[Change, ...]) -> bool:
    """Whether a copy may be a student's work, in which our lines would be solutions."""
    deleted = sum(len(change.deleted) for change in changes)
    added = sum(len(change.added) for change in changes)
    return (folder / FOLDS_FILE).exists() or max(deleted, added) > MAX_CHANGED_LINES


def with_unsimulated(sources: Sources, folder: Path, names: set[str]) -> Sources:
    """Add the changes to files that no cluster runs, unless one has been rewritten."""
    for name in sorted(names):
        path = str(folder.resolve() / name)
        texts = {path: _read_module(Path(path))}
        check_syntax(texts)
        changes = find_changes({path: released_texts()[name]}, texts)
        if sum(len(change.deleted) for change in changes) <= MAX_CHANGED_LINES:
            changes = (*sources.changes, *changes)
            sources = replace(sources, texts={**sources.texts, **texts}, changes=changes)
    return sources


def has_v3_edit(folder: Path | None) -> bool:
    """Whether the user has edited code of v3, in our folder or in a copy that is otherwise ours."""
    if folder is None:
        return not V3_FILES.isdisjoint(all_edited_files())
    try:
        changes = with_changes(read_sources(folder, v3=True)).changes
    except UserError:  # whoever loads the file reports that
        return False
    return any(file_name(change.path) in V3_FILES for change in changes)


def released_sources(
    snapshot_count: int | None = None, size: int = 3, *, v3: bool = False, layers: bool = False
) -> Sources:
    """The tiny edition as it was released, whatever its folder holds now."""
    if not 1 <= size <= MAX_SIZE:
        raise UserError(f"Expected 1 to {MAX_SIZE} members, but got {size}.")
    is_whole = v3 or layers
    files = simulated_files(whole=is_whole)
    texts = {str(FOLDER / name): released_texts()[name] for name in files}
    paths = {module_name(name): str(FOLDER / name) for name in files}
    return Sources(
        paths, texts, snapshot_count=snapshot_count, size=size, is_whole=is_whole, prefers_v3=v3
    )


@lru_cache(maxsize=256)
def compile_text(text: str, path: str) -> CodeType:
    """Compile a module."""
    return compile(text, path, "exec", dont_inherit=True)


def methods_of(given: type | None) -> list[FunctionType]:
    """The methods of a class, starting with those of its furthest base."""
    bases = reversed(given.__mro__) if given else ()
    return [value for base in bases for value in vars(base).values() if isfunction(value)]


def check_syntax(texts: Mapping[str, str]) -> None:
    """Raise `UserError` unless each of these files compiles."""
    for path, text in texts.items():
        try:
            compile_text(text, path)
        except SyntaxError as error:
            raise UserError(f"{file_name(path)}, line {error.lineno}: {error.msg}.") from None
        except ValueError as error:  # a null byte
            raise UserError(f"{file_name(path)}: {error}.") from None


def _read_module(file: Path) -> str:
    try:
        return read_text(file, "Python file")
    except OSError as error:
        raise UserError(f"Cannot read {file.name}: {error.strerror}.") from None


def _files_of(given: type | None) -> set[str]:
    """The files or cells with a class's methods, and with the code of ours or its that they use."""
    functions = methods_of(given)
    for method in methods_of(given):
        for name in method.__code__.co_names:
            used = method.__globals__.get(name)
            home = getattr(used, "__module__", None) or ""
            is_near = home == method.__module__ or name in ("Raft", "Store")
            if is_near and isclass(used):
                functions += methods_of(used)
            elif is_near and isfunction(used):
                functions.append(used)
    # The methods that `dataclass` adds come from the standard library, or have no text.
    files = {
        function.__code__.co_filename
        for function in functions
        if function.__globals__.get("__name__") not in sys.stdlib_module_names
    }
    return files - {"<string>"}


def _cached_text(path: str) -> str:
    text = "".join(linecache.getlines(path))  # IPython keeps its cells there
    try:
        ast.parse(text)
    except SyntaxError:  # the file has changed since it was imported
        return ""
    return text
