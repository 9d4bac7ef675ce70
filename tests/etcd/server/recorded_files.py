"""Recorded file operations, and the images that a power failure could leave of them.

files = RecordingFiles(MemoryFiles())           a real server or command runs on these
for position, replayed in replay(files.log):    the files before each operation
    image = replayed.after_power_cut(survives)
"""

from collections.abc import Callable, Iterator
from functools import partial
from threading import RLock
from typing import Any, NamedTuple

from learnetcd.etcd.storage.memory_files import MemoryFiles

MUTATIONS = {
    *("write", "preallocate", "truncate", "sync"),
    *("make_folder", "remove", "remove_folder", "rename", "sync_folder"),
}


class Operation(NamedTuple):
    name: str
    path: str
    args: tuple[Any, ...] = ()
    handle: int | None = None
    """The position of the `open` that returned the file, whose path may have changed since."""


class RecordingFiles:
    """Passes each call to other files, one thread at a time, and logs those that change them."""

    def __init__(self, files: Any) -> None:
        self.log: list[Operation] = []
        self._files = files
        self._lock = RLock()

    def __getattr__(self, name: str) -> Callable[..., Any]:
        return lambda path, *args: self.call(
            Operation(name, path, args), partial(getattr(self._files, name), path, *args)
        )

    def call(self, operation: Operation, perform: Callable[[], Any]) -> Any:
        with self._lock:
            result = perform()
            if operation.name in MUTATIONS:
                self.log.append(operation)
            return result

    def open(self, path: str, **options: Any) -> RecordingFile:
        with self._lock:
            file = self._files.open(path, **options)
            self.log.append(Operation("open", path, (options.get("create", False),)))
            return RecordingFile(self, file, len(self.log) - 1)


class RecordingFile:
    def __init__(self, files: RecordingFiles, file: Any, handle: int) -> None:
        self.path = file.path
        self._files = files
        self._file = file
        self._handle = handle

    def __getattr__(self, name: str) -> Callable[..., Any]:
        return lambda *args: self._files.call(
            Operation(name, self.path, args, self._handle),
            partial(getattr(self._file, name), *args),
        )


def replay(
    log: list[Operation], is_omitted: Callable[[Operation], bool] = lambda operation: False
) -> Iterator[tuple[int, MemoryFiles]]:
    """Yield each position in the log, and its end, with the files as they were there."""
    files = MemoryFiles()
    opened = {}
    for position, operation in enumerate(log):
        yield position, files
        name, path, args, handle = operation
        if name == "open":
            opened[position] = files.open(path, create=args[0])
        elif is_omitted(operation):
            continue
        elif handle is not None:
            getattr(opened[handle], name)(*args)
        else:
            getattr(files, name)(path, *args)
    yield len(log), files
