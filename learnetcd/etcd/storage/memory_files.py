"""Memory files: an in-memory file system that can simulate a power failure at any moment.

    what a process sees      log: AAAABBBB            names: 0.tmp -> 1.wal
    what is on the disk      log: AAAA                names: 0.tmp
                                  ^ last sync               ^ last sync of the directory

Every file and directory has two states: the one visible to the process, and the one guaranteed to
survive a power failure. A sync makes them equal. Between syncs, the disk may persist any of the
pending writes, so after a power failure each 512-byte sector is as it was at the last sync or after
any later write. For a directory, any prefix of the pending changes may survive, because file
systems journal them in order. The caller of `after_power_cut` chooses the outcome.

**Fault injection.** Every mutating call is numbered, and a fault can be injected at any of them: a
power failure (`PowerFailureError`), a full disk, or a failed sync. After a failed sync, the data
can still be read and the next sync succeeds, but the data never reaches the disk unless it is
written again. Linux behaves this way, which is why a member must not simply retry a sync.

Left out: bit flips in synced data (tests inject those themselves), and disks that report a sync as
complete when it is not.
"""

import errno
from collections.abc import Callable, Iterator
from dataclasses import field
from enum import Enum

from learnetcd.etcd.storage.errors import FileLockedError
from learnetcd.util.fast_dataclass import fast_dataclass

SECTOR = 512

SurvivalChoice = Callable[[], bool]
"""Called for each unsynced piece to decide whether it reached the disk."""


class Fault(Enum):
    """A fault that can be injected at one call."""

    POWER = "the power fails before the call"
    NO_SPACE = "the disk fills up halfway through a write"
    FAILS = "an I/O error loses the file's unsynced bytes"


class PowerFailureError(Exception):
    """The machine has lost power, and these files can no longer be used."""


@fast_dataclass(frozen=True, slots=True)
class _Write:
    """An unsynced write to a file."""

    offset: int
    data: bytes


@fast_dataclass(frozen=True, slots=True)
class _Resize:
    """An unsynced change of a file's length."""

    size: int


@fast_dataclass(slots=True)
class _FileContent:
    """A file: its visible contents, its durable contents, and the changes since the last sync."""

    current: bytearray = field(default_factory=bytearray)
    durable: bytes = b""
    changes: list[_Write | _Resize] = field(default_factory=list)
    locked_by: MemoryFile | None = None


@fast_dataclass(slots=True)
class _Folder:
    """A directory: its visible entries, its durable entries, and its unsynced changes."""

    current: dict[str, _FileContent | _Folder] = field(default_factory=dict)
    durable: dict[str, _FileContent | _Folder] = field(default_factory=dict)
    changes: list[dict[str, _FileContent | _Folder]] = field(default_factory=list)
    """The directory's entries after each change."""


class MemoryFile:
    """An open file."""

    def __init__(self, files: MemoryFiles, path: str, content: _FileContent) -> None:
        """Use `MemoryFiles.open`."""
        self.path = path
        self._files = files
        self._content = content

    def size(self) -> int:
        """The size in bytes."""
        return len(self._content.current)

    def read(self, offset: int, size: int) -> bytes:
        """Read `size` bytes at `offset`, or fewer if the file ends first."""
        return bytes(self._content.current[offset : offset + size])

    def write(self, offset: int, data: bytes) -> None:
        """Write all of `data` at `offset`."""
        fault = self._files.call(f"write {self.path}")
        if fault is Fault.NO_SPACE:
            half = (offset + len(data) // 2) // SECTOR * SECTOR  # space is allocated in sectors
            self._write(offset, data[: max(half - offset, 0)])
            raise OSError(errno.ENOSPC, "No space left on device")
        self._write(offset, data)

    def _write(self, offset: int, data: bytes) -> None:
        _write_at(self._content.current, offset, data)
        self._content.changes.append(_Write(offset, data))

    def preallocate(self, size: int) -> None:
        """Extend the file with zeros."""
        if size > self.size():
            self._resize(size, "preallocate")

    def truncate(self, size: int) -> None:
        """Set the file's length."""
        if size != self.size():
            self._resize(size, "truncate")

    def _resize(self, size: int, verb: str) -> None:
        fault = self._files.call(f"{verb} {self.path}")
        if fault is Fault.NO_SPACE and size > self.size():
            raise OSError(errno.ENOSPC, "No space left on device")
        _set_length(self._content.current, size)
        self._content.changes.append(_Resize(size))

    def sync(self) -> None:
        """Make the contents and length durable."""
        self._files.call(f"sync {self.path}", self._content)
        # Don't copy `current`: after a failed sync, it has bytes that will never reach the disk.
        self._content.durable = _surviving_bytes(self._content, lambda: True)
        self._content.changes.clear()

    def lock(self) -> None:
        """Lock the file exclusively until it is closed, or raise `FileLockedError`."""
        if self._content.locked_by not in (None, self):
            raise FileLockedError(self.path)
        self._content.locked_by = self

    def flock(self) -> None:
        """Same as `lock`, which suffices because no file is locked in both ways."""
        self.lock()

    def close(self) -> None:
        """Close the file and release its lock."""
        if self._content.locked_by is self:
            self._content.locked_by = None


class MemoryFiles:
    """An in-memory file system. `faults` specifies which calls fail, and how."""

    def __init__(self) -> None:
        """Create a file system with an empty root directory."""
        self.calls: list[str] = []
        """A description of every mutating call so far."""
        self.faults: dict[int, Fault] = {}
        """The faults to inject, keyed by call number, starting at 0."""
        self.before_call: Callable[[str], None] = _no_op
        """Called before each mutating call. Use it to check what a crash would leave."""
        self._root = _Folder()
        self._is_off = False

    # --- faults --------------------------------------------------------------------------------

    def call(self, message: str, content: _FileContent | None = None) -> Fault | None:
        """Record a mutating call, and inject the fault scheduled for it, if any.

        `NO_SPACE` is returned for the caller to act on; the other faults raise. A sync passes the
        file's `content`, whose unsynced bytes are lost if it fails.
        """
        self.before_call(message)
        fault = self.faults.get(len(self.calls))
        self.calls.append(message)
        if self._is_off or fault is Fault.POWER:
            self._is_off = True
            raise PowerFailureError(message)
        if fault is Fault.FAILS:
            if content is not None:
                content.durable = _surviving_bytes(content, lambda: False)
                content.changes.clear()
            raise OSError(errno.EIO, "Input/output error")
        return fault

    def kill_process(self) -> MemoryFiles:
        """Simulate killing the process: all data remains, synced or not, and locks are freed."""
        self.faults.clear()
        self._is_off = False
        _unlock(self._root)
        return self

    def after_power_cut(self, survives: SurvivalChoice) -> MemoryFiles:
        """Return the files found after a power failure. `survives` picks the surviving pieces."""
        files = MemoryFiles()
        files._root = _surviving_folder(self._root, survives)
        return files

    def content(self) -> tuple[object, ...]:
        """All visible names and contents, as a value that can be compared or hashed."""
        return _folder_contents(self._root)

    # --- the Files protocol ---------------------------------------------------------------------

    def open(self, path: str, *, create: bool = False, mode: int = 0o600) -> MemoryFile:
        """Open for reading and writing."""
        folder, name = self._split_path(path)
        if name not in folder.current and create:
            self.call(f"create {path}")
            folder.current[name] = _FileContent()
            self._record_change(folder)
        content = self._lookup(path)
        assert isinstance(content, _FileContent), f"{path} is a folder"
        return MemoryFile(self, path, content)

    def read(self, path: str) -> bytes:
        """Read a whole file."""
        file = self.open(path)
        return file.read(0, file.size())

    def names(self, folder: str) -> list[str]:
        """List a directory's entries, sorted by name."""
        return sorted(self._folder(folder).current)

    def exists(self, path: str) -> bool:
        """Whether a file or directory exists at `path`."""
        try:
            self._lookup(path)
        except FileNotFoundError:
            return False
        return True

    def make_folder(self, path: str, mode: int) -> None:
        """Create a directory unless it already exists."""
        if not self.exists(path):
            self.call(f"make folder {path}")
            folder, name = self._split_path(path)
            folder.current[name] = _Folder()
            self._record_change(folder)

    def remove_folder(self, path: str) -> None:
        """Remove a directory and the files in it."""
        for name in self.names(path):
            self.remove(f"{path}/{name}")
        self.remove(path)

    def remove(self, path: str) -> None:
        """Remove a file."""
        self._lookup(path)  # raises if it is missing
        self.call(f"remove {path}")
        folder, name = self._split_path(path)
        del folder.current[name]
        self._record_change(folder)

    def rename(self, old: str, new: str) -> None:
        """Rename a file or directory. Each of the two parents needs its own sync."""
        self._lookup(old)  # raises if it is missing
        self.call(f"rename {old} {new}")
        folder, name = self._split_path(old)
        new_folder, new_name = self._split_path(new)
        new_folder.current[new_name] = folder.current.pop(name)
        self._record_change(folder)
        if new_folder is not folder:
            self._record_change(new_folder)

    def sync_folder(self, path: str) -> None:
        """Make a directory's entries durable."""
        self.call(f"sync folder {path}")
        folder = self._folder(path)
        folder.durable = dict(folder.current)
        folder.changes.clear()

    # --- path lookup ----------------------------------------------------------------------------

    def _lookup(self, path: str) -> _FileContent | _Folder:
        item: _FileContent | _Folder = self._root
        for part in _path_components(path):
            if not isinstance(item, _Folder) or part not in item.current:
                raise FileNotFoundError(errno.ENOENT, "No such file or directory", path)
            item = item.current[part]
        return item

    def _folder(self, path: str) -> _Folder:
        item = self._lookup(path)
        assert isinstance(item, _Folder), f"{path} is not a folder"
        return item

    def _split_path(self, path: str) -> tuple[_Folder, str]:
        """Split a path into its parent directory and its last component."""
        *parents, name = _path_components(path)
        return self._folder("/".join(parents)), name

    @staticmethod
    def _record_change(folder: _Folder) -> None:
        folder.changes.append(dict(folder.current))


def _no_op(message: str) -> None:
    """Do nothing."""


def _write_at(buffer: bytearray, offset: int, data: bytes) -> None:
    """Overwrite part of a buffer, extending it if necessary."""
    end = offset + len(data)
    if end > len(buffer):
        _set_length(buffer, end)
    buffer[offset:end] = data


def _set_length(buffer: bytearray, size: int) -> None:
    """Truncate a buffer, or extend it with zeros."""
    del buffer[size:]
    buffer.extend(bytes(size - len(buffer)))


def _path_components(path: str) -> list[str]:
    return [part for part in path.split("/") if part not in ("", ".")]


def _folder_contents(folder: _Folder) -> tuple[object, ...]:
    contents: list[object] = []
    for name, child in folder.current.items():
        if isinstance(child, _Folder):
            contents.append((name, _folder_contents(child)))
        elif child.current == child.durable:
            # The results of `after_power_cut` share these bytes, so Python hashes them only once.
            contents.append((name, child.durable))
        else:
            contents.append((name, bytes(child.current)))
    return tuple(contents)


def _unlock(folder: _Folder) -> None:
    for content in folder.current.values():
        if isinstance(content, _Folder):
            _unlock(content)
        else:
            content.locked_by = None


# --- what survives a power failure --------------------------------------------------------------


def _surviving_folder(folder: _Folder, survives: SurvivalChoice) -> _Folder:
    names = folder.durable
    for after in folder.changes:
        if not survives():
            break
        names = after
    survivor = _Folder()
    for name, content in sorted(names.items()):
        if isinstance(content, _Folder):
            survivor.current[name] = _surviving_folder(content, survives)
        else:
            data = _surviving_bytes(content, survives)
            survivor.current[name] = _FileContent(bytearray(data), data)
    survivor.durable = dict(survivor.current)
    return survivor


def _surviving_bytes(content: _FileContent, survives: SurvivalChoice) -> bytes:
    """A file's contents after a power failure."""
    if not content.changes:
        return content.durable
    data = bytearray(content.durable)
    stale: set[int] = set()  # once a sector loses a write, it loses all later ones too
    for change in content.changes:
        if isinstance(change, _Resize):
            if survives():
                _set_length(data, change.size)
            continue
        for offset, piece in _split_sectors(change.offset, change.data):
            if offset // SECTOR in stale or not survives():
                stale.add(offset // SECTOR)
            else:
                _write_at(data, offset, piece)
    return bytes(data)


def _split_sectors(offset: int, data: bytes) -> Iterator[tuple[int, bytes]]:
    """Split a write at sector boundaries."""
    done = 0
    while done < len(data):
        size = SECTOR - (offset + done) % SECTOR
        yield offset + done, data[done : done + size]
        done += size
