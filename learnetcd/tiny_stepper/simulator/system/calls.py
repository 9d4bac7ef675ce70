"""The functions of `os` and `os.path`, on the disk of the member that is running."""

import errno
import os
import posixpath
from itertools import count
from stat import S_IFDIR, S_IFREG
from typing import IO, Any

from learnetcd.tiny_stepper.simulator.system.disk import (
    DATA_ROOT,
    Disk,
    Names,
    Node,
    OpenFile,
    current_disk,
)
from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported

FIRST_DESCRIPTOR = 1_000_000
"""Far above the real ones, so that a call that is not simulated cannot reach a real file."""
SYNC_FLAGS = getattr(os, "O_SYNC", 0) | getattr(os, "O_DSYNC", 0)

_descriptors = count(FIRST_DESCRIPTOR)


# --- names ----------------------------------------------------------------------------------------


def abspath(path: object) -> str:
    """The working directory is the root, and there are no links."""
    text = str(path).replace(os.sep, "/")
    parent, root, rest = text.rpartition(DATA_ROOT)
    if parent and os.path.normpath(parent) == os.getcwd():  # as in `Path.cwd() / directory`
        text = root + rest
    return posixpath.normpath(posixpath.join("/", text))


def isdir(path: object) -> bool:
    """Whether a directory has this path."""
    return abspath(path) in _disk().directories


def isfile(path: object) -> bool:
    """Whether a file has this path."""
    parent, name = posixpath.split(abspath(path))
    return isdir(parent) and name in _disk().directories[parent].contents


def exists(path: object) -> bool:
    """Whether anything has this path."""
    return isdir(path) or isfile(path)


def listdir(path: object) -> list[str]:
    """The names in a directory."""
    split = map(posixpath.split, _disk().directories)
    folders = [name for parent, name in split if name and parent == abspath(path)]
    return [*_node(path).contents, *folders]


def makedirs(name: object, mode: int = 0, exist_ok: bool = False) -> None:
    """Create a directory and its parents."""
    if not exists(name):
        makedirs(posixpath.dirname(abspath(name)), mode, exist_ok=True)
        _disk().directories[abspath(name)] = Node({})
    elif not exist_ok:
        raise _error(errno.EEXIST, name)


def unlink(path: object) -> None:
    """Remove a file's name."""
    _node(path)
    directory, name = _locate(path)
    directory.contents = {key: file for key, file in directory.contents.items() if key != name}


def replace(src: object, dst: object) -> None:
    """Rename a file. It takes the new name before it loses the old one, so it always has one."""
    if isdir(src):
        raise Unsupported("renaming a directory")
    if abspath(src) != abspath(dst):
        directory, name = _locate(dst)
        directory.contents = {**directory.contents, name: _node(src)}
        unlink(src)


def stat(path: object) -> os.stat_result:
    """The type and the size of a file, by its path or its descriptor."""
    contents = _node(path).contents
    mode = S_IFREG if isinstance(contents, bytes) else S_IFDIR
    return os.stat_result((mode | 0o700, 0, 0, 1, 0, 0, len(contents), 0, 0, 0))


def truncate(path: object, length: int) -> None:
    """Change the size of a file, by its path or its descriptor."""
    file = _node(path)
    file.contents = file.contents[:length].ljust(length, b"\0")


# --- descriptors ----------------------------------------------------------------------------------


def open_descriptor(path: object, flags: int, mode: int = 0) -> int:
    """`os.open`."""
    if flags & os.O_CREAT and not exists(path):
        directory, name = _locate(path)
        directory.contents = {**directory.contents, name: Node(b"")}
    elif flags & os.O_CREAT and flags & os.O_EXCL:
        raise _error(errno.EEXIST, path)
    elif isdir(path) and flags & (os.O_WRONLY | os.O_RDWR):
        raise _error(errno.EISDIR, path)
    if flags & os.O_TRUNC:
        truncate(path, 0)
    descriptor = next(_descriptors)
    _disk().descriptors[descriptor] = OpenFile(str(path), _node(path), flags)
    return descriptor


def close(descriptor: int) -> None:
    """Forget a descriptor. A finalizer may call this long after its process has ended."""
    if disk := current_disk.get(None):
        disk.descriptors.pop(descriptor, None)


def read(descriptor: int, size: int) -> bytes:
    """Read from the current position."""
    opened = _opened(descriptor)
    data: bytes = opened.node.contents[opened.position : opened.position + size]
    opened.position += len(data)
    return data


def write(descriptor: int, data: bytes) -> int:
    """Write at the current position, or at the end of a file that is open for appending."""
    opened = _opened(descriptor)
    if not opened.flags & (os.O_WRONLY | os.O_RDWR):
        raise _error(errno.EBADF, opened.path)
    old = opened.node.contents
    start = len(old) if opened.flags & os.O_APPEND else opened.position
    opened.position = start + len(data)
    opened.node.contents = old[:start].ljust(start, b"\0") + data + old[opened.position :]
    if opened.flags & SYNC_FLAGS:
        fsync(descriptor)
    return len(data)


def lseek(descriptor: int, offset: int, whence: int) -> int:
    """Move the current position."""
    opened = _opened(descriptor)
    bases = {os.SEEK_SET: 0, os.SEEK_CUR: opened.position, os.SEEK_END: len(opened.node.contents)}
    if bases[whence] + offset < 0:
        raise _error(errno.EINVAL, opened.path)
    opened.position = bases[whence] + offset
    return opened.position


def fsync(descriptor: int | IO[bytes]) -> None:
    """Make a file's present contents durable, or a directory's present names."""
    _disk().wait(_node(descriptor if isinstance(descriptor, int) else descriptor.fileno()))


def is_in_data_directory(path: object) -> bool:
    """Whether a path belongs to the member that is running."""
    disk = current_disk.get(None)
    return disk is not None and f"{abspath(path)}/".startswith(f"{disk.home}/")


def _disk() -> Disk:
    if disk := current_disk.get(None):
        return disk
    raise Unsupported("a disk until a member has started")


def _opened(descriptor: int) -> OpenFile:
    if descriptor not in _disk().descriptors:
        raise _error(errno.EBADF, descriptor)
    return _disk().descriptors[descriptor]


def _node(path: object) -> Node[Any]:
    if isinstance(path, int):
        return _opened(path).node
    if isdir(path):
        return _disk().directories[abspath(path)]
    directory, name = _locate(path)
    if name not in directory.contents:
        raise _error(errno.ENOENT, path)
    return directory.contents[name]


def _locate(path: object) -> tuple[Node[Names], str]:
    parent, name = posixpath.split(abspath(path))
    if not is_in_data_directory(path):
        raise Unsupported("this call on a path outside the member's data directory")
    if not isdir(parent):
        raise _error(errno.ENOENT, path)
    return _disk().directories[parent], name


def _error(code: int, path: object) -> OSError:
    return OSError(code, os.strerror(code), str(path))
