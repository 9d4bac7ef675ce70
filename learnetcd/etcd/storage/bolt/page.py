"""A page: sorted keys, each with a value (in a leaf) or a child page (in a branch).

    number 8 | kind 2 | count 2 | overflow 4      overflow: the number of continuation pages
    element, element, ...                         `count` elements of 16 bytes each
    key value key value ...                       in a branch: key key ...

    leaf element       bucket flag 4 | position 4 | key size 4 | value size 4
    branch element     position 4 | key size 4 | child page number 8

A position is an offset from the start of its own element. All numbers are little-endian.

A page has two representations in memory. A `Page` wraps the raw bytes and decodes only the keys
that a binary search visits. A `Leaf` or `Branch` is a list of decoded elements that a commit can
edit.

Source: bbolt's page.go, node.go.
"""

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from struct import Struct, unpack_from
from typing import Any, ClassVar, NamedTuple, Self

from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.util.fast_dataclass import fast_dataclass

BRANCH = 1
LEAF = 2
META = 4
FREE_LIST = 16
"""The page types."""

HEADER = Struct("<QHHI")
LEAF_ELEMENT = Struct("<IIII")
BRANCH_ELEMENT = Struct("<IIQ")
ELEMENT_BYTES = 16

BUCKET = 1
"""The flag that marks a leaf element as a bucket."""

COUNT_OVERFLOW = 0xFFFF
"""A free list with at least this many entries stores its length as the first entry."""


class Pair(NamedTuple):
    """An element of a leaf."""

    key: bytes
    value: bytes
    is_bucket: bool = False
    """Whether the value refers to a nested tree."""

    @property
    def size(self) -> int:
        """The number of bytes that it occupies in its page."""
        return ELEMENT_BYTES + len(self.key) + len(self.value)

    @property
    def content(self) -> tuple[bytes, ...]:
        """The data stored after the page's array of elements."""
        return self.key, self.value

    def pack(self, position: int) -> bytes:
        """Encode the element, given the position of its content."""
        return LEAF_ELEMENT.pack(self.is_bucket, position, len(self.key), len(self.value))


class Child(NamedTuple):
    """An element of a branch."""

    key: bytes
    """The first key in the child's subtree."""
    page: int

    @property
    def size(self) -> int:
        """The number of bytes that it occupies in its page."""
        return ELEMENT_BYTES + len(self.key)

    @property
    def content(self) -> tuple[bytes, ...]:
        """The data stored after the page's array of elements."""
        return (self.key,)

    def pack(self, position: int) -> bytes:
        """Encode the element, given the position of its content."""
        return BRANCH_ELEMENT.pack(position, len(self.key), self.page)


# --- raw pages ----------------------------------------------------------------------------------


class Page:
    """The bytes of a page, including its overflow pages."""

    __slots__ = ("_data", "count", "kind", "number", "offset", "overflow", "path")

    def __init__(self, data: bytes, path: str, offset: int) -> None:
        """Wrap a page's bytes. `path` and `offset` are used in error messages."""
        self.path = path
        self.offset = offset
        self._data = data
        if len(data) < HEADER.size:
            raise self.error("expected another page, but the file ends here")
        self.number, self.kind, self.count, self.overflow = HEADER.unpack_from(data)

    def error(self, reason: str) -> CorruptDataError:
        """Create an error that refers to this page."""
        return CorruptDataError(self.path, self.offset, reason)

    def search(self, key: bytes) -> int:
        """The index of the last element whose key is at most `key`, or 0 if there is none."""
        first_greater = bisect_right(range(self.count), key, key=self._key_at)
        return max(first_greater - 1, 0)

    def elements(self, first: int = 0) -> Iterator[Pair | Child]:
        """Iterate over the elements, starting at index `first`."""
        read = self._pair_at if self.kind == LEAF else self._child_at
        return map(read, range(first, self.count))

    def buckets(self) -> Iterator[Pair]:
        """The elements of a leaf that are buckets."""
        # The flag is in the first byte of each element, so the other elements need no decoding.
        elements_end = HEADER.size + self.count * ELEMENT_BYTES
        flags = self._data[HEADER.size : elements_end : ELEMENT_BYTES]
        return (self._pair_at(index) for index, flag in enumerate(flags) if flag & BUCKET)

    def free_list(self) -> tuple[int, ...]:
        """The page numbers in a free list page."""
        if self.kind != FREE_LIST:
            raise self.error(f"expected the freelist, found a page of type {self.kind}")
        capacity = (len(self._data) - HEADER.size) // 8  # a page number has eight bytes
        numbers = unpack_from(f"<{capacity}Q", self._data, HEADER.size)
        if self.count == COUNT_OVERFLOW:  # the real count is stored before the page numbers
            return numbers[1 : 1 + numbers[0]]
        return numbers[: self.count]

    def _key_at(self, index: int) -> bytes:
        if self.kind == LEAF:
            return self._pair_at(index).key
        return self._child_at(index).key

    def _pair_at(self, index: int) -> Pair:
        offset = self._element_offset(index)
        flags, position, key_bytes, value_bytes = LEAF_ELEMENT.unpack_from(self._data, offset)
        key_start = offset + position
        value_start = key_start + key_bytes
        key = self._read_content(key_start, value_start)
        value = self._read_content(value_start, value_start + value_bytes)
        return Pair(key, value, bool(flags & BUCKET))

    def _child_at(self, index: int) -> Child:
        offset = self._element_offset(index)
        position, key_bytes, page = BRANCH_ELEMENT.unpack_from(self._data, offset)
        key_start = offset + position
        return Child(self._read_content(key_start, key_start + key_bytes), page)

    def _element_offset(self, index: int) -> int:
        """Return an element's offset, checking that the element lies within the page."""
        offset = HEADER.size + index * ELEMENT_BYTES
        if offset + ELEMENT_BYTES > len(self._data):
            raise self.error(f"this page is too small for its {self.count} elements")
        return offset

    def _read_content(self, begin: int, end: int) -> bytes:
        if end > len(self._data):
            raise self.error("a key or value extends past the end of this page")
        return self._data[begin:end]


# --- editable pages -----------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Node[Element: Pair | Child]:
    """The elements of a page that is not yet allocated. They may not all fit in one page."""

    kind: ClassVar[int]
    elements: Sequence[Element]

    @property
    def sizes(self) -> list[int]:
        """The size of each element in bytes."""
        return [element.size for element in self.elements]

    @property
    def size(self) -> int:
        """The total size in bytes, including the header."""
        return HEADER.size + sum(self.sizes)

    def part(self, begin: int, end: int) -> Self:
        """A node with a slice of the elements."""
        return type(self)(self.elements[begin:end])

    def merge(self, right: Node[Any]) -> Self:
        """Merge this node with its right sibling, which must be of the same kind."""
        assert self.kind == right.kind, "all leaves are at the same depth"
        return type(self)([*self.elements, *right.elements])

    def pack(self, number: int = 0, overflow: int = 0) -> bytes:
        """Encode the page."""
        parts = [HEADER.pack(number, self.kind, len(self.elements), overflow)]
        position = len(self.elements) * ELEMENT_BYTES
        for element in self.elements:
            parts.append(element.pack(position))
            content_bytes = element.size - ELEMENT_BYTES
            position += content_bytes - ELEMENT_BYTES  # relative to the next element's start
        for element in self.elements:
            parts += element.content
        return b"".join(parts)


class Leaf(Node[Pair]):
    """A node that holds keys and values."""

    __slots__ = ()
    kind = LEAF


class Branch(Node[Child]):
    """A node that points to child pages."""

    __slots__ = ()
    kind = BRANCH


def decode_node(page: Page) -> Leaf | Branch:
    """Decode a page into an editable node."""
    elements = list(page.elements())
    if page.kind == LEAF:
        return Leaf([element for element in elements if isinstance(element, Pair)])
    return Branch([element for element in elements if isinstance(element, Child)])
