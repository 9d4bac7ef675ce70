"""Files: the few file system operations that this package needs.

    file = files.open("wal/0.tmp", create=True)
    file.write(0, b"...")                      cached in memory; a power failure may lose it
    file.sync()                                the contents are durable; the name may not be
    files.rename("wal/0.tmp", "wal/1.wal")
    files.sync_folder("wal")                   the name is durable

A file's contents and its directory entry are stored separately, and each needs its own sync. A file
is only guaranteed to survive a crash once both have been synced.

The protocol has two implementations: `real_files` uses this machine's disk, and `memory_files` can
simulate a power failure at any call.

As with Python's own file functions, failures raise `OSError`.
"""

from typing import Protocol


class File(Protocol):
    """An open file."""

    @property
    def path(self) -> str:
        """The path that the file was opened with."""

    def size(self) -> int:
        """The size in bytes."""

    def read(self, offset: int, size: int) -> bytes:
        """Read `size` bytes at `offset`, or fewer if the file ends first."""

    def write(self, offset: int, data: bytes) -> None:
        """Write all of `data` at `offset`."""

    def preallocate(self, size: int) -> None:
        """Extend the file with zeros and reserve the space. Never shrinks the file.

        Preallocation detects a full disk now rather than in the middle of a record. It also makes
        later syncs cheaper: the length no longer changes, so they only need to write the data.
        """

    def truncate(self, size: int) -> None:
        """Set the file's length."""

    def sync(self) -> None:
        """Make the contents and length durable. After an error, the state on disk is unknown."""

    def lock(self) -> None:
        """Lock the file exclusively until it is closed, or raise `FileLockedError`."""

    def flock(self) -> None:
        """Lock the file with `flock`. The two kinds of lock are independent of each other."""

    def close(self) -> None:
        """Close the file and release its lock."""


class Files(Protocol):
    """A file system. Paths use forward slashes."""

    def open(self, path: str, *, create: bool = False, mode: int = 0o600) -> File:
        """Open a file for reading and writing. With `create`, create it if it is missing."""

    def read(self, path: str) -> bytes:
        """Read a whole file."""

    def names(self, folder: str) -> list[str]:
        """List a directory's entries, sorted by name."""

    def exists(self, path: str) -> bool:
        """Whether a file or directory exists at `path`."""

    def make_folder(self, path: str, mode: int) -> None:
        """Create a directory unless it already exists."""

    def remove(self, path: str) -> None:
        """Remove a file."""

    def remove_folder(self, path: str) -> None:
        """Remove a directory and the files in it."""

    def rename(self, old: str, new: str) -> None:
        """Atomically rename a file or directory."""

    def sync_folder(self, path: str) -> None:
        """Make a directory's entries durable."""
