"""What the tiny edition's modules get when they import `os`, `trio` and the like."""

import os
import random
from collections.abc import Callable, Mapping
from fnmatch import fnmatchcase
from importlib import import_module
from inspect import isclass, isfunction
from pathlib import PurePath
from types import SimpleNamespace
from typing import Any
from uuid import UUID

import trio

from learnetcd.tiny_stepper.drawing.frames.tree_labels import EPOCH_S
from learnetcd.tiny_stepper.simulator.system import (
    calls,
    files,
    paths,
    real_files,
    sockets,
    threads,
)
from learnetcd.tiny_stepper.simulator.system.hiding import unless_hidden
from learnetcd.tiny_stepper.simulator.system.routing import routed
from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported, unsupported
from learnetcd.util.signatures import signature

F_FULLFSYNC = 51

LACKING = {
    "bz2": "open BZ2File",
    "codecs": "open",
    "concurrent.futures": "*Executor",
    "ctypes": "*DLL",
    "dbm": "*",
    "dbm.dumb": "*",
    "fileinput": "*",
    "glob": "*",
    "gzip": "open GzipFile",
    "io": "FileIO",
    "lzma": "open LZMAFile",
    "mmap": "*",
    "multiprocessing": "*",
    "os": "*",
    "os.path": "*",
    "posix": "*",
    "shelve": "*",
    "shutil": "*",
    "sqlite3": "*",
    "subprocess": "*",
    "tarfile": "*",
    "tempfile": "*",
    "threading": "Thread Timer",
    "trio": "Path run_process open_tcp_* open_signal_receiver serve_*",
    "trio.from_thread": "*",
    "zipfile": "*",
}
"""By module: the functions and classes that would leave the simulation, unless replaced below."""
HARMLESS = (
    "PathLike",
    "cpu_count",
    "get_terminal_size",
    "getcwd",
    "getenv",
    "getpid",
    "gettempdir",
    "getuid",
    "stat_result",
    "strerror",
    "uname",
)
REAL_AS_THEY_ARE = {
    "codecs": "open",
    "glob": "glob iglob",
    "gzip": "open",
    "lzma": "open",
    "os": "access close fstat isatty listdir lseek lstat read readlink scandir stat walk",
    "os.path": "abspath exists expand* get* isdir isfile islink lexists realpath relpath samefile",
}
"""What runs unchanged outside the data directory. It only reads, or it writes through `open`."""
REAL_UNLESS_HIDDEN = {
    "os": "chmod link makedirs mkdir remove rename replace rmdir symlink *truncate unlink utime",
    "shutil": "copy copy2 copyfile copytree move rmtree",
}
TEXT_FUNCTIONS = ("basename", "dirname", "isabs", "join", "normpath", "split", "splitext")


class StandIns:
    """The modules of one run. Their clocks and their random numbers repeat in a replay."""

    def __init__(self, seed: int) -> None:
        source = random.Random(f"{seed} modules")
        drawing = [name for name in random.__all__ if hasattr(source, name)]
        self._replacements: dict[str, Mapping[str, object]] = {
            **REPLACEMENTS,
            "os": {**REPLACEMENTS["os"], "urandom": source.randbytes},
            "random": {name: getattr(source, name) for name in drawing},
            "secrets": {"token_hex": lambda nbytes=32: source.randbytes(nbytes).hex()},
            "uuid": {"uuid4": lambda: UUID(bytes=source.randbytes(16), version=4)},
        }
        self._names = {*LACKING, *self._replacements}
        self._names |= {name.partition(".")[0] for name in self._names}

    def module(self, name: str) -> object | None:
        """The stand-in for a module, if it needs one."""
        if name == "fcntl":  # Windows has no real one
            return FCNTL
        return _Module(name, self._attribute) if name in self._names else None

    def _attribute(self, module: str, name: str) -> object:
        full_name = f"{module}.{name}"
        if inner := self.module(full_name):
            return inner
        simulated = self._simulated(module, name)
        real = _on_real_disk(module, name)
        return routed(simulated, real) if real else simulated

    def _simulated(self, module: str, name: str) -> Any:  # noqa: ANN401 (any attribute)
        full_name = f"{module}.{name}"
        if replacement := self._replacements.get(module, {}).get(name):
            return _checked(full_name, replacement) if isfunction(replacement) else replacement
        real = getattr(import_module(module), name)
        if (
            not callable(real)
            or name in HARMLESS
            or (isclass(real) and issubclass(real, Exception))
        ):
            return real
        return unsupported(full_name) if _is_listed(LACKING, module, name) else real


def _on_real_disk(module: str, name: str) -> Callable[..., object] | None:
    """The version of a function for files outside the data directory, if it has one."""
    real: Callable[..., object] | None = getattr(import_module(module), name, None)
    if real and _is_listed(REAL_UNLESS_HIDDEN, module, name):
        return unless_hidden(real)
    if _is_listed(REAL_AS_THEY_ARE, module, name):
        return real
    return REAL_REPLACEMENTS.get(f"{module}.{name}")


def _is_listed(table: Mapping[str, str], module: str, name: str) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in table.get(module, "").split())


class _Module:
    def __init__(self, name: str, attribute: Callable[[str, str], object]) -> None:
        self.__name__ = name
        self._attribute = attribute

    def __getattr__(self, name: str) -> object:
        value = vars(self)[name] = self._attribute(self.__name__, name)
        return value


def _checked(name: str, function: Callable[..., object]) -> Callable[..., object]:
    """Report a keyword that only the real function has, such as `dir_fd`."""

    def call(*arguments: object, **options: object) -> object:
        for keyword in options:
            try:
                signature(function).bind_partial(**{keyword: None})
            except TypeError:
                raise Unsupported(f"`{name}({keyword}=...)`") from None
        return function(*arguments, **options)

    return call


def _on_text(function: Callable[..., object]) -> Callable[..., object]:
    return lambda *parts: function(*(str(p) if isinstance(p, PurePath) else p for p in parts))


def _fcntl(descriptor: Any, command: int, _argument: object = 0) -> None:  # noqa: ANN401 (or a file)
    if command != F_FULLFSYNC:
        raise Unsupported("`fcntl.fcntl`, except for `F_FULLFSYNC`")
    calls.fsync(descriptor)


def _ignore(*_: object) -> None:
    """A member has its disk to itself, so locks and permissions have no effect."""


FCNTL = SimpleNamespace(
    fcntl=routed(_fcntl, _ignore),
    flock=_ignore,
    lockf=_ignore,
    ioctl=unsupported("fcntl.ioctl"),
    F_FULLFSYNC=F_FULLFSYNC,
    LOCK_SH=1,
    LOCK_EX=2,
    LOCK_NB=4,
    LOCK_UN=8,
)
REAL_REPLACEMENTS: dict[str, Callable[..., object]] = {
    "builtins.open": real_files.open_file,
    "io.open": real_files.open_file,
    "os.fdatasync": _ignore,  # a simulated crash cannot harm a real file
    "os.fdopen": real_files.open_file,
    "os.fsync": _ignore,
    "os.open": real_files.open_descriptor,
    "os.write": real_files.write,
}
REPLACEMENTS: dict[str, Mapping[str, object]] = {
    "builtins": {"open": files.open_file},
    "io": {"open": files.open_file},
    "os": {
        "access": lambda path, _mode: calls.exists(path),
        "chmod": _ignore,
        "close": calls.close,
        "fdatasync": calls.fsync,
        "fdopen": files.open_file,
        "fspath": str,
        "fstat": calls.stat,
        "fsync": calls.fsync,
        "ftruncate": calls.truncate,
        "listdir": calls.listdir,
        "lseek": calls.lseek,
        "makedirs": calls.makedirs,
        "mkdir": calls.makedirs,
        "open": calls.open_descriptor,
        "read": calls.read,
        "remove": calls.unlink,
        "rename": calls.replace,
        "replace": calls.replace,
        "stat": calls.stat,
        "truncate": calls.truncate,
        "unlink": calls.unlink,
        "write": calls.write,
    },
    "os.path": {
        "abspath": calls.abspath,
        "exists": calls.exists,
        "getsize": lambda path: calls.stat(path).st_size,
        "isdir": calls.isdir,
        "isfile": calls.isfile,
        "realpath": calls.abspath,
        **{name: _on_text(getattr(os.path, name)) for name in TEXT_FUNCTIONS},
    },
    "pathlib": {"Path": paths.SimulatedPath, "PosixPath": paths.SimulatedPath},
    "tempfile": {"mkstemp": files.mkstemp, "NamedTemporaryFile": files.named_temporary_file},
    "time": {
        "monotonic": trio.current_time,
        "monotonic_ns": lambda: round(1e9 * trio.current_time()),
        "perf_counter": trio.current_time,
        "sleep": threads.sleep,
        "time": lambda: EPOCH_S + trio.current_time(),
    },
    "trio": {
        "open_file": threads.open_async_file,
        "open_tcp_stream": sockets.open_tcp_stream,
        "wrap_file": threads.AsyncFile,
    },
    "trio.to_thread": {"run_sync": threads.run_sync},
}
