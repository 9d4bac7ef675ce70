"""Which of etcd's files a path refers to."""

import codecs
import re
from dataclasses import dataclass
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.text import count, user_path

EXPECTED = (
    "Expected a recording, or etcd's data: a data directory (it contains member/), a WAL folder or "
    ".wal file, or a snapshot (.db or .snap). If it is in an archive, unpack it first."
)

START_BYTES = 8192
BOLT_MAGIC = bytes.fromhex("edda0ced")
BOLT_MAGIC_OFFSETS = (16, 4096 + 16)
"""The magic number follows the header of each of the first two pages."""
WAL_START_OFFSET = 8
WAL_START = bytes.fromhex("080410")
"""The start of a crc record, which follows the first length field of every WAL file."""
SNAPSHOT_START = b"\x08"
"""The protobuf tag of the checksum, which is the first field of a .snap file."""


@dataclass(frozen=True, slots=True)
class DataPaths:
    """The files to read."""

    given: Path
    kind: str
    """What the user named: `data directory`, `WAL folder`, `database` and so on."""
    wal: tuple[Path, ...] = ()
    snapshots: tuple[Path, ...] = ()
    database: Path | None = None

    @property
    def is_data_directory(self) -> bool:
        """Whether these should be all of a member's files."""
        return self.kind == "data directory"

    @property
    def member(self) -> Path:
        """The folder of a data directory that contains `wal/` and `snap/`."""
        return _member_folder(self.given)


def locate(source: str) -> DataPaths | None:
    """Find etcd's files at a path. Return None for anything that may be a recording."""
    path = user_path(source)
    try:
        is_folder = bool(source) and path.is_dir()
        is_file = path.is_file()
    except PermissionError as error:
        raise read_error(error) from None
    except OSError:  # a recording given as a share code is too long for a file name
        return None
    try:
        if is_folder:
            return _locate_in_folder(path)
        if is_file:
            return _identify_file(path)
    except OSError as error:
        raise read_error(error) from None
    return None


def numbers_in_name(path: Path) -> tuple[int, int]:
    """A WAL file's sequence number and first index, or a snapshot's term and index."""
    match = re.match(r"([0-9a-f]{16})-([0-9a-f]{16})", path.name)
    return (int(match[1], 16), int(match[2], 16)) if match else (0, 0)


def read_error(error: OSError) -> UserError:
    """Explain why a file cannot be read."""
    message = f"Cannot read {error.filename or 'the file'}: {error.strerror}."
    if isinstance(error, PermissionError):
        message += " Run this command as its owner, or on a copy."
    return UserError(message)


def _member_folder(folder: Path) -> Path:
    return folder / "member" if (folder / "member").is_dir() else folder


def _locate_in_folder(folder: Path) -> DataPaths:
    member = _member_folder(folder)
    wal = member / "wal"
    snap = member / "snap"
    candidates = (
        DataPaths(
            folder,
            "data directory",
            _numbered_files(wal, ".wal"),
            _numbered_files(snap, ".snap"),
            _find_database(snap),
        ),
        DataPaths(folder, "WAL folder", _numbered_files(folder, ".wal")),
        DataPaths(
            folder,
            "snapshot folder",
            snapshots=_numbered_files(folder, ".snap"),
            database=_find_database(folder),
        ),
    )
    for paths in candidates:
        if paths.wal or paths.snapshots or paths.database:
            return paths
    raise _wrong_folder_error(folder)


def _wrong_folder_error(folder: Path) -> UserError:
    """Suggest what the user may have meant."""
    if backups := [path for path in sorted(folder.iterdir()) if _is_database(path)]:
        newest = max(backups, key=lambda path: path.stat().st_mtime)
        return UserError(
            f"{folder} is a folder with {count(len(backups), 'snapshot')}. Name one of them, such "
            f"as the newest: {newest}"
        )
    hint = ""
    if nearby := sorted(folder.glob("*/member")):
        hint = f" Did you mean {nearby[0].parent}?"
    return UserError(f"{folder} is a folder without etcd's files.{hint} {EXPECTED}")


def _is_database(path: Path) -> bool:
    """Whether a file has bbolt's magic number in either meta page."""
    if not path.is_file():
        return False
    with path.open("rb") as file:
        start = file.read(START_BYTES)
    return any(start.startswith(BOLT_MAGIC, offset) for offset in BOLT_MAGIC_OFFSETS)


def _numbered_files(folder: Path, suffix: str) -> tuple[Path, ...]:
    """The files whose name is two hexadecimal numbers and a suffix, oldest first."""
    number = "[0-9a-f]" * 16
    paths = sorted(folder.iterdir()) if folder.is_dir() else []  # `glob` would hide an error
    return tuple(
        path for path in paths if path.match(f"{number}-{number}{suffix}") and path.is_file()
    )


def _find_database(folder: Path) -> Path | None:
    return folder / "db" if (folder / "db").is_file() else None


def _identify_file(path: Path) -> DataPaths | None:
    """Identify a file, by its contents first, because a backup or recording can have any name."""
    with path.open("rb") as file:
        start = file.read(START_BYTES)
    suffix = Path(path.name.removesuffix(".broken")).suffix  # etcd's mark on a damaged file
    if _is_database(path):
        return DataPaths(path, "database", database=path)
    if start.startswith(WAL_START, WAL_START_OFFSET):
        return DataPaths(path, "WAL file", wal=(path,))
    if not start and (suffix in (".wal", ".snap", ".db") or path.name == "db"):
        raise UserError(f"{path} is empty. If it is a copy or a backup, make it again.")
    if suffix == ".snap" and start.startswith(SNAPSHOT_START):
        return DataPaths(path, "snapshot file", snapshots=(path,))
    if suffix == ".wal" and b"\0" in start:  # a damaged WAL, since text has no zero bytes
        return DataPaths(path, "WAL file", wal=(path,))
    try:
        codecs.utf_8_decode(start)  # unlike `decode`, it lets `start` end inside a character
    except UnicodeDecodeError:
        problem = "is not one of etcd's files, and is not valid UTF-8"
        raise UserError(f"{path} {problem}. {EXPECTED}") from None
    return None
