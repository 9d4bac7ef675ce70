"""Reading: a consistent view of all buckets as of one commit, unaffected by later commits.

    reading.root                     the tree of bucket names
      .bucket(b"key")                a nested tree
        .get(key), .items(a, b)

A bucket is stored as a value in its parent's tree, consisting of its root page number and a
sequence number, 8 bytes each. A small bucket is stored *inline*: its root page number is 0, and its
only leaf follows immediately, within the same value:

    "key"  ->  root 4, sequence 0                  pages 4 ...
    "auth" ->  root 0, sequence 0, [a leaf]        inline

A missing bucket behaves like an empty one.

Source: bbolt's bucket.go, cursor.go, tx.go (`WriteTo`); etcd 3.4 etcdctl's snapshot status.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from struct import Struct
from types import TracebackType
from typing import Self

from learnetcd.etcd.storage.bolt.meta import Meta, Readable
from learnetcd.etcd.storage.bolt.page import BRANCH, LEAF, Child, Leaf, Page, Pair
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.wire import crc32c

BUCKET = Struct("<QQ")
"""A bucket's root page and its sequence number, which etcd does not use."""

EMPTY_LEAF = Leaf(()).pack()

MAX_DEPTH = 64
"""No valid tree is this deep, because each level has at least twice as many pages as the last."""

CHUNK_BYTES = 32 * 1024


def _no_op() -> None:
    """Do nothing."""


class ReadTransaction:
    """A view of the file as of one commit. Its pages cannot be reused until it is closed."""

    def __init__(
        self, file: Readable, path: str, meta: Meta, on_close: Callable[[], None] = _no_op
    ) -> None:
        """Use `Database.read` instead, unless the file is never modified."""
        self.meta = meta
        self.path = path
        self._file = file
        self._on_close = on_close

    def __enter__(self) -> Self:
        """Enter a `with` block."""
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """Close the view."""
        self.close()

    def close(self) -> None:
        """Allow later commits to reuse the pages that only this view needed."""
        self._on_close()

    # --- keys ------------------------------------------------------------------------------------

    @property
    def root(self) -> Bucket:
        """The tree that contains all buckets."""
        return Bucket(self, self.root_page)

    @property
    def root_page(self) -> Page:
        """The root page of the tree that contains all buckets."""
        root = self.meta.root
        return self.page(root) if root else Page(EMPTY_LEAF, self.path, 0)

    def bucket(self, name: bytes) -> Bucket:
        """The top-level bucket with this name."""
        return self.root.bucket(name)

    def hash(self) -> int:
        """The CRC-32C of all names, keys and values, as `etcdctl snapshot status` prints it."""
        crc = 0
        for name, bucket in self.root.buckets():
            crc = crc32c.extend(crc, name)
            for key, value in bucket.items():
                crc = crc32c.extend(crc32c.extend(crc, key), value)
        return crc

    # --- pages -----------------------------------------------------------------------------------

    @property
    def size(self) -> int:
        """The size of a copy in bytes."""
        return self.meta.high_water * self.meta.page_bytes

    def page(self, number: int) -> Page:
        """Read a branch or leaf page, including its overflow pages."""
        page = self.read_page(number)
        if page.kind not in (BRANCH, LEAF):
            raise page.error(
                f"expected page {number} to be a branch or leaf, but its type is {page.kind}"
            )
        return page

    def read_page(self, number: int) -> Page:
        """Read a page of any kind."""
        page_bytes = self.meta.page_bytes
        offset = number * page_bytes
        if not 1 < number < self.meta.high_water:  # pages 0 and 1 are the meta pages
            reason = (
                f"a tree refers to page {number}, but the file has only {self.meta.high_water} "
                "pages"
            )
            raise CorruptDataError(self.path, None, reason)
        page = Page(self._file.read(offset, page_bytes), self.path, offset)
        if page.number != number:
            raise page.error(f"the header of page {number} has the page number {page.number}")
        if page.overflow:
            if number + page.overflow >= self.meta.high_water:
                raise page.error(f"page {number} extends past the end of the file")
            data = self._file.read(offset, (1 + page.overflow) * page_bytes)
            page = Page(data, self.path, offset)
        return page

    def copy(self) -> Iterator[bytes]:
        """Yield an equivalent database file in chunks, as a snapshot for an operator."""
        # Point both meta pages at this tree, because the previous tree may have been overwritten.
        metas = self.meta, replace(self.meta, txid=self.meta.txid + 1)
        for meta in sorted(metas, key=lambda meta: meta.offset):
            yield meta.pack().ljust(meta.page_bytes, b"\0")
        for offset in range(2 * self.meta.page_bytes, self.size, CHUNK_BYTES):
            yield self._file.read(offset, min(CHUNK_BYTES, self.size - offset))


class Bucket:
    """A tree of keys and values, which may include nested buckets."""

    def __init__(self, tx: ReadTransaction, root: Page) -> None:
        """Use `ReadTransaction.bucket`."""
        self._tx = tx
        self._root = root

    def get(self, key: bytes) -> bytes | None:
        """The value of `key`, or None if it is missing."""
        pair = next(self.pairs(key), None)
        if pair is None or pair.key != key or pair.is_bucket:
            return None
        return pair.value

    def items(self, start: bytes = b"", end: bytes | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield the keys and values with `start <= key < end`, in key order."""
        for key, value, is_bucket in self.pairs(start):
            if end is not None and key >= end:
                return
            if not is_bucket:
                yield key, value

    def bucket(self, name: bytes) -> Bucket:
        """The nested bucket with this name."""
        _, root = self.find(name)
        return Bucket(self._tx, root)

    def buckets(self) -> Iterator[tuple[bytes, Bucket]]:
        """Yield each nested bucket with its name."""
        for name, value, is_bucket in self.pairs():
            if is_bucket:
                _, root = decode_bucket_root(self._tx, value, self._root)
                yield name, Bucket(self._tx, root)

    def find(self, name: bytes) -> tuple[int, Page]:
        """The sequence number and root page of a nested bucket."""
        pair = next(self.pairs(name), None)
        if pair is None or pair.key != name or not pair.is_bucket:
            return 0, Page(EMPTY_LEAF, self._root.path, self._root.offset)
        return decode_bucket_root(self._tx, pair.value, self._root)

    def pairs(self, start: bytes = b"") -> Iterator[Pair]:
        """Iterate over the pairs starting at `start`, including those that are buckets."""
        return self._walk(self._root, start, depth=0)

    def _walk(self, page: Page, start: bytes, depth: int) -> Iterator[Pair]:
        """Descend to `start`, and yield every pair from there onward."""
        if depth > MAX_DEPTH:
            raise page.error("the branch pages above this page form a cycle")
        for element in page.elements(page.search(start)):
            if isinstance(element, Child):
                yield from self._walk(self._tx.page(element.page), start, depth + 1)
            elif element.key >= start:
                yield element


def decode_bucket_root(tx: ReadTransaction, value: bytes, parent: Page) -> tuple[int, Page]:
    """Decode a bucket's value into its sequence number and root page."""
    if len(value) < BUCKET.size:
        raise parent.error("a bucket in this page has no root")
    root, sequence = BUCKET.unpack_from(value)
    if root:
        return sequence, tx.page(root)
    return sequence, Page(value[BUCKET.size :], parent.path, parent.offset)
