"""Read the files of a submission into memory, from folders and from the archives in them.

    read_files([Path("ann.zip")])       {PurePosixPath("ann.zip/ann/assignment.json"): b"{...", ...}

Nothing is extracted to disk, and the paths are relative and contain no `..`. Links are left out,
because they could point to the teacher's files. So are Python environments, which count toward no
limit but that on the size of an archive.
"""

import lzma
import os
import re
import stat
import struct
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from io import SEEK_SET, BytesIO, RawIOBase
from pathlib import Path, PurePosixPath
from typing import IO, Literal, cast

from learnetcd.errors import UserError
from learnetcd.util import input_limits
from learnetcd_lessons.assignments.sender import split_platform_name

Files = dict[PurePosixPath, bytes | None]
"""The contents by path, or None for a file that is too large, unreadable or of another kind."""

SUFFIXES = (".json", ".py", ".recording", ".txt")
ARCHIVE = re.compile(r"\.(zip|tgz|tar|tar\.(gz|bz2|xz))$", re.IGNORECASE)
IGNORED = re.compile(
    r"\..*|__MACOSX|__pycache__|site-packages|venv|node_modules|Thumbs\.db|desktop\.ini"
)
ENVIRONMENT_MARKERS = ("pyvenv.cfg", "conda-meta")
MAX_ARCHIVE_BYTES = input_limits.SUBMITTED_ARCHIVE.maximum
MAX_FILE_BYTES = input_limits.SUBMITTED_FILE.maximum
MAX_TOTAL_BYTES = input_limits.SUBMISSION.maximum
MIN_FILE_BYTES = 8 << 10
"""Each file and folder counts as at least this much, which limits their number."""
MAX_FOLDER_DEPTH = input_limits.SUBMITTED_FOLDERS.maximum
MAX_ARCHIVE_DEPTH = input_limits.SUBMITTED_ARCHIVES.maximum
DAMAGE = (
    zipfile.BadZipFile,
    tarfile.TarError,
    zlib.error,
    lzma.LZMAError,
    struct.error,
    EOFError,
    OSError,
    OverflowError,
    ValueError,
    RuntimeError,  # `zipfile` raises this for a password
)
"""The errors that reading a damaged file or archive can raise."""


def read_files(paths: Sequence[Path]) -> Files:
    """Read folders, archives and single files; raise `UserError` if they exceed a limit."""
    reader = Reader()
    for path in paths:
        if not path.exists():
            raise UserError(f"{path} does not exist.")
        reader.add_path(name_in_submission(path), path)
    return reader.files


def name_in_submission(path: Path) -> PurePosixPath:
    """Return a file's name without a platform's prefix. A folder becomes the submission's root."""
    if path.is_dir():
        return PurePosixPath()
    _, own_name = split_platform_name(path.name)
    name = own_name if own_name[:1].isalnum() else path.name
    return PurePosixPath(name)


class Reader:
    """Collects the files of one submission, within the limits.

    In its methods, `name` is a path within the submission, and `depth` counts the archives that
    have been opened on the way to it.
    """

    def __init__(self) -> None:
        self.files: Files = {}
        self.total_bytes = 0

    def add_path(self, name: PurePosixPath, path: Path) -> None:
        """Add a file or a folder from the disk."""
        self._charge(name, MIN_FILE_BYTES)
        if not os.access(path, os.R_OK):
            self._skip(name, "no permission to read it")
        elif path.is_file():
            self._add_file(name, path.stat().st_size, lambda: path.open("rb"), depth=0)
        elif path.is_dir() and not is_environment(path):
            for child in sorted(path.iterdir()):
                if child.is_symlink():
                    self._skip(name / child.name, "a link")
                elif not IGNORED.fullmatch(child.name):
                    self.add_path(name / child.name, child)

    def _add_file(
        self, name: PurePosixPath, size: int, open_: Callable[[], IO[bytes] | None], depth: int
    ) -> None:
        """Add a file, or the files in it if it is an archive."""
        is_archive = bool(ARCHIVE.search(name.name))
        if not is_archive and name.suffix.lower() not in SUFFIXES:
            self.files[name] = None
            return
        if reason := _exceeded_limit(size, is_archive, depth):
            self._skip(name, reason)
            return
        try:
            with open_() or BytesIO() as file:  # `tarfile` gives None for an entry without data
                if is_archive and depth == 0:  # an archive on disk need not fit in memory
                    self._add_archive(name, file, depth + 1)
                    return
                self._charge(name, size)
                data = file.read(size)
            if is_archive:
                self._add_archive(name, BytesIO(data), depth + 1)
                return
        except DAMAGE:
            self._skip(name, "corrupt, encrypted, too large or in an unknown format")
            return
        while name in self.files and self.files[name] != data:  # it was uploaded twice
            name = "again" / name
        self.files[name] = data

    def _skip(self, name: PurePosixPath, reason: str) -> None:
        """List a file as unread. The reason goes into its name, which messages to teachers show."""
        self.files[name.parent / f"{name.name} ({reason})"] = None

    def _add_archive(self, name: PurePosixPath, file: IO[bytes], depth: int) -> None:
        """Add an archive's files. Its contents tell its format, whatever its name says."""
        limit = MAX_ARCHIVE_BYTES if depth == 1 else MAX_TOTAL_BYTES
        try:
            archive = LimitedTar.open(fileobj=file, max_position=limit)  # type: ignore[call-overload]
        except tarfile.ReadError:
            self._add_zip(name, cast(IO[bytes], LimitedFile(file, limit)), depth)
        else:
            self._add_tar(name, archive, depth)

    def _add_zip(self, name: PurePosixPath, file: IO[bytes], depth: int) -> None:
        with zipfile.ZipFile(file) as archive:
            environments = find_environments(archive.namelist())
            for entry in archive.infolist():
                if entry.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                    raise zipfile.BadZipFile  # `zipfile` unpacks other methods without a limit
                unix_mode = entry.external_attr >> 16
                path = self._admit_entry(name, entry.filename, environments)
                if path and not stat.S_ISLNK(unix_mode):
                    self._add_file(path, entry.file_size, partial(archive.open, entry), depth)

    def _add_tar(self, name: PurePosixPath, archive: tarfile.TarFile, depth: int) -> None:
        with archive:
            entries = list[tarfile.TarInfo]()
            try:
                entries.extend(archive)
            finally:  # the files before any damage are still read
                environments = find_environments(entry.name for entry in entries)
                for entry in entries:
                    if not entry.isfile():
                        continue
                    if path := self._admit_entry(name, entry.name, environments):
                        self._add_file(path, entry.size, partial(archive.extractfile, entry), depth)
        if depth > 1:  # or many small archives could each take long to unpack
            self._charge(name, archive.offset)

    def _admit_entry(
        self, archive: PurePosixPath, entry: str, environments: set[tuple[str, ...]]
    ) -> PurePosixPath | None:
        """Charge for an archive's entry and return its path, or None if it is left out."""
        parts = split_entry(entry)
        is_folder = not parts[-1]  # its name ends with a slash
        if is_folder or any(map(IGNORED.fullmatch, parts)):
            return None
        if any(parts[:length] in environments for length in range(1, MAX_FOLDER_DEPTH)):
            return None
        path = archive.joinpath(*parts)
        self._charge(path, MIN_FILE_BYTES)
        return path

    def _charge(self, name: PurePosixPath, size: int) -> None:
        """Add to the total size; raise `UserError` if it or the depth of `name` is too great."""
        self.total_bytes += size
        if self.total_bytes > MAX_TOTAL_BYTES:
            max_files = MAX_TOTAL_BYTES // MIN_FILE_BYTES
            limit = f"{_megabytes(MAX_TOTAL_BYTES)} unpacked, or {max_files} files"
            raise UserError(f"It is too large: the limit is {limit}.")
        if len(name.parts) > MAX_FOLDER_DEPTH:
            raise UserError(f"{name} is too deep: the limit is {MAX_FOLDER_DEPTH} folders.")


class LimitedTar(tarfile.TarFile):
    """A tar archive whose limits apply after decompression."""

    def __init__(
        self, name: str, mode: Literal["r"], file: IO[bytes], *, max_position: int
    ) -> None:
        super().__init__(name, mode, cast(IO[bytes], LimitedFile(file, max_position)))


class LimitedFile(RawIOBase):
    """An archive file with two limits: how far it may seek, and how many bytes it may read."""

    def __init__(self, file: IO[bytes], max_position: int) -> None:
        self.file = file
        self.max_position = max_position
        self.bytes_left = 2 * MAX_TOTAL_BYTES

    def read(self, size: int = -1) -> bytes:
        """Read, within the limit."""
        if size < 0 or size > self.bytes_left:
            size = self.bytes_left + 1  # one more byte shows whether the limit is exceeded
        data = self.file.read(size)
        self.bytes_left -= len(data)
        if self.bytes_left < 0:
            limit = _megabytes(MAX_TOTAL_BYTES)
            raise UserError(f"It is too large: the limit is {limit} unpacked.")
        return data

    def seek(self, offset: int, whence: int = SEEK_SET) -> int:
        """Skip, within the limit. A compressed file has to unpack what it skips."""
        if offset > self.max_position:
            raise OverflowError  # counts as `DAMAGE`, so the other files are still read
        return self.file.seek(offset, whence)

    def tell(self) -> int:
        """Return the position."""
        return self.file.tell()

    def seekable(self) -> bool:
        """Say that `seek` works."""
        return True


def _exceeded_limit(size: int, is_archive: bool, depth: int) -> str:
    """Say which limit keeps a file from being read, or return ""."""
    if not is_archive:
        max_bytes = MAX_FILE_BYTES
    elif depth == 0:
        max_bytes = MAX_ARCHIVE_BYTES
    else:
        max_bytes = MAX_TOTAL_BYTES  # a nested archive is read into memory
    if size > max_bytes:
        return f"over the limit of {_megabytes(max_bytes)}"
    if is_archive and depth == MAX_ARCHIVE_DEPTH:
        return f"over the limit of {MAX_ARCHIVE_DEPTH} nested archives"
    return ""


def _megabytes(size: int) -> str:
    megabytes = size >> 20
    return f"{megabytes:,} MiB"


def split_entry(entry: str) -> tuple[str, ...]:
    """Split the name of an archive's entry, and leave out `.` and `..`."""
    *folders, file = re.split(r"[/\\]", entry)
    return (*(part for part in folders if part.strip(".")), file)


def find_environments(entries: Iterable[str]) -> set[tuple[str, ...]]:
    """Return the folders of an archive that are Python environments, whatever their names."""
    environments = set()
    for parts in map(split_entry, entries):
        for marker in ENVIRONMENT_MARKERS:
            if marker in parts:
                environments.add(parts[: parts.index(marker)])
    return environments


def is_environment(folder: Path) -> bool:
    """Whether a folder on disk is a Python environment."""
    return any(os.path.exists(folder / marker) for marker in ENVIRONMENT_MARKERS)
