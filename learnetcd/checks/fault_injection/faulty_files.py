"""Faulty files: a disk that is full, slow or broken while a marker file exists.

    touch faults/full           no space is left for any write
    touch faults/failing-sync   a sync ends in an input/output error
    touch faults/slow           a sync takes a third of a second
    rm faults/...               the disk works again

The server itself has no fault injection options. Instead, the `launcher` substitutes these file
objects for the real ones. Every call checks for the marker file, so a test can toggle a fault while
the server is running.
"""

import errno
import os
import time
from enum import Enum
from pathlib import Path

from learnetcd.etcd.storage.files import File
from learnetcd.etcd.storage.real_files import RealFiles

SLOW_S = 0.3


class DiskFault(Enum):
    """The faults of a disk; the value is the name of the marker file."""

    FULL = "full"
    FAILING_SYNC = "failing-sync"
    SLOW = "slow"


class DiskFaultMarkers:
    """A disk's active faults, which are marker files in a folder."""

    def __init__(self, faults: Path) -> None:
        self._paths = {fault: str(faults / fault.value) for fault in DiskFault}

    def has(self, fault: DiskFault) -> bool:
        """Whether the marker file of this fault exists."""
        return os.path.exists(self._paths[fault])

    def raise_if_full(self, path: str) -> None:
        """Raise the error of a full disk, if it is full."""
        if self.has(DiskFault.FULL):
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC), path)


class FaultyFile:
    """An open file on such a disk."""

    def __init__(self, file: File, disk: DiskFaultMarkers) -> None:
        """Wrap `file`, delegating to it unless a fault is active."""
        self._file = file
        self._disk = disk
        self.path = file.path
        self.size = file.size
        self.read = file.read
        self.truncate = file.truncate
        self.lock = file.lock
        self.flock = file.flock
        self.close = file.close

    def write(self, offset: int, data: bytes) -> None:
        """Write, if there is room."""
        self._disk.raise_if_full(self.path)
        self._file.write(offset, data)

    def preallocate(self, size: int) -> None:
        """Reserve space, if there is any."""
        self._disk.raise_if_full(self.path)
        self._file.preallocate(size)

    def sync(self) -> None:
        """Sync, unless the disk is slow or fails."""
        if self._disk.has(DiskFault.FAILING_SYNC):
            raise OSError(errno.EIO, os.strerror(errno.EIO), self.path)
        if self._disk.has(DiskFault.SLOW):
            time.sleep(SLOW_S)
        self._file.sync()


class FaultyFiles(RealFiles):
    """The file system on such a disk."""

    def __init__(self, faults: Path) -> None:
        self._disk = DiskFaultMarkers(faults)

    def open(self, path: str, *, create: bool = False, mode: int = 0o600) -> File:
        """Open for reading and writing."""
        return FaultyFile(super().open(path, create=create, mode=mode), self._disk)
