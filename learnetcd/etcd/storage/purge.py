"""Purge: delete old files once there are enough newer ones.

    wal/   0..  1..  2..  3..  4..  5..  6..      keep 5: delete 0 and 1, unless they are locked
                           ^ the newest snapshot covers everything before this segment

A member could delete every file that its newest snapshot supersedes. It retains a few, because if
that snapshot turns out to be unreadable, it needs an older snapshot and the log that follows it.
Purging starts with the oldest file and stops at the first that is still needed: a locked WAL
segment, or the snapshot that a restart would use.

Each deletion is synced before the next. Otherwise a crash could undo the first but not the second,
leaving a gap in the log.

Differs: when purging old snapshot files, etcd keeps those with the newest names. After a crash, the
log may not refer to those files, so with `--max-snapshots 1` etcd could delete the only valid
snapshot. We keep the files that the log refers to.

Source: etcd 3.4 pkg/fileutil/purge.go, etcdserver/server.go purgeFile (every 30 s).
"""

from learnetcd.etcd.storage import directory as names
from learnetcd.etcd.storage.directory import Directory, SegmentName, SnapshotName
from learnetcd.etcd.storage.errors import FileLockedError
from learnetcd.etcd.storage.files import Files

MAX_WALS = 5
MAX_SNAPSHOTS = 5


def _excess_files[Name: (SegmentName, SnapshotName)](
    oldest_first: list[Name], keep: int
) -> list[Name]:
    """All but the newest `keep` files. As with `--max-wals` and `--max-snapshots`, 0 keeps all."""
    if keep == 0:
        return []
    excess = max(len(oldest_first) - keep, 0)
    return oldest_first[:excess]


def purge_segments(
    files: Files, directory: Directory, first_held: SegmentName, keep: int = MAX_WALS
) -> list[SegmentName]:
    """Delete the oldest WAL segments and return their names.

    `first_held` is the oldest segment that this member still needs and keeps locked.
    """
    deleted = []
    for segment in _excess_files(names.segments(files, directory), keep):
        path = f"{directory.wal}/{segment}"
        if segment >= first_held or not _is_unlocked(files, path):
            break
        files.remove(path)
        files.sync_folder(directory.wal)
        deleted.append(segment)
    return deleted


def _is_unlocked(files: Files, path: str) -> bool:
    """Whether the file is not locked by another process, such as a backup."""
    file = files.open(path)
    try:
        file.lock()
    except FileLockedError:
        return False
    finally:
        file.close()
    return True


def purge_snapshots(
    files: Files, directory: Directory, needed: SnapshotName, keep: int = MAX_SNAPSHOTS
) -> list[SnapshotName]:
    """Delete the oldest snapshot files and return their names."""
    deleted = []
    for name in _excess_files(names.snapshots(files, directory), keep):
        if name >= needed:
            break
        files.remove(f"{directory.snap}/{name}")
        files.sync_folder(directory.snap)
        deleted.append(name)
    return deleted
