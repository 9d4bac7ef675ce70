"""A temporary folder that is removed with its process, or, after a SIGKILL, by the next one.

    /tmp/learnetcd-live-k3x9/lock     locked: a process uses the folder
    /tmp/learnetcd-live-p7aa/lock     not locked: its process was killed, and the folder is removed
    /tmp/learnetcd-live-q1zz/         no lock yet: a process is creating it now

A process killed with SIGKILL cannot clean up, but the kernel releases its locks. The next process
can therefore tell an abandoned folder from one that is in use.

Left out: a process killed between creating its folder and locking it leaves an empty folder behind
permanently.

Source: flock(2).
"""

import os
import shutil
import stat
import tempfile
from contextlib import suppress
from pathlib import Path

from learnetcd.util.platforms import IS_UNIX

if IS_UNIX:
    import fcntl

PREFIX = "learnetcd-live-"
LOCK = "lock"
NO_DESCRIPTOR = -1


class TemporaryFolder:
    """A temporary folder that this process holds until it calls `release_and_remove`."""

    def __init__(self) -> None:
        """Create a folder, and remove abandoned ones."""
        remove_abandoned()
        self._descriptor = NO_DESCRIPTOR
        while self._descriptor == NO_DESCRIPTOR:
            self.path = Path(tempfile.mkdtemp(prefix=PREFIX))
            # This fails if another process has just taken the folder for an abandoned one.
            self._descriptor = try_lock(self.path, os.O_CREAT)

    def release_and_remove(self) -> None:
        """Remove the folder."""
        shutil.rmtree(self.path, ignore_errors=True)
        os.close(self._descriptor)


def remove_abandoned() -> None:
    """Remove folders of ours that no process has locked."""
    for folder in Path(tempfile.gettempdir()).glob(f"{PREFIX}*"):
        if not is_owned_by_user(folder):
            continue
        descriptor = try_lock(folder)
        if descriptor != NO_DESCRIPTOR:
            shutil.rmtree(folder, ignore_errors=True)
            os.close(descriptor)


def is_owned_by_user(folder: Path) -> bool:
    """Whether it is a folder of this user: other users may create any name there."""
    with suppress(OSError):
        status = folder.lstat()
        return stat.S_ISDIR(status.st_mode) and status.st_uid == os.getuid()
    return False


def try_lock(folder: Path, flags: int = 0) -> int:
    """Lock a folder and return the lock's descriptor, or `NO_DESCRIPTOR` if that fails."""
    try:
        descriptor = os.open(folder / LOCK, os.O_RDWR | flags, 0o600)
    except OSError:
        return NO_DESCRIPTOR
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        if folder.exists():  # the lock's last holder may have removed it
            return descriptor
    except OSError:
        pass  # another process holds the lock
    os.close(descriptor)
    return NO_DESCRIPTOR
