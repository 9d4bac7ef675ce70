"""Writing: the pages of one commit. A modified page is always written to a new location.

    before      branch 8   "a" -> 9   "f" -> 4       to set "f", the changes are divided among the
                               |          |          children: only leaf 4 is affected
                            leaf 9     leaf 4
                               |
                               |       leaf 5        its updated elements go to a new page,
    after       branch 6   "a" -> 9   "f" -> 5       then the branch, and so on up to the root

On the way back up, each branch rebalances its modified children:

- An empty child is dropped.
- A child smaller than a quarter of a page is merged with its right sibling.
- A branch with only one child is merged with a sibling on either side.
- A child that is too large for a page is split into pages of roughly equal size.

The last child is a special case. etcd's keys are revisions, which only increase, so new keys are
always added at the end of the tree. Pages there are filled completely, and the last may be small,
because it will grow.

Differs: bbolt also merges a small page with its left sibling, and fills pages to a percentage set
by the caller. The trees hold the same data, and each program can continue from the other's.

Source: bbolt's node.go (`split`, `spill`, `rebalance`), bucket.go (`inlineable`).
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Mapping, Sequence

from learnetcd.etcd.disk.bolt.free_pages import FreePages
from learnetcd.etcd.disk.bolt.meta import NOT_STORED
from learnetcd.etcd.disk.bolt.page import HEADER, Branch, Child, Leaf, Page, Pair, node
from learnetcd.etcd.disk.bolt.reading import BUCKET, Reading
from learnetcd.etcd.disk.files import File

LONGEST_KEY = 32_768

FIRST_BYTES, STEP_BYTES = 32 * 1024, 16 * 1024 * 1024
"""The file doubles in size from `FIRST_BYTES` to `STEP_BYTES`, then grows in fixed steps."""

FEWEST_CHILDREN = 2
"""etcd exits with an error if it deletes keys under a branch that has only one child."""

Changes = Sequence[tuple[bytes, Pair | None]]
"""Sorted keys, each with its new pair, or with None if it is to be deleted."""


class Writing:
    """The pages that one commit writes, and the pages that they replace."""

    def __init__(self, reading: Reading, free: FreePages) -> None:
        """Start from the tree of the previous commit."""
        self.high_water = reading.meta.high_water
        self.left: list[tuple[int, int]] = []
        """The runs of pages that the new tree no longer uses, as (first page, length)."""
        self._new: dict[int, Leaf | Branch] = {}
        """The nodes to be written, keyed by page number."""
        self._reading = reading
        self._free = free
        self._page_bytes = reading.meta.page_bytes
        if reading.meta.free_list != NOT_STORED:  # we never store the free list
            self._leave(reading.any_page(reading.meta.free_list))

    # --- buckets ---------------------------------------------------------------------------------

    def root(self, buckets: Mapping[bytes, Mapping[bytes, bytes | None]]) -> int:
        """Apply changes to some buckets, and return the file's new root page."""
        changes = [(name, self._bucket(name, buckets[name])) for name in sorted(buckets)]
        root = self._taken(self._reading.root_page)
        return self._top(self._lowered(self._edited(root, changes)))

    def _bucket(self, name: bytes, changes: Mapping[bytes, bytes | None]) -> Pair:
        """Apply changes to one bucket, and return its pair for the root tree."""
        sequence, page = self._reading.root.find(name)
        pairs = [(key, _pair(key, changes[key])) for key in sorted(changes)]
        tree = self._lowered(self._edited(self._taken(page), pairs))
        if self._is_inline(tree):
            return Pair(name, BUCKET.pack(0, sequence) + tree.packed(), is_bucket=True)
        return Pair(name, BUCKET.pack(self._top(tree), sequence), is_bucket=True)

    def _is_inline(self, tree: Leaf | Branch) -> bool:
        """Whether a bucket is small enough to be stored inline in its parent."""
        return (
            isinstance(tree, Leaf)
            and tree.size <= self._page_bytes // 4
            and not any(pair.is_bucket for pair in tree.elements)
        )

    def _lowered(self, tree: Leaf | Branch) -> Leaf | Branch:
        """Remove any single-child branches from the top of a tree."""
        while isinstance(tree, Branch) and len(tree.elements) == 1:
            tree = self._taken_by_number(tree.elements[0].page)
        return tree if tree.elements else Leaf(())

    def _top(self, tree: Leaf | Branch) -> int:
        """Allocate pages for a tree's top node, adding levels until there is a single root."""
        children = self._put([tree])
        while len(children) > 1:
            children = self._put([Branch(children)])
        return children[0].page

    # --- descending: applying the changes --------------------------------------------------------

    def _edited(self, tree: Leaf | Branch, changes: Changes) -> Leaf | Branch:
        """Apply changes to a subtree. Its descendants are given pages, but its top node is not."""
        if isinstance(tree, Leaf):
            pairs: dict[bytes, Pair | None] = {pair.key: pair for pair in tree.elements}
            pairs.update(changes)
            return Leaf([pair for _, pair in sorted(pairs.items()) if pair is not None])
        below: list[Child | Leaf | Branch] = []
        for child, part in _parted(tree.elements, changes):
            changed = self._edited(self._node(child), part) if part else child
            if not isinstance(changed, Child) and not changed.elements:
                continue
            if below and self._is_small(below[-1]):
                changed = self._joined(below.pop(), changed)
            below.append(changed)
        if len(below) > 1 and _is_lone(below[-1]):
            right = below.pop()
            below.append(self._joined(below.pop(), right))
        return Branch(self._put(below))

    def _is_small(self, one: Child | Leaf | Branch) -> bool:
        """Whether a modified node should be merged with its sibling."""
        if isinstance(one, Child):
            return False
        return one.size < self._page_bytes // 4 or _is_lone(one)

    def _joined(self, one: Child | Leaf | Branch, other: Child | Leaf | Branch) -> Leaf | Branch:
        """Merge two siblings into one node."""
        left, right = self._node(one), self._node(other)
        if not (_is_lone(left) or _is_lone(right)):
            return left.joined(right)
        # An only child had no sibling to merge with, but now it does.
        assert isinstance(left, Branch), "only branches have children"
        assert isinstance(right, Branch), "all leaves are at the same depth"
        between = self._joined(left.elements[-1], right.elements[0])
        return Branch([*left.elements[:-1], *self._put([between]), *right.elements[1:]])

    def _node(self, one: Child | Leaf | Branch) -> Leaf | Branch:
        return self._taken_by_number(one.page) if isinstance(one, Child) else one

    def _taken_by_number(self, number: int) -> Leaf | Branch:
        """Remove a page from the tree so that it can be rewritten."""
        if number not in self._new:
            return self._taken(self._reading.page(number))
        tree = self._new.pop(number)  # allocated earlier in this commit
        self._free.give(number, self._length(tree))
        return tree

    def _taken(self, page: Page) -> Leaf | Branch:
        if page.number:  # an inline bucket has no page of its own
            self._leave(page)
        return node(page)

    def _leave(self, page: Page) -> None:
        self.left.append((page.number, 1 + page.overflow))

    # --- ascending: allocating pages -------------------------------------------------------------

    def _put(self, below: Sequence[Child | Leaf | Branch]) -> list[Child]:
        """Allocate pages for the modified nodes, and return the parent branch's new elements."""
        children = []
        for one in below:
            if isinstance(one, Child):
                children.append(one)
            else:
                children += map(self._placed, self._cut(one, is_last=one is below[-1]))
        return children

    def _cut(self, tree: Leaf | Branch, is_last: bool) -> Iterator[Leaf | Branch]:
        """Split a node that is too large for one page."""
        room = self._page_bytes
        enough = room if is_last else tree.size // self._length(tree)
        fewest = 1 if isinstance(tree, Leaf) else FEWEST_CHILDREN
        begin, size, rest = 0, HEADER.size, tree.size - HEADER.size
        for place, more in enumerate(tree.sizes):
            left = len(tree.elements) - place
            is_full = size >= enough or size + (rest if left == fewest else more) > room
            if is_full and place - begin >= fewest and left >= fewest:
                yield tree.part(begin, place)
                begin, size = place, HEADER.size
            size += more
            rest -= more
        yield tree.part(begin, len(tree.elements))

    def _placed(self, tree: Leaf | Branch) -> Child:
        """Allocate pages for a node, from the free list or else at the end of the file."""
        length = self._length(tree)
        number = self._free.take(length)
        if number is None:
            number = self.high_water
            self.high_water += length
        self._new[number] = tree
        return Child(tree.elements[0].key if tree.elements else b"", number)

    def _length(self, tree: Leaf | Branch) -> int:
        """The number of pages that a node occupies."""
        return -(-tree.size // self._page_bytes)

    def write(self, file: File) -> None:
        """Write all new pages, without syncing them."""
        end = self.high_water * self._page_bytes
        if end > file.size():
            file.preallocate(_room(end))
        for number, tree in sorted(self._new.items()):
            length = self._length(tree)
            data = tree.packed(number, length - 1).ljust(length * self._page_bytes, b"\0")
            file.write(number * self._page_bytes, data)


def _is_lone(one: Child | Leaf | Branch) -> bool:
    """Whether this is a branch with too few children."""
    return isinstance(one, Branch) and len(one.elements) < FEWEST_CHILDREN


def _pair(key: bytes, value: bytes | None) -> Pair | None:
    assert 0 < len(key) <= LONGEST_KEY, f"a key must have 1 to {LONGEST_KEY} bytes, not {len(key)}"
    return None if value is None else Pair(key, value)


def _parted(children: Sequence[Child], changes: Changes) -> Iterator[tuple[Child, Changes]]:
    """Pair each child with the changes in its key range. The first also gets all smaller keys."""
    keys = [key for key, _ in changes]
    ends = [bisect_left(keys, child.key) for child in children[1:]]
    for child, begin, end in zip(children, [0, *ends], [*ends, len(keys)], strict=True):
        yield child, changes[begin:end]


def _room(size: int) -> int:
    """The length to which the file grows when it needs at least `size` bytes."""
    if size > STEP_BYTES:
        return -(-size // STEP_BYTES) * STEP_BYTES
    return max(FIRST_BYTES, 1 << (size - 1).bit_length())
