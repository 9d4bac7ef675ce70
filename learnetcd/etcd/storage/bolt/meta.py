"""Meta pages: two copies of the pointer to the tree's root, of which the newer is used.

    magic 4 | version 4 | page size 4 | 0 | root 8 | 0 | free list 8
    | high-water mark 8 | transaction ID 8 | checksum 8

Commits alternate between the two: commit 7 writes page 1, commit 8 writes page 0, and so on. A
crash can corrupt only the page being written. That page then fails its checksum, and the other
still points to the previous tree.

The *high-water mark* is the number of pages ever allocated. The file may be longer.

Source: bbolt's db.go, `meta`.
"""

from collections.abc import Sequence
from functools import lru_cache
from struct import Struct
from typing import Protocol

from learnetcd.etcd.storage.bolt.page import HEADER, META
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.util.fast_dataclass import fast_dataclass

MAGIC = 0xED0CDAED
VERSION = 2
BODY = Struct("<IIIIQQQQQ")
CHECKSUM = Struct("<Q")
META_BYTES = HEADER.size + BODY.size + CHECKSUM.size

NOT_STORED = 0xFFFF_FFFF_FFFF_FFFF
"""The page number that means that the free list is not stored, as with etcd on Linux."""

PAGE_BYTES = 4096
PAGE_SIZES = tuple(PAGE_BYTES << power for power in range(5))
"""4 to 64 KiB. bbolt uses the page size of the machine that created the file."""


class Readable(Protocol):
    """The file operations that a reader needs."""

    @property
    def path(self) -> str:
        """The file's path, for error messages."""

    def size(self) -> int:
        """The size in bytes."""

    def read(self, offset: int, size: int) -> bytes:
        """Read `size` bytes at `offset`, or fewer if the file ends first."""


@fast_dataclass(frozen=True, slots=True)
class Meta:
    """The contents of a meta page."""

    page_bytes: int
    root: int
    """The root page of the tree of buckets, or 0 if there are no buckets yet."""
    free_list: int
    """The page of the free list, or `NOT_STORED`."""
    high_water: int
    txid: int
    """The transaction ID, which each commit increments."""

    @property
    def offset(self) -> int:
        """The page's offset in the file."""
        return self.txid % 2 * self.page_bytes

    def pack(self) -> bytes:
        """Encode the page."""
        body = BODY.pack(
            MAGIC,
            VERSION,
            self.page_bytes,
            0,  # flags
            self.root,
            0,  # the root bucket's sequence number
            self.free_list,
            self.high_water,
            self.txid,
        )
        header = HEADER.pack(self.txid % 2, META, 0, 0)  # no elements, no overflow pages
        return header + body + CHECKSUM.pack(fnv_1a(body))


def newest_meta(file: Readable) -> Meta:
    """The newest valid meta page.

    Raises `CorruptDataError` if there is none or the file is short.
    """
    if file.size() == 0:
        return Meta(PAGE_BYTES, root=0, free_list=NOT_STORED, high_water=2, txid=0)
    first = read_meta(file, 0)
    second = _find_second_meta(file, first)
    valid = [meta for meta in (first, second) if meta is not None]
    if not valid:
        reason = "not a bbolt file: neither of its two meta pages is valid"
        raise CorruptDataError(file.path, 0, reason)
    newest = max(valid, key=lambda meta: meta.txid)
    if newest.high_water * newest.page_bytes > file.size():
        expected = f"{newest.high_water} pages of {newest.page_bytes} bytes"
        reason = f"expected {expected}, but the file ends here"
        raise CorruptDataError(file.path, file.size(), reason)
    return newest


def _find_second_meta(file: Readable, first: Meta | None) -> Meta | None:
    if first is not None:
        return read_meta(file, first.page_bytes)
    # Without a valid first meta page, the page size is unknown, so try each one.
    for page_bytes in PAGE_SIZES:
        second = read_meta(file, page_bytes)
        if second is not None:
            return second
    return None


def read_meta(file: Readable, offset: int) -> Meta | None:
    """The meta page at `offset`, or None if it is missing or invalid."""
    data = file.read(offset, META_BYTES)
    if len(data) < META_BYTES:
        return None
    return _parse_meta(data, offset)


@lru_cache(maxsize=16)  # readers repeatedly check whether the file has changed
def _parse_meta(data: bytes, offset: int) -> Meta | None:
    body = data[HEADER.size : -CHECKSUM.size]
    magic, version, page_bytes, _, root, _, free_list, high_water, txid = BODY.unpack(body)
    (checksum,) = CHECKSUM.unpack(data[-CHECKSUM.size :])
    if magic != MAGIC or version != VERSION or checksum != fnv_1a(body):
        return None
    if offset not in (0, page_bytes):  # by its own page size, it is neither page 0 nor page 1
        return None
    return Meta(page_bytes, root, free_list, high_water, txid)


def fnv_1a(data: Sequence[int]) -> int:
    """The 64-bit FNV-1a (Fowler-Noll-Vo) hash."""
    total = 0xCBF29CE484222325  # FNV's offset basis
    for byte in data:
        total = (total ^ byte) * 0x100000001B3 % 2**64  # FNV's prime
    return total
