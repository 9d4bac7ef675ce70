"""Real files: this machine's disk. No other module in the package makes system calls.

Three operations depend on the operating system:

- `sync`. On Linux we use `fdatasync`, which also persists a changed length. On macOS, `fsync` only
  passes the data to the drive's volatile cache; it takes `F_FULLFSYNC` to wait for stable storage.
- `preallocate`. On Linux, `fallocate` reserves blocks. Elsewhere we only set the file's length, so
  a full disk is not detected until a record is written.
- `lock`. On Linux we use *open file description* locks, as etcd does, so that the two programs
  exclude each other. Elsewhere both use `flock`. Traditional POSIX locks are unsuitable: they
  belong to the process, do not stop it from locking a file twice, and are released when it closes
  any descriptor for the file.

Windows provides none of these interfaces; use WSL there.

Source: etcd 3.4 pkg/fileutil.
"""

import errno
import os
import shutil
import struct
import sys

from learnetcd.etcd.storage.errors import FileLockedError
from learnetcd.etcd.storage.files import File
from learnetcd.util.platforms import IS_UNIX, require_unix

if IS_UNIX:
    import fcntl


class RealFile:
    """An open file."""

    def __init__(self, path: str, descriptor: int) -> None:
        """Use `RealFiles.open`."""
        self.path = path
        self._descriptor = descriptor

    def size(self) -> int:
        """The size in bytes."""
        return os.fstat(self._descriptor).st_size

    def read(self, offset: int, size: int) -> bytes:
        """Read `size` bytes at `offset`, or fewer if the file ends first."""
        size = min(size, max(self.size() - offset, 0))
        pieces = []
        while size and (piece := os.pread(self._descriptor, size, offset)):
            pieces.append(piece)  # Linux reads at most 2 GB at once
            offset += len(piece)
            size -= len(piece)
        return b"".join(pieces)

    def write(self, offset: int, data: bytes) -> None:
        """Write all of `data` at `offset`."""
        rest = memoryview(data)
        while rest:
            written = os.pwrite(self._descriptor, rest, offset)
            offset += written
            rest = rest[written:]

    def preallocate(self, size: int) -> None:
        """Extend the file with zeros and reserve the space."""
        current_size = self.size()
        if size <= current_size:
            return
        if sys.platform == "linux":
            try:
                os.posix_fallocate(self._descriptor, current_size, size - current_size)
            except OSError as error:
                if error.errno not in (errno.EOPNOTSUPP, errno.EINVAL):
                    raise
            else:
                return
        # This operating system or file system cannot reserve blocks, so only set the length.
        os.ftruncate(self._descriptor, size)

    def truncate(self, size: int) -> None:
        """Set the file's length."""
        os.ftruncate(self._descriptor, size)

    def sync(self) -> None:
        """Make the contents and length durable."""
        if sys.platform == "darwin":
            fcntl.fcntl(self._descriptor, fcntl.F_FULLFSYNC)
        elif sys.platform == "linux":
            os.fdatasync(self._descriptor)
        else:
            os.fsync(self._descriptor)

    def lock(self) -> None:
        """Lock the file exclusively until it is closed, or raise `FileLockedError`."""
        set_lock: int | None = getattr(fcntl, "F_OFD_SETLK", None)
        is_linux = sys.platform == "linux"
        if set_lock is None or not is_linux:
            self.flock()
            return
        # struct flock: type, whence, start, length (0 means the whole file), pid (0).
        # The final `0q` adds no field; it pads the struct as a C compiler would.
        whole_file = struct.pack("hhqqi0q", fcntl.F_WRLCK, os.SEEK_SET, 0, 0, 0)
        try:
            fcntl.fcntl(self._descriptor, set_lock, whole_file)
        except BlockingIOError, PermissionError:
            raise FileLockedError(self.path) from None

    def flock(self) -> None:
        """Like `lock`, but using `flock`, as bbolt does."""
        try:
            fcntl.flock(self._descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise FileLockedError(self.path) from None

    def close(self) -> None:
        """Close the file and release its lock."""
        # Never close a descriptor twice: by then, its number may belong to another file.
        descriptor, self._descriptor = self._descriptor, -1
        if descriptor >= 0:
            os.close(descriptor)


class RealFiles:
    """The file system."""

    def open(self, path: str, *, create: bool = False, mode: int = 0o600) -> File:
        """Open a file for reading and writing. With `create`, create it if it is missing."""
        require_unix("Opening a real member's files")
        flags = os.O_RDWR | os.O_CLOEXEC
        if create:
            flags |= os.O_CREAT
        return RealFile(path, os.open(path, flags, mode))

    def read(self, path: str) -> bytes:
        """Read a whole file."""
        with open(path, "rb") as file:
            return file.read()

    def names(self, folder: str) -> list[str]:
        """List a directory's entries, sorted by name."""
        return sorted(os.listdir(folder))

    def exists(self, path: str) -> bool:
        """Whether a file or directory exists at `path`."""
        return os.path.exists(path)

    def make_folder(self, path: str, mode: int) -> None:
        """Create a directory unless it already exists."""
        if not os.path.isdir(path):
            os.mkdir(path, mode)

    def remove(self, path: str) -> None:
        """Remove a file."""
        os.remove(path)

    def remove_folder(self, path: str) -> None:
        """Remove a directory and the files in it."""
        shutil.rmtree(path)

    def rename(self, old: str, new: str) -> None:
        """Atomically rename a file or directory."""
        os.rename(old, new)

    def sync_folder(self, path: str) -> None:
        """Make a directory's entries durable."""
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


class ReadOnlyFiles(RealFiles):
    """The file system, for reading a backup that may be write-protected."""

    def open(self, path: str, *, create: bool = False, mode: int = 0o600) -> File:
        """Open an existing file for reading."""
        require_unix("Opening a real member's files")
        return RealFile(path, os.open(path, os.O_RDONLY | os.O_CLOEXEC))
