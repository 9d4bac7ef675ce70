"""A simulated disk, on which only `os.fsync` makes anything survive a power failure.

    file.write(data)        in Python's buffer
    file.flush()            in the kernel's cache: `File.data`
    os.fsync(descriptor)    on the disk: `File.durable`

A file's name is part of its directory, so a new file or a rename needs an fsync of the directory.
`wal.py` gets a `SimulatedPath`, and the functions below in place of those in `os`.

Left out: most functions of `os` and `pathlib` that `wal.py` does not use.
"""

from __future__ import annotations

import io
from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import dataclass
from itertools import count
from pathlib import PurePosixPath
from typing import IO, Any, Self

FIRST_DESCRIPTOR = 1_000_000
"""Far above the real ones, so that a call that is not simulated cannot reach a real file."""

current_disk: ContextVar[Disk] = ContextVar("current_disk")


@dataclass
class File:
    """The contents of a file."""

    data: bytes = b""
    durable: bytes = b""

    @property
    def unsynced(self) -> bytes:
        """What has been appended since the last fsync."""
        return self.data.removeprefix(self.durable) if self.data.startswith(self.durable) else b""


class Disk:
    """One member's data directory."""

    def __init__(self) -> None:
        self.files: dict[str, File] = {}
        self.durable_files: dict[str, File] = {}
        self.descriptors: dict[int, File | None] = {}
        """What is open: a file, or None for a directory."""
        self.slow_syncs: list[Callable[[], None]] | None = None
        """If it is a list, an fsync does nothing until its function in the list is called."""
        self._numbers = count(FIRST_DESCRIPTOR)

    def open(self, file: File | None) -> int:
        """Return a new descriptor."""
        descriptor = next(self._numbers)
        self.descriptors[descriptor] = file
        return descriptor

    def sync(self, descriptor: int) -> None:
        """Make a file's present contents durable, or the directory's present names."""
        file = self.descriptors[descriptor]
        data = file.data if file else b""
        files = dict(self.files)

        def finish() -> None:
            if file:
                file.durable = data
            else:
                self.durable_files = files

        if self.slow_syncs is None:
            finish()
        else:
            self.slow_syncs.append(finish)

    def lose_power(self) -> None:
        """Keep what is durable, and half of the next line: a torn write."""
        self.files = dict(self.durable_files)
        self.descriptors.clear()
        for file in self.files.values():
            line, _, _ = file.unsynced.partition(b"\n")
            file.durable += line[: len(line) // 2]
            file.data = file.durable


class _Writer(io.RawIOBase):
    """The unbuffered end of a file that is open for appending."""

    def __init__(self, file: File) -> None:
        self._file = file
        self._descriptor = current_disk.get().open(file)

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self._descriptor

    def write(self, data: Any) -> int:  # noqa: ANN401 (any buffer)
        self._file.data += bytes(data)
        return len(data)


class SimulatedPath(PurePosixPath):
    """The methods of `pathlib.Path` that a WAL needs, on the disk of the member that is running."""

    def mkdir(self, *_: object, **_options: object) -> None:
        """The data directory always exists."""

    def resolve(self) -> Self:
        """There are no links."""
        return self

    def exists(self) -> bool:
        """Whether the directory has this file."""
        return self.name in current_disk.get().files

    def read_bytes(self) -> bytes:
        """Read the whole file."""
        if not self.exists():
            raise FileNotFoundError(str(self))
        return current_disk.get().files[self.name].data

    def open(self, mode: str = "rb", buffering: int = -1) -> IO[bytes] | io.RawIOBase:
        """Open the file to read it, to overwrite it or to append to it."""
        if mode == "rb":
            return io.BytesIO(self.read_bytes())
        if mode not in ("wb", "ab"):
            raise ValueError(f"the simulated disk has the modes rb, wb and ab, but not {mode}")
        file = current_disk.get().files.setdefault(self.name, File())
        if mode == "wb":
            file.data = b""
        return io.BufferedWriter(_Writer(file)) if buffering else _Writer(file)

    def write_bytes(self, data: bytes) -> None:
        """Overwrite the file, without an fsync."""
        with self.open("wb") as file:
            file.write(data)

    def replace(self, target: PurePosixPath) -> None:
        """Rename the file."""
        files = current_disk.get().files
        files[target.name] = files.pop(self.name)


def open_file(path: Any, *arguments: Any, **options: Any) -> Any:  # noqa: ANN401 (as `open`)
    """The builtin `open`."""
    if isinstance(path, SimulatedPath):
        return path.open(*arguments, **options)
    return open(path, *arguments, **options)


def _open_descriptor(path: SimulatedPath, _flags: int) -> int:
    disk = current_disk.get()
    return disk.open(disk.files.get(path.name))


def _sync(descriptor: int | IO[bytes]) -> None:
    current_disk.get().sync(descriptor if isinstance(descriptor, int) else descriptor.fileno())


OS_FUNCTIONS = {
    "access": lambda *_: True,
    "open": _open_descriptor,
    "close": lambda descriptor: current_disk.get().descriptors.pop(descriptor, None),
    "fsync": _sync,
    "fdatasync": _sync,
    "replace": SimulatedPath.replace,
    "rename": SimulatedPath.replace,
}
FCNTL = {"flock": lambda *_: None, "LOCK_EX": 2, "LOCK_NB": 4, "LOCK_UN": 8}
"""No two members share a disk, so there is nothing to lock."""
