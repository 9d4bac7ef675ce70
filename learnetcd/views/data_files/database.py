"""Reading a `db` file or a saved snapshot without a lock.

A running etcd reuses the pages of a commit once the next commit is complete. We therefore read in
short batches, and repeat a batch if a commit completed during it. A stored version never changes,
so the batches fit together, except that a compaction may remove versions in between.
"""

import io
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import BinaryIO

from learnetcd.errors import UserError
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.storage import backend, versions
from learnetcd.etcd.storage.bolt.free_pages import find_free_pages
from learnetcd.etcd.storage.bolt.meta import newest_meta, read_meta
from learnetcd.etcd.storage.bolt.page import BRANCH, FREE_LIST, HEADER, LEAF, Child
from learnetcd.etcd.storage.bolt.read_transaction import MAX_DEPTH, ReadTransaction
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.store_v3.revision import Revision, read_revision
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.views.data_files.findings import Damage, ReadingProgress
from learnetcd.views.data_files.key_index import KeyIndex
from learnetcd.views.data_files.membership import parse_member
from learnetcd.views.data_files.records import INVALID_CONTENT, check_trees, decode_version

BATCH_BYTES = 128 * 1024
MAX_ATTEMPTS = 1000
HASH_CHUNK_BYTES = 1024 * 1024
SECTOR_BYTES = 512
"""Every page size is a multiple of this."""
CHECKSUM_BYTES = 32
"""`etcdctl snapshot save` appends a SHA-256 checksum to the pages."""

PAGE_TYPES = BRANCH | LEAF | FREE_LIST
"""bbolt tests these bits, and ignores the others."""
CANNOT_OPEN = "cannot open database"
USE_OTHER_META = (
    "Check the disk, unless the machine has crashed. etcd uses the other page, which may be one "
    "commit older, and catches up from the WAL."
)


class BusyError(UserError):
    """A running member committed during every attempt to read."""


class ReadOnlyFile:
    """An open file, as bolt's reader expects it."""

    def __init__(self, path: Path, file: BinaryIO) -> None:
        """The file must be unbuffered, so that each read sees its current contents."""
        self.path = str(path)
        self._file = file

    def size(self) -> int:
        """The size in bytes."""
        return self._file.seek(0, io.SEEK_END)

    def read(self, offset: int, size: int) -> bytes:
        """Read `size` bytes at `offset`, or fewer if the file ends first."""
        self._file.seek(offset)
        return self._file.read(size)


class DatabaseIndex:
    """What a database contains, apart from the values."""

    def __init__(self, path: Path) -> None:
        """Start empty; `read` fills it."""
        self.path = path
        self.keys = KeyIndex("revision", self._load)
        self.size = 0
        self.revision = 0
        self.applied_index = 0
        self.leases = 0
        self.users = 0
        self.used_bytes = self.free_bytes = 0
        """The bytes in used and free pages; 0 if a running member kept them from being counted."""
        self.is_auth_enabled = False
        self.cluster_version = ""
        self.release = versions.UNKNOWN
        self.alarms: list[AlarmMember] = []
        self.members: list[ClusterMember] = []
        self.removed_ids: set[int] = set()
        self.damage: list[Damage] = []
        self.has_header = False
        """Whether the file is intact enough for the figures above."""
        self.is_checked = False
        """Whether every page and record was found valid. A running member may prevent that."""
        self.has_checksum = False
        self.has_changed = False
        """Whether a running member committed while the file was read."""

    def read(self, progress: ReadingProgress) -> None:
        """Read the file, as far as it is intact."""
        with self.path.open("rb", buffering=0) as stream:
            file = ReadOnlyFile(self.path, stream)
            try:
                first_meta = newest_meta(file)
                self._verify_checksum(file, progress)
                last_key = _read_consistently(file, self._read_header)
                self.has_header = True
                self._read_versions(file, last_key, progress)
                self._check_pages(file, progress)
                self.has_changed = newest_meta(file) != first_meta
            except CorruptDataError as error:
                damage = Damage("corruption", self.path, error.offset, error.reason)
                self.damage.append(replace(damage, symptom=_symptom(file, error)))
            except INVALID_CONTENT:  # its message may quote keys and values
                self.damage.append(Damage("corruption", self.path, None, "a record is invalid"))

    def _verify_checksum(self, file: ReadOnlyFile, progress: ReadingProgress) -> None:
        self.size = file.size()
        trailing_bytes = self.size % SECTOR_BYTES
        self.has_checksum = trailing_bytes == CHECKSUM_BYTES
        if self.has_checksum:
            progress.task = "Verifying the checksum"
            end = self.size - CHECKSUM_BYTES
            if _hash_up_to(file, end, progress) != file.read(end, CHECKSUM_BYTES):
                reason = "its SHA-256 checksum does not match its contents"
                self.damage.append(Damage("corruption", self.path, None, reason))
        elif trailing_bytes:
            reason = "the file ends in the middle of a page or of its checksum"
            self.damage.append(Damage("corruption", self.path, self.size, reason))

    def _read_header(self, tx: ReadTransaction) -> bytes:
        """Read everything except the versions, and return the last version's database key."""
        names = {name for name, _ in tx.root.buckets()}
        if names and not names & {buckets.KEY, buckets.META, backend.MEMBERS}:
            raise UserError(f"{self.path} is a bbolt database, but it has none of etcd's buckets.")
        self.release = versions.read_release(tx)
        meta = dict(tx.bucket(buckets.META).items())
        stored_index = meta.get(buckets.CONSISTENT_INDEX, b"")
        self.applied_index = int.from_bytes(stored_index[:8], "big")  # a 64-bit number
        compactions = (
            meta.get(buckets.SCHEDULED_COMPACTION),
            meta.get(buckets.FINISHED_COMPACTION),
        )
        self.keys.compacted = max((_main_revision(key) for key in compactions if key), default=0)
        self.leases = sum(1 for _ in tx.bucket(buckets.LEASE).items())
        self.users = sum(1 for _ in tx.bucket(buckets.USERS).items())
        self.is_auth_enabled = tx.bucket(buckets.AUTH).get(buckets.AUTH_ENABLED) == b"\1"
        self.alarms = [AlarmMember.decode(key) for key, _ in tx.bucket(buckets.ALARM).items()]
        self._read_cluster(tx)
        last_key = _last_key(tx)
        last_revision = _main_revision(last_key) if last_key else 0
        self.revision = max(1, self.keys.compacted, last_revision)
        return last_key

    def _read_cluster(self, tx: ReadTransaction) -> None:
        version = tx.bucket(backend.CLUSTER).get(b"clusterVersion") or b""
        self.cluster_version = version.decode(errors="replace")
        self.members = [
            parse_member(int(key, 16), value) for key, value in tx.bucket(backend.MEMBERS).items()
        ]
        self.removed_ids = {int(key, 16) for key, _ in tx.bucket(backend.REMOVED).items()}

    def _read_versions(
        self, file: ReadOnlyFile, last_key: bytes, progress: ReadingProgress
    ) -> None:
        progress.task = "Reading the database"
        previous = b""
        bytes_read = 0
        while batch := _read_consistently(file, partial(_read_batch, previous, last_key)):
            for key, value in batch:
                if key <= previous:
                    raise CorruptDataError(file.path, None, "its revisions are out of order")
                (main, sub), is_tombstone = read_revision(key)
                kv = decode_version(key, value)
                if kv.key:  # `etcdutl snapshot restore --bump-revision` adds an empty record
                    size = None if is_tombstone else len(kv.value)
                    self.keys.add(main, sub, kv.key, size)
                previous = key
                bytes_read += len(key) + len(value)
            # Bytes alone would understate the progress in a file with many free pages.
            by_revision = (main - self.keys.compacted) / max(1, self.revision - self.keys.compacted)
            progress.fraction = max(bytes_read / self.size, by_revision)

    def _check_pages(self, file: ReadOnlyFile, progress: ReadingProgress) -> None:
        """Walk every tree, as etcd does when it starts, and count the pages that none reaches."""
        progress.task = "Checking the pages"
        meta = newest_meta(file)
        for offset in (0, meta.page_bytes):
            if self.size and not read_meta(file, offset):
                reason = "one of its two meta pages is invalid"
                self.damage.append(Damage("torn write", self.path, offset, reason, USE_OTHER_META))
        with suppress(BusyError):
            self.used_bytes, self.free_bytes = _read_consistently(file, _measure, attempts=3)
            _read_consistently(file, check_trees, attempts=2)
            self.is_checked = True

    def _load(self, main: int, sub: int) -> KeyValue | None:
        """Read one version again. Return None if it is gone or unreadable."""
        key = Revision(main, sub).encode()

        def find(tx: ReadTransaction) -> KeyValue | None:
            # A range, because a tombstone's key has a `t` after the revision.
            for _, value in tx.bucket(buckets.KEY).items(key, key + b"\xff"):
                return KeyValue.decode(value)
            return None

        with (
            suppress(OSError, UserError, *INVALID_CONTENT),
            self.path.open("rb", buffering=0) as stream,
        ):
            return _read_consistently(ReadOnlyFile(self.path, stream), find)
        return None


def _hash_up_to(file: ReadOnlyFile, end: int, progress: ReadingProgress) -> bytes:
    checksum = sha256()
    for offset in range(0, end, HASH_CHUNK_BYTES):
        checksum.update(file.read(offset, min(HASH_CHUNK_BYTES, end - offset)))
        progress.fraction = offset / end
    return checksum.digest()


def _symptom(file: ReadOnlyFile, error: CorruptDataError) -> str:
    """Return part of the error with which etcd fails on this damage, or "" if unknown."""
    if error.offset == 0:
        return CANNOT_OPEN
    header = file.read(error.offset, HEADER.size) if error.offset else b""
    if len(header) != HEADER.size:
        return ""
    # When bbolt opens a file, it checks the type of every page in use.
    _, flags, *_ = HEADER.unpack(header)
    return "" if flags & PAGE_TYPES else "freepages: failed to get all reachable pages"


def _read_consistently[Result](
    file: ReadOnlyFile, read: Callable[[ReadTransaction], Result], attempts: int = MAX_ATTEMPTS
) -> Result:
    """Repeat `read` until no commit overlaps it. Only then does its result or its error count."""
    for _ in range(attempts):
        meta = newest_meta(file)
        try:
            result = read(ReadTransaction(file, file.path, meta))
        except (CorruptDataError, *INVALID_CONTENT):
            if newest_meta(file) == meta:
                raise
        else:
            if newest_meta(file) == meta:
                return result
    raise BusyError(
        f"{file.path} changes too quickly to be read. Use a copy from `etcdctl snapshot save`."
    )


def _measure(tx: ReadTransaction) -> tuple[int, int]:
    """The bytes in used pages and in free pages."""
    free = find_free_pages(tx).count * tx.meta.page_bytes
    return tx.size - free, free


def _read_batch(after: bytes, last: bytes, tx: ReadTransaction) -> list[tuple[bytes, bytes]]:
    """Read about `BATCH_BYTES` of the versions whose database keys follow `after`, up to `last`."""
    batch = []
    size = 0
    for key, value in tx.bucket(buckets.KEY).items(after + b"\0"):
        # A key beyond `last` that comes before it may be out of order, so let the caller see it.
        is_past_end = key > last and after >= last
        if size >= BATCH_BYTES or is_past_end:
            break
        batch.append((key, value))
        after = key
        size += len(key) + len(value)
    return batch


def _last_key(tx: ReadTransaction) -> bytes:
    """The last key in the bucket of versions, so that reading ends even while etcd writes."""
    _, page = tx.root.find(buckets.KEY)
    for _ in range(MAX_DEPTH):
        last = next(page.elements(page.count - 1), None) if page.count else None
        if not isinstance(last, Child):
            return last.key if last else b""
        page = tx.page(last.page)
    raise page.error("the branch pages above this page form a cycle")


def _main_revision(key: bytes) -> int:
    revision, _ = read_revision(key)
    return revision.main
