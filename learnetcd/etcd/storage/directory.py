"""The data directory's layout: the location, name and permissions of each file.

    DATA/                                                        drwx------
      member/                                                    drwx------
        wal/                                                     drwx------
          0000000000000000-0000000000000000.wal                  -rw-------  SEQUENCE-FIRST INDEX
          0000000000000001-0000000000000045.wal                  -rw-------
          0.tmp                                                  the next segment, in preparation
          0000000000000001-0000000000000045.wal.broken           a copy made before a repair
        snap/                                                    drwx------
          0000000000000002-000000000000000b.snap                 -rw-r--r--  TERM-INDEX
          0000000000000002-000000000000000c.snap.broken          an unreadable snapshot
          db                                                     -rw-------  v3 keys (`backend`)
          000000000000000d.snap.db                               the leader's db (`installation`)
          tmp.db                                                 the next db, in preparation

Each number is written as 16 hexadecimal digits, so sorting by name puts the files in order. Files
with other names are ignored.

The `wal/` directory is created as `wal.tmp/` and renamed once it is complete. A partially created
WAL is therefore never mistaken for a real one, and a new member is simply a member without `wal/`.

`--wal-dir` puts the WAL elsewhere, usually on a dedicated disk where syncs are faster. That
directory takes the place of `wal/` and is created in the same way.

Source: etcd 3.4 wal/util.go, etcdserver/api/snap/snapshotter.go, etcdserver/storage.go.
"""

import posixpath
import re

from learnetcd.etcd.storage.files import Files
from learnetcd.util.fast_dataclass import fast_dataclass

PRIVATE_FOLDER = 0o700

_SEGMENT = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.wal")
_SNAPSHOT = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.snap")


@fast_dataclass(frozen=True, slots=True)
class Directory:
    """The paths within one member's data directory."""

    root: str
    wal_dir: str = ""
    """The WAL directory, if it is not in the default location."""

    @property
    def member(self) -> str:
        """The directory that holds the member's data."""
        return f"{self.root}/member"

    @property
    def wal(self) -> str:
        """The directory of the write-ahead log."""
        return self.wal_dir.rstrip("/") or f"{self.member}/wal"

    @property
    def temporary_wal(self) -> str:
        """The WAL directory's temporary path while it is being created."""
        return f"{self.wal}.tmp"

    @property
    def wal_parent(self) -> str:
        """The parent of the WAL directory."""
        return posixpath.dirname(self.wal) or "."

    @property
    def draft(self) -> Directory:
        """Where a restore or a backup writes, before it renames the result into place."""
        return Directory(
            f"{self.root}/incomplete", f"{self.wal}.incomplete" if self.wal_dir else ""
        )

    @property
    def snap(self) -> str:
        """The directory of snapshot files."""
        return f"{self.member}/snap"

    @property
    def db(self) -> str:
        """The v3 store's database file."""
        return f"{self.snap}/db"

    def received_db(self, index: int) -> str:
        """Where the database of a leader's snapshot waits until it replaces `db`."""
        return f"{self.snap}/{index:016x}.snap.db"


@fast_dataclass(frozen=True, slots=True, order=True)
class SegmentName:
    """The name of a segment, which is one file of the WAL."""

    sequence: int
    """The number of earlier segments."""
    index: int
    """One more than the index of the last entry written before the segment was created."""

    def __str__(self) -> str:
        """The file name."""
        return f"{self.sequence:016x}-{self.index:016x}.wal"


@fast_dataclass(frozen=True, slots=True, order=True)
class SnapshotName:
    """The name of a snapshot file."""

    term: int
    index: int

    def __str__(self) -> str:
        """The file name."""
        return f"{self.term:016x}-{self.index:016x}.snap"


def segments(files: Files, directory: Directory) -> list[SegmentName]:
    """List the WAL segments, oldest first."""
    matches = map(_SEGMENT.fullmatch, _list_names(files, directory.wal))
    return sorted(SegmentName(int(match[1], 16), int(match[2], 16)) for match in matches if match)


def snapshots(files: Files, directory: Directory) -> list[SnapshotName]:
    """List the snapshot files, oldest first."""
    matches = map(_SNAPSHOT.fullmatch, _list_names(files, directory.snap))
    return sorted(SnapshotName(int(match[1], 16), int(match[2], 16)) for match in matches if match)


def _list_names(files: Files, folder: str) -> list[str]:
    return files.names(folder) if files.exists(folder) else []
