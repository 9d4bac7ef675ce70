"""Files on the real disk. Hidden code reads them, but does not create, truncate or write one.

Writes have no buffer. A log is therefore complete after each step, and nothing that was hidden can
be flushed later.
"""

import io
import os
from collections.abc import Callable
from typing import Any

from learnetcd.tiny_stepper.simulator.system.disk import DATA_ROOT
from learnetcd.tiny_stepper.simulator.system.hiding import is_hidden

CHANGING_FLAGS = os.O_CREAT | os.O_EXCL | os.O_TRUNC

_builtin_open = io.open


def open_descriptor(path: str, flags: int, mode: int = 0o666) -> int:
    """`os.open`. A log that a replay opens goes on where the earlier run has left it."""
    if not (is_hidden() and flags & CHANGING_FLAGS):
        folder = os.path.dirname(os.path.abspath(path))
        if flags & os.O_CREAT and folder == os.path.abspath(f".{DATA_ROOT}"):
            os.makedirs(folder, exist_ok=True)  # the WAL has created it only in the simulation
        return os.open(path, flags, mode)
    descriptor = os.open(path if os.path.exists(path) else os.devnull, flags & ~CHANGING_FLAGS)
    if flags & (os.O_TRUNC | os.O_EXCL) and os.path.isfile(path):
        os.lseek(descriptor, 0, os.SEEK_END)
    return descriptor


def write(descriptor: int, data: bytes) -> int:
    """`os.write`."""
    return len(data) if is_hidden() else os.write(descriptor, data)


def open_file(
    file: Any,  # noqa: ANN401 (a path or a descriptor)
    mode: str = "r",
    buffering: int = -1,
    encoding: str | None = None,
    errors: str | None = None,
    newline: str | None = None,
    closefd: bool = True,
    opener: Callable[[str, int], int] | None = None,
) -> Any:  # noqa: ANN401 (the mode determines the type)
    """The builtin `open`."""
    if not set(mode) & set("wax+"):
        return _builtin_open(file, mode, buffering, encoding, errors, newline, closefd, opener)
    raw = _WritableFile(file, mode.replace("t", ""), closefd, opener or open_descriptor)
    if "b" in mode:
        return raw
    text = _TextFile(raw, encoding, errors, newline, write_through=True)
    text.mode = mode
    return text


class _TextFile(io.TextIOWrapper):
    mode: str

    def __del__(self) -> None:
        self.close()  # without a warning, since a process that ends need not close its files


class _WritableFile(io.FileIO):
    def __init__(
        self, file: str | int, mode: str, closefd: bool, opener: Callable[[str, int], int]
    ) -> None:
        super().__init__(file, mode, closefd, opener)
        self._is_missing = is_hidden() and not os.path.exists(file)
        self._appends = "w" in mode and self.seekable()
        """Members that share a log would otherwise overwrite each other's lines."""

    def write(self, data: Any) -> int:  # noqa: ANN401 (any buffer)
        if is_hidden():
            return memoryview(data).nbytes
        if self._is_missing:
            with io.FileIO(self.name, "a+") as created:
                os.dup2(created.fileno(), self.fileno())
            self._is_missing = False
        if self._appends:
            super().seek(0, os.SEEK_END)
        return super().write(data)

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        self._appends = False
        return super().seek(offset, whence)

    def truncate(self, size: int | None = None) -> int:
        if is_hidden() or self._is_missing:
            return size or 0
        return super().truncate(size)

    def __del__(self) -> None:
        self.close()
