"""Read the files of a submission into memory, from folders and from the archives in them.

    read_files([Path("ann.zip")])       {PurePosixPath("ann.zip/ann/assignment.json"): b"{...", ...}

Nothing is extracted to disk, and the paths are relative and contain no `..`. Links are left out,
because they could point to the teacher's files.
"""

from __future__ import annotations

import bz2
import gzip
import lzma
import os
import re
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Sequence
from functools import partial
from io import BytesIO
from pathlib import Path, PurePosixPath
from typing import IO

from learnetcd.errors import UserError
from learnetcd_lessons.assignments.sender import split_platform_name

Files = dict[PurePosixPath, bytes | None]
"""The contents by path, or None for a file that is too large, unreadable or of another kind."""

SUFFIXES = (".json", ".py", ".recording", ".txt")
ARCHIVE = re.compile(r"\.(zip|tgz|tar|tar\.(gz|bz2|xz))$", re.IGNORECASE)
IGNORED = re.compile(
    r"\..*|__MACOSX|__pycache__|site-packages|venv|node_modules|Thumbs\.db|desktop\.ini"
)
MAX_FILE_BYTES = 4 << 20
MAX_TOTAL_BYTES = 64 << 20
MIN_FILE_BYTES = 8 << 10
"""Each file and folder counts as at least this much, which limits their number."""
MAX_FOLDER_DEPTH = 16
MAX_ARCHIVE_DEPTH = 3
DAMAGE = (zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError, EOFError, OSError)


def read_files(paths: Sequence[Path]) -> Files:
    """Read folders, archives and single files; raise `UserError` if they exceed a limit."""
    reader = Reader()
    for path in paths:
        if not path.exists():
            raise UserError(f"{path} does not exist.")
        own_name = split_platform_name(path.name)[1]
        name = own_name if own_name[:1].isalnum() else path.name
        reader.add_path(PurePosixPath("" if path.is_dir() else name), path)
    return reader.files


class Reader:
    """Collects the files of one submission, within the limits."""

    def __init__(self) -> None:
        self.files: Files = {}
        self.total_bytes = 0

    def add_path(self, name: PurePosixPath, path: Path) -> None:
        """Add a file or a folder from the disk."""
        self._count(name, MIN_FILE_BYTES)
        if not os.access(path, os.R_OK):
            self._skip(name, "no permission to read it")
        elif path.is_file():
            self._add_file(name, path.stat().st_size, lambda: path.open("rb"), 0)
        elif path.is_dir() and not os.path.exists(path / "pyvenv.cfg"):
            for child in sorted(path.iterdir()):
                if child.is_symlink():
                    self._skip(name / child.name, "a link")
                elif not IGNORED.fullmatch(child.name):
                    self.add_path(name / child.name, child)

    def _add_file(
        self, name: PurePosixPath, size: int, open_: Callable[[], IO[bytes] | None], depth: int
    ) -> None:
        is_archive = ARCHIVE.search(name.name)
        if not is_archive and name.suffix.lower() not in SUFFIXES:
            self.files[name] = None
            return
        if size > (limit := MAX_TOTAL_BYTES if is_archive else MAX_FILE_BYTES):
            self._skip(name, f"over the limit of {limit >> 20} MB")
            return
        self._count(name, size)
        with open_() or BytesIO() as file:
            data = file.read(size)
        if not is_archive:
            while self.files.setdefault(name, data) != data:  # it was uploaded twice
                name = "again" / name
        elif depth == MAX_ARCHIVE_DEPTH:
            self._skip(name, f"over the limit of {MAX_ARCHIVE_DEPTH} nested archives")
        else:
            try:
                (self._add_zip if data.startswith(b"PK") else self._add_tar)(name, data, depth + 1)
            except (*DAMAGE, RuntimeError):  # `zipfile` raises this for a password
                self._skip(name, "corrupt, encrypted or in an unknown format")

    def _skip(self, name: PurePosixPath, reason: str) -> None:
        self.files[name.parent / f"{name.name} ({reason})"] = None

    def _add_zip(self, name: PurePosixPath, data: bytes, depth: int) -> None:
        with zipfile.ZipFile(BytesIO(data)) as archive:
            for entry in archive.infolist():
                if entry.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                    raise zipfile.BadZipFile  # `zipfile` unpacks other methods without a limit
                is_link = entry.external_attr >> 28 == 0o12
                if (path := self._entry_path(name, entry.filename)) and not is_link:
                    self._add_file(path, entry.file_size, partial(archive.open, entry), depth)

    def _add_tar(self, name: PurePosixPath, data: bytes, depth: int) -> None:
        for magic, module in ((b"\x1f\x8b", gzip), (b"BZh", bz2), (b"\xfd7zXZ", lzma)):
            if data.startswith(magic):
                data = module.open(BytesIO(data)).read(MAX_TOTAL_BYTES + 1)
                self._count(name, len(data))
                break
        with tarfile.open(fileobj=BytesIO(data), mode="r:") as archive:
            for entry in archive:
                if entry.isfile() and (path := self._entry_path(name, entry.name)):
                    self._add_file(path, entry.size, partial(archive.extractfile, entry), depth)

    def _entry_path(self, archive: PurePosixPath, entry: str) -> PurePosixPath | None:
        *folders, file = re.split(r"[/\\]", entry)
        parts = [*(part for part in folders if part.strip(".")), file]
        if not file or any(map(IGNORED.fullmatch, parts)):
            return None
        self._count(path := archive.joinpath(*parts), MIN_FILE_BYTES)
        return path

    def _count(self, name: PurePosixPath, size: int) -> None:
        self.total_bytes += size
        if self.total_bytes > MAX_TOTAL_BYTES:
            limit = f"{MAX_TOTAL_BYTES >> 20} MB unpacked, or {MAX_TOTAL_BYTES // MIN_FILE_BYTES}"
            raise UserError(f"It is too large: the limit is {limit} files.")
        if len(name.parts) > MAX_FOLDER_DEPTH:
            raise UserError(f"{name} is too deep: the limit is {MAX_FOLDER_DEPTH} folders.")
