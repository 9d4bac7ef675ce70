"""`open` and `tempfile` on the simulated calls, with Python's own buffers."""

import io
import os
from collections.abc import Callable
from itertools import count
from typing import IO, Any

from learnetcd.tiny_stepper.simulator.system import calls, real_files
from learnetcd.tiny_stepper.simulator.system.disk import current_disk
from learnetcd.tiny_stepper.simulator.system.routing import routed
from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported

MODE_FLAGS = {
    "r": os.O_RDONLY,
    "w": os.O_WRONLY | os.O_CREAT | os.O_TRUNC,
    "a": os.O_WRONLY | os.O_CREAT | os.O_APPEND,
    "x": os.O_WRONLY | os.O_CREAT | os.O_EXCL,
}


class _RawFile(io.RawIOBase):
    """An unbuffered file, like `io.FileIO`."""

    def __init__(self, name: object, descriptor: int, mode: str, closefd: bool) -> None:
        self.name = name
        self.mode = mode
        self._descriptor = descriptor
        self._closefd = closefd
        self._disk = current_disk.get()

    def readable(self) -> bool:
        return "r" in self.mode or "+" in self.mode

    def writable(self) -> bool:
        return "r" not in self.mode or "+" in self.mode

    def seekable(self) -> bool:
        return True

    def fileno(self) -> int:
        if self.closed:
            raise ValueError("I/O operation on closed file")
        return self._descriptor

    def readinto(self, buffer: Any) -> int:  # noqa: ANN401 (any buffer)
        data = calls.read(self.fileno(), len(buffer))
        buffer[: len(data)] = data
        return len(data)

    def write(self, data: Any) -> int:  # noqa: ANN401 (any buffer)
        return len(data) if self._is_orphan else calls.write(self.fileno(), bytes(data))

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        return 0 if self._is_orphan else calls.lseek(self.fileno(), offset, whence)

    def truncate(self, size: int | None = None) -> int:
        size = self.tell() if size is None else size
        calls.truncate(self.fileno(), size)
        return size

    def close(self) -> None:
        if self._closefd:
            calls.close(self._descriptor)
        super().close()

    @property
    def _is_orphan(self) -> bool:
        """Python flushes a buffer when it frees it, even if its process has ended."""
        return current_disk.get(None) is not self._disk


def open_file(
    file: object,
    mode: str = "r",
    buffering: int = -1,
    encoding: str | None = None,
    errors: str | None = None,
    newline: str | None = None,
    closefd: bool = True,
    opener: Callable[[object, int], int] | None = None,
) -> IO[Any]:
    """The builtin `open`."""
    if mode.strip("bt+") not in MODE_FLAGS:
        raise ValueError(f"invalid mode: {mode!r}")
    flags = MODE_FLAGS[mode.strip("bt+")]
    if "+" in mode:
        flags = flags & ~os.O_WRONLY | os.O_RDWR
    descriptor = file if isinstance(file, int) else (opener or calls.open_descriptor)(file, flags)
    raw = _RawFile(str(file), descriptor, mode, closefd)
    if "a" in mode:
        raw.seek(0, os.SEEK_END)
    size = buffering if buffering > 1 else io.DEFAULT_BUFFER_SIZE
    stream: Any = raw
    if buffering and "+" in mode:
        stream = io.BufferedRandom(raw, size)
    elif buffering:
        stream = io.BufferedReader(raw, size) if "r" in mode else io.BufferedWriter(raw, size)
    if "b" not in mode:
        stream = io.TextIOWrapper(
            stream, encoding or "utf-8", errors, newline or "\n", buffering == 1
        )
    opened: IO[Any] = stream
    return opened


open_anywhere = routed(open_file, real_files.open_file)


def mkstemp(suffix: str = "", prefix: str = "tmp", dir: object = "/tmp") -> tuple[int, str]:
    """Create a file with an unused name."""
    paths = (f"{dir}/{prefix}{number}{suffix}" for number in count(1))
    path = next(path for path in paths if not calls.exists(path))
    return calls.open_descriptor(path, os.O_RDWR | os.O_CREAT), path


def named_temporary_file(
    mode: str = "w+b",
    *,
    suffix: str = "",
    prefix: str = "tmp",
    dir: object = "/tmp",
    delete: bool = True,
) -> IO[Any]:
    """Open a file with an unused name."""
    if delete:
        raise Unsupported("`NamedTemporaryFile` without `delete=False`")
    descriptor, path = mkstemp(suffix, prefix, dir)
    return open_file(path, mode, opener=lambda *_: descriptor)
