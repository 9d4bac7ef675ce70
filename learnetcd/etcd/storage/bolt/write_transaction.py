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

from bisect import bisect_left
from collections.abc import Iterator, Mapping, Sequence

from learnetcd.etcd.storage.bolt.free_pages import FreePages
from learnetcd.etcd.storage.bolt.meta import NOT_STORED
from learnetcd.etcd.storage.bolt.page import HEADER, Branch, Child, Leaf, Page, Pair, decode_node
from learnetcd.etcd.storage.bolt.read_transaction import BUCKET, ReadTransaction
from learnetcd.etcd.storage.files import File

MAX_KEY_BYTES = 32_768

FIRST_BYTES = 32 * 1024
STEP_BYTES = 16 * 1024 * 1024
"""The file doubles in size from `FIRST_BYTES` to `STEP_BYTES`, then grows in fixed steps."""

MIN_CHILDREN = 2
"""etcd exits with an error if it deletes keys under a branch that has only one child."""

Changes = Sequence[tuple[bytes, Pair | None]]
"""Sorted keys, each with its new pair, or with None if it is to be deleted."""


class WriteTransaction:
    """The pages that one commit writes, and the pages that they replace."""

    def __init__(self, tx: ReadTransaction, free: FreePages) -> None:
        """Start from the tree of the previous commit."""
        self.high_water = tx.meta.high_water
        self.freed: list[tuple[int, int]] = []
        """The runs of pages that the new tree no longer uses, as (first page, length)."""
        self._new: dict[int, Leaf | Branch] = {}
        """The nodes to be written, keyed by page number."""
        self._tx = tx
        self._free = free
        self._page_bytes = tx.meta.page_bytes
        if tx.meta.free_list != NOT_STORED:  # we never store the free list
            self._free_page(tx.read_page(tx.meta.free_list))

    # --- buckets ---------------------------------------------------------------------------------

    def update_root(self, buckets: Mapping[bytes, Mapping[bytes, bytes | None]]) -> int:
        """Apply changes to some buckets, and return the file's new root page."""
        changes = [(name, self._update_bucket(name, buckets[name])) for name in sorted(buckets)]
        root = self._detach(self._tx.root_page)
        tree = self._collapse_root(self._apply_changes(root, changes))
        return self._allocate_root(tree)

    def _update_bucket(self, name: bytes, changes: Mapping[bytes, bytes | None]) -> Pair:
        """Apply changes to one bucket, and return its pair for the root tree."""
        sequence, page = self._tx.root.find(name)
        pairs = [(key, _pair(key, changes[key])) for key in sorted(changes)]
        root = self._detach(page)
        tree = self._collapse_root(self._apply_changes(root, pairs))
        if self._is_inline(tree):
            return Pair(name, BUCKET.pack(0, sequence) + tree.pack(), is_bucket=True)
        return Pair(name, BUCKET.pack(self._allocate_root(tree), sequence), is_bucket=True)

    def _is_inline(self, tree: Leaf | Branch) -> bool:
        """Whether a bucket is small enough to be stored inline in its parent."""
        return (
            isinstance(tree, Leaf)
            and tree.size <= self._page_bytes // 4
            and not any(pair.is_bucket for pair in tree.elements)
        )

    def _collapse_root(self, tree: Leaf | Branch) -> Leaf | Branch:
        """Remove any single-child branches from the top of a tree."""
        while isinstance(tree, Branch) and len(tree.elements) == 1:
            tree = self._detach_by_number(tree.elements[0].page)
        return tree if tree.elements else Leaf(())

    def _allocate_root(self, tree: Leaf | Branch) -> int:
        """Allocate pages for a tree's top node, adding levels until there is a single root."""
        children = self._allocate_children([tree])
        while len(children) > 1:
            children = self._allocate_children([Branch(children)])
        return children[0].page

    # --- descending: applying the changes --------------------------------------------------------

    def _apply_changes(self, tree: Leaf | Branch, changes: Changes) -> Leaf | Branch:
        """Apply changes to a subtree. Its descendants are given pages, but its top node is not."""
        if isinstance(tree, Leaf):
            pairs: dict[bytes, Pair | None] = {pair.key: pair for pair in tree.elements}
            pairs.update(changes)
            return Leaf([pair for _, pair in sorted(pairs.items()) if pair is not None])
        # An unchanged child remains a `Child`, which points to its old page.
        nodes: list[Child | Leaf | Branch] = []
        for child, part in _partition_changes(tree.elements, changes):
            changed = self._apply_changes(self._detach_child(child), part) if part else child
            if not isinstance(changed, Child) and not changed.elements:
                continue
            if nodes and self._needs_merge(nodes[-1]):
                changed = self._merge(nodes.pop(), changed)
            nodes.append(changed)
        if len(nodes) > 1 and _has_too_few_children(nodes[-1]):
            right = nodes.pop()
            nodes.append(self._merge(nodes.pop(), right))
        return Branch(self._allocate_children(nodes))

    def _needs_merge(self, item: Child | Leaf | Branch) -> bool:
        """Whether a modified node should be merged with its sibling."""
        if isinstance(item, Child):
            return False
        return item.size < self._page_bytes // 4 or _has_too_few_children(item)

    def _merge(self, first: Child | Leaf | Branch, second: Child | Leaf | Branch) -> Leaf | Branch:
        """Merge two siblings into one node."""
        left, right = self._detach_child(first), self._detach_child(second)
        if not (_has_too_few_children(left) or _has_too_few_children(right)):
            return left.merge(right)
        # An only child had no sibling to merge with, but now it does.
        assert isinstance(left, Branch), "only branches have children"
        assert isinstance(right, Branch), "all leaves are at the same depth"
        between = self._merge(left.elements[-1], right.elements[0])
        return Branch(
            [*left.elements[:-1], *self._allocate_children([between]), *right.elements[1:]]
        )

    def _detach_child(self, item: Child | Leaf | Branch) -> Leaf | Branch:
        """Return an editable node, freeing its page if it still has one."""
        return self._detach_by_number(item.page) if isinstance(item, Child) else item

    def _detach_by_number(self, number: int) -> Leaf | Branch:
        """Remove a page from the tree so that it can be rewritten."""
        if number not in self._new:
            return self._detach(self._tx.page(number))
        tree = self._new.pop(number)  # allocated earlier in this commit
        self._free.free(number, self._page_count(tree))
        return tree

    def _detach(self, page: Page) -> Leaf | Branch:
        """Free a page of the previous tree, and return its contents for editing."""
        if page.number:  # an inline bucket has no page of its own
            self._free_page(page)
        return decode_node(page)

    def _free_page(self, page: Page) -> None:
        self.freed.append((page.number, 1 + page.overflow))

    # --- ascending: allocating pages -------------------------------------------------------------

    def _allocate_children(self, nodes: Sequence[Child | Leaf | Branch]) -> list[Child]:
        """Allocate pages for the modified nodes, and return the parent branch's new elements."""
        children = []
        for item in nodes:
            if isinstance(item, Child):
                children.append(item)
            else:
                children += map(self._allocate, self._split(item, is_last=item is nodes[-1]))
        return children

    def _split(self, tree: Leaf | Branch, is_last: bool) -> Iterator[Leaf | Branch]:
        """Split a node that is too large for one page."""
        capacity = self._page_bytes
        target_size = capacity if is_last else tree.size // self._page_count(tree)
        min_elements = 1 if isinstance(tree, Leaf) else MIN_CHILDREN
        begin = 0
        size = HEADER.size
        remaining_bytes = tree.size - HEADER.size
        for index, element_size in enumerate(tree.sizes):
            remaining_count = len(tree.elements) - index
            # The last `min_elements` cannot be separated, so they must fit together.
            needed = remaining_bytes if remaining_count == min_elements else element_size
            is_full = size >= target_size or size + needed > capacity
            if is_full and index - begin >= min_elements and remaining_count >= min_elements:
                yield tree.part(begin, index)
                begin = index
                size = HEADER.size
            size += element_size
            remaining_bytes -= element_size
        yield tree.part(begin, len(tree.elements))

    def _allocate(self, tree: Leaf | Branch) -> Child:
        """Allocate pages for a node, from the free list or else at the end of the file."""
        length = self._page_count(tree)
        number = self._free.allocate(length)
        if number is None:
            number = self.high_water
            self.high_water += length
        self._new[number] = tree
        first_key = tree.elements[0].key if tree.elements else b""
        return Child(first_key, number)

    def _page_count(self, tree: Leaf | Branch) -> int:
        """The number of pages that a node occupies."""
        return -(-tree.size // self._page_bytes)  # rounded up

    def write(self, file: File) -> None:
        """Write all new pages, without syncing them."""
        end = self.high_water * self._page_bytes
        if end > file.size():
            file.preallocate(_next_file_size(end))
        for number, tree in sorted(self._new.items()):
            length = self._page_count(tree)
            data = tree.pack(number, length - 1).ljust(length * self._page_bytes, b"\0")
            file.write(number * self._page_bytes, data)


def _has_too_few_children(item: Child | Leaf | Branch) -> bool:
    """Whether this is a branch with too few children."""
    return isinstance(item, Branch) and len(item.elements) < MIN_CHILDREN


def _pair(key: bytes, value: bytes | None) -> Pair | None:
    assert 0 < len(key) <= MAX_KEY_BYTES, (
        f"a key must have 1 to {MAX_KEY_BYTES} bytes, not {len(key)}"
    )
    return None if value is None else Pair(key, value)


def _partition_changes(
    children: Sequence[Child], changes: Changes
) -> Iterator[tuple[Child, Changes]]:
    """Pair each child with the changes in its key range. The first also gets all smaller keys."""
    keys = [key for key, _ in changes]
    ends = [bisect_left(keys, child.key) for child in children[1:]]
    for child, begin, end in zip(children, [0, *ends], [*ends, len(keys)], strict=True):
        yield child, changes[begin:end]


def _next_file_size(size: int) -> int:
    """The length to which the file grows when it needs at least `size` bytes."""
    if size > STEP_BYTES:
        return -(-size // STEP_BYTES) * STEP_BYTES  # rounded up to a whole step
    next_power_of_two = 1 << (size - 1).bit_length()
    return max(FIRST_BYTES, next_power_of_two)
