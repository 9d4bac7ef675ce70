"""Open a snapshot file read-only, and check it before a command relies on it.

A snapshot is a member's database, followed by its SHA-256 checksum. A copy of `member/snap/db` has
no checksum, so only its structure can be checked.

    |  pages of 4 KiB ...................................  |  32 bytes  |

Source: etcd 3.6 etcdutl/snapshot/v3_snapshot.go.

Differs: `snapshot status` verifies the checksum. etcdutl does so only on restore, so it reports a
status for a backup that it cannot restore.
"""

import os
import re
import struct
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from hashlib import sha256
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.storage.backend import MemoryDatabase
from learnetcd.etcd.storage.bolt.free_pages import find_free_pages
from learnetcd.etcd.storage.bolt.meta import MAGIC, PAGE_BYTES, Readable, newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.real_files import ReadOnlyFiles
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.wire.protobuf import MalformedMessageError

BLOCK_BYTES = 512
"""A database's size is a multiple of this, so the file size reveals whether a checksum follows."""
CHUNK_BYTES = 1 << 20
MAGIC_OFFSETS = (16, PAGE_BYTES + 16)
"""bbolt's magic number follows the header of each of the two meta pages."""
JSON_OBJECT = re.compile(rb"(\xef\xbb\xbf|\xff\xfe)?\s*\{")
"""An editor may have put a byte order mark before it."""


@contextmanager
def open_database(path: str) -> Iterator[Readable]:
    """Yield a file that begins like a database. Errors in reading it become `UserError`s."""
    try:
        data = _read_unless_seekable(path)
        if data is not None:
            with report_corrupt_records(path):
                yield _check_format(MemoryDatabase(data, path))
        else:
            with closing(ReadOnlyFiles().open(path)) as file, report_corrupt_records(path):
                yield _check_format(file)
    except OSError as failure:
        raise UserError(f"open {path}: {str(failure.strerror).lower()}") from None


def is_tiny_backup(path: str) -> bool:
    """Whether a file is JSON, like a backup of the tiny edition. A database begins with zeros."""
    if host().simulated_file(path) is not None or not os.path.isfile(path):
        return False
    with suppress(OSError), open(path, "rb") as file:
        return bool(JSON_OBJECT.match(file.read(BLOCK_BYTES)))
    return False


def _read_unless_seekable(path: str) -> bytes | None:
    """Return all of a simulated file or a pipe, or None for a file that can be read in place."""
    data = host().simulated_file(path)
    if data is not None:
        return data
    if Path(path).is_dir():
        raise UserError(f"{path} is a directory. A member's database is its member/snap/db.")
    if Path(path).is_fifo():  # as in `<(gunzip -c backup.db.gz)`
        return Path(path).read_bytes()
    return None


@contextmanager
def report_corrupt_records(path: str) -> Iterator[None]:
    """Report a record that cannot be decoded as an error in the file."""
    try:
        yield
    except (MalformedMessageError, struct.error) as failure:
        raise CorruptDataError(path, None, f"a record is corrupt: {failure}") from None


def _check_format(file: Readable) -> Readable:
    """Return the file if it has bbolt's magic number; otherwise raise `UserError`."""
    if not file.size():
        raise UserError(f"{file.path} is empty. If it is a copy or a backup, make it again.")
    if JSON_OBJECT.match(file.read(0, BLOCK_BYTES)):
        raise UserError(
            f"{file.path} is JSON, not an etcd database. If it is a backup of the tiny edition, "
            "give its path to `snapshot status` or `snapshot restore`."
        )
    magic = MAGIC.to_bytes(4, "little")
    if all(file.read(offset, len(magic)) != magic for offset in MAGIC_OFFSETS):
        raise UserError(f"{file.path} is not an etcd database. If it is an archive, unpack it.")
    return file


def check_structure(file: Readable) -> ReadTransaction:
    """Check that no page is missing or used twice, and return a view of the database."""
    reader = ReadTransaction(file, file.path, newest_meta(file))
    find_free_pages(reader)  # walks all trees, and raises if a page is missing or used twice
    if buckets.META not in dict(reader.root.buckets()):
        raise UserError(f"{file.path} is a bbolt file, but not an etcd database.")
    return reader


def database_size(file: Readable) -> int:
    """The size without the checksum."""
    return file.size() - file.size() % BLOCK_BYTES


def has_checksum(file: Readable) -> bool:
    """Whether anything follows the database."""
    return database_size(file) < file.size()


def checksum_error(file: Readable) -> str:
    """Describe how the file differs from its checksum; "" if it matches or has none."""
    if not has_checksum(file):
        return ""
    size = database_size(file)
    actual = sha256()
    expected = file.read(size, BLOCK_BYTES)
    if len(expected) != actual.digest_size:
        return f"{file.path} is truncated or corrupt: it does not end with a whole checksum"
    for offset in range(0, size, CHUNK_BYTES):
        actual.update(file.read(offset, min(CHUNK_BYTES, size - offset)))
    if actual.digest() == expected:
        return ""
    return f"expected sha256 {expected.hex()}, got {actual.hexdigest()}: {file.path} is corrupt"
