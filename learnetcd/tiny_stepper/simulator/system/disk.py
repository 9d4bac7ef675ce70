"""A simulated disk, on which only `os.fsync` makes anything safe from a power failure.

    file.write(data)        in Python's buffer
    file.flush()            in the kernel's cache: `Node.contents`
    os.fsync(descriptor)    on the disk: `Node.durable`

A file's name is part of its directory, so a new file or a rename needs an fsync of the directory.
The kernel may write its cache back at any time, so a power failure can also *keep* a change that
was not synced. Of the possible outcomes, this disk chooses a harmful one.

Left out: a new directory is durable at once, and a file's bytes reach the disk in order.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from itertools import count
from typing import Any, NamedTuple, TypeAlias

DATA_ROOT = "/tiny.etcd"
"""The parent of the members' data directories."""


current_disk: ContextVar[Disk] = ContextVar("current_disk")
_instants = count()


class Node[Contents]:
    """A file or a directory, with each version of its contents since the last fsync."""

    def __init__(self, contents: Contents) -> None:
        self._versions = [(next(_instants), contents)]

    @property
    def contents(self) -> Contents:
        """What a program reads."""
        _, contents = self._versions[-1]
        return contents

    @contents.setter
    def contents(self, contents: Contents) -> None:
        self._versions.append((next(_instants), contents))

    @property
    def durable(self) -> Contents:
        """What the last fsync has written."""
        _, contents = self._versions[0]
        return contents

    def versions(self, until: int) -> list[Contents]:
        """The durable contents, and then each change before an instant."""
        changes = [contents for instant, contents in self._versions[1:] if instant < until]
        return [self.durable, *changes]

    def sync(self, until: int) -> None:
        """Make the changes before an instant durable."""
        del self._versions[: len(self.versions(until)) - 1]


File: TypeAlias = Node[bytes]
Names: TypeAlias = dict[str, File]


@dataclass
class OpenFile:
    """What a descriptor refers to."""

    path: str
    node: Node[Any]
    flags: int
    position: int = 0


class WorkerWait(NamedTuple):
    """A call in which a worker thread waits: the fsync of a node, or a sleep."""

    instant: int
    node: Node[Any] | None
    seconds: float


class FileState(NamedTuple):
    """A file as the kernel has it."""

    name: str
    data: bytes
    durable: bytes
    has_durable_name: bool


class Disk:
    """The disk as one process sees it. The next process gets a copy, out of this one's reach."""

    def __init__(self, home: str) -> None:
        self.home = home
        """The data directory."""
        self.directories: dict[str, Node[Names]] = {"/": Node({})}
        self.descriptors: dict[int, OpenFile] = {}
        self.is_starting = True
        self.is_in_worker = False
        self.waits: list[WorkerWait] = []
        """Workers run ahead. Whatever follows the first of their waits has not happened yet."""

    def wait(self, node: Node[Any] | None = None, seconds: float = 0) -> None:
        """Sync a node, or sleep. Outside a worker, no other task can run, so it takes no time."""
        if self.is_in_worker:
            self.waits.append(WorkerWait(next(_instants), node, seconds))
        elif node:
            node.sync(next(_instants))

    def files(self) -> Iterator[FileState]:
        """Every file, as it is now."""
        now = self._now()
        for path, directory in self.directories.items():
            for name, file in directory.versions(now)[-1].items():
                yield FileState(
                    f"{path}/{name}".removeprefix(f"{self.home}/"),
                    file.versions(now)[-1],
                    file.durable,
                    has_durable_name=directory.durable.get(name) is file,
                )

    def durable_files(self) -> dict[str, bytes]:
        """What `synced` would copy, by path."""
        return {
            f"{path}/{name}": file.durable
            for path, directory in self.directories.items()
            for name, file in directory.durable.items()
        }

    def synced(self) -> Disk:
        """A copy with only what is durable."""
        return self._copy(lambda directory: directory.durable, lambda file: file.durable)

    def after_power_failure(self) -> Disk:
        """A copy with what a power failure would leave."""
        now = self._now()
        return self._copy(
            lambda directory: _surviving_names(directory.versions(now)),
            lambda file: _surviving_data(file.versions(now)),
        )

    def after_exit(self) -> Disk:
        """A copy with the kernel's cache, which outlives a process and is soon written back."""
        now = self._now()
        return self._copy(
            lambda directory: directory.versions(now)[-1], lambda file: file.versions(now)[-1]
        )

    def _now(self) -> int:
        return self.waits[0].instant if self.waits else next(_instants)

    def _copy(self, names: Callable[[Node[Names]], Names], data: Callable[[File], bytes]) -> Disk:
        disk = Disk(self.home)
        for path, directory in self.directories.items():
            files = {name: Node(data(file)) for name, file in names(directory).items()}
            disk.directories[path] = Node(files)
        return disk


def has_new_contents(old: Sequence[FileState], new: Sequence[FileState]) -> bool:
    """Whether a file holds what none did before. A rename changes nothing."""
    return old != new and not _contents(new) <= _contents(old)


def risk_of(files: Iterable[FileState]) -> str:
    """Why a power failure would do harm now, or ""."""
    for file in files:
        if not file.data.startswith(file.durable):
            return f"{file.name} was being overwritten, which destroys its old contents."
        if _without_commits(file.data) != _without_commits(file.durable):
            return f"The end of {file.name} was only in the kernel's cache, and may be torn."
        if file.data and not file.has_durable_name:
            return f"The name {file.name} was not durable: that takes an fsync of its directory."
    return ""


def _contents(files: Iterable[FileState]) -> set[bytes]:
    return {_without_commits(file.data) for file in files if file.data}


def _without_commits(data: bytes) -> bytes:
    """A WAL without the `Commit` records at its end, which a member can afford to lose."""
    end = len(data)
    while data.find(b'{"type": "Commit"', start := data.rfind(b"\n", 0, end - 1) + 1, end) >= 0:
        end = start
    return data[:end]


def _surviving_names(versions: Sequence[Names]) -> Names:
    """Lose all changes, unless one removes a file, or replaces it with one that is not synced."""
    durable = versions[0]
    for names in versions:
        for name, file in durable.items():
            if file.durable and not (name in names and names[name].durable):
                return names
    return durable


def _surviving_data(versions: Sequence[bytes]) -> bytes:
    """Keep any truncation, and half of the first line that has changed: a torn write."""
    old = versions[0][: min(map(len, versions))]
    new = versions[-1]
    start = next((place for place, byte in enumerate(old) if new[place] != byte), len(old))
    line, _, _ = new[start:].partition(b"\n")
    end = start + len(line) // 2
    return new[:end] + old[end:]
