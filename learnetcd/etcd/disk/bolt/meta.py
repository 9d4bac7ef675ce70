"""The meta pages: where the tree begins, in two copies of which the newer one counts.

    magic 4 | version 4 | size of a page 4 | 0 | root 8 | 0 | list of free pages 8
    | high-water mark 8 | number of the commit 8 | checksum 8

Commit 7 writes page 1, commit 8 page 0, and so on. A crash can spoil only the page that is being
written. Its checksum is then wrong, and the other page leads to the tree before that commit.

The *high-water mark* is the number of pages that were ever used. The file may be longer.

Source: bbolt's db.go, `meta`.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from struct import Struct
from typing import Protocol

from learnetcd.etcd.disk.bolt.page import HEADER, META
from learnetcd.etcd.disk.errors import DataRefused
from learnetcd.fast_dataclass import fast_dataclass

MAGIC, VERSION = 0xED0CDAED, 2
BODY, CHECKSUM = Struct("<IIIIQQQQQ"), Struct("<Q")
META_BYTES = HEADER.size + BODY.size + CHECKSUM.size

NOT_STORED = 0xFFFF_FFFF_FFFF_FFFF
"""In place of the number of a page: the list of free pages is not kept, as in etcd on Linux."""

PAGE_BYTES = 4096
PAGE_SIZES = tuple(PAGE_BYTES << power for power in range(5))


class Readable(Protocol):
    """What a reader needs of an open file."""

    @property
    def path(self) -> str:
        """Its name, for a complaint."""
        ...

    def size(self) -> int:
        """How many bytes it has."""
        ...

    def read(self, offset: int, size: int) -> bytes:
        """Read so many bytes, or fewer where the file ends."""
        ...


@fast_dataclass(frozen=True, slots=True)
class Meta:
    """What a meta page says."""

    page_bytes: int
    root: int
    """The page with the names of the buckets; 0 if there are none yet."""
    free_list: int
    """A page, or `NOT_STORED`."""
    high_water: int
    txid: int
    """The number of the commit."""

    @property
    def offset(self) -> int:
        """Where it stands in the file."""
        return self.txid % 2 * self.page_bytes

    def packed(self) -> bytes:
        """The bytes of the page."""
        body = BODY.pack(
            *(MAGIC, VERSION, self.page_bytes, 0, self.root, 0),
            *(self.free_list, self.high_water, self.txid),
        )
        return HEADER.pack(self.txid % 2, META, 0, 0) + body + CHECKSUM.pack(fnv_1a(body))


def newest_meta(file: Readable) -> Meta:
    """The meta page that counts; `DataRefused` if there is none, or the file is too short."""
    if file.size() == 0:
        return Meta(PAGE_BYTES, 0, NOT_STORED, 2, 0)
    first = _meta(file, 0)
    # Without the first one nothing says how large a page is.
    sizes = PAGE_SIZES if first is None else (first.page_bytes,)
    second = next(filter(None, (_meta(file, size) for size in sizes)), None)
    found = [meta for meta in (first, second) if meta is not None]
    if not found:
        reason = "this is no bbolt file: neither of its first two pages says where the root is"
        raise DataRefused(file.path, 0, reason)
    newest = max(found, key=lambda meta: meta.txid)
    if newest.high_water * newest.page_bytes > file.size():
        reason = f"it should have {newest.high_water} pages of {newest.page_bytes} bytes, and ends"
        raise DataRefused(file.path, file.size(), f"{reason} here")
    return newest


def _meta(file: Readable, offset: int) -> Meta | None:
    """The meta page at an offset, if there is one and it is whole."""
    data = file.read(offset, META_BYTES)
    if len(data) < META_BYTES:
        return None
    return _meta_in(data, offset)


@lru_cache(maxsize=16)  # a reader asks again and again whether the file is still the same
def _meta_in(data: bytes, offset: int) -> Meta | None:
    body = data[HEADER.size : -CHECKSUM.size]
    magic, version, page_bytes, _, root, _, free_list, high_water, txid = BODY.unpack(body)
    is_whole = CHECKSUM.unpack(data[-CHECKSUM.size :]) == (fnv_1a(body),)
    if (magic, version) != (MAGIC, VERSION) or not is_whole or offset not in (0, page_bytes):
        return None
    return Meta(page_bytes, root, free_list, high_water, txid)


def fnv_1a(data: Sequence[int]) -> int:
    """The checksum of Fowler, Noll and Vo."""
    total = 0xCBF29CE484222325
    for byte in data:
        total = (total ^ byte) * 0x100000001B3 % 2**64
    return total
