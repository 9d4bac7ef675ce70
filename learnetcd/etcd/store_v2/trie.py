r"""A hash trie: an immutable dictionary whose versions share most of their structure.

Every time-travel frame and every snapshot retains the whole store as it was, and copying 10,000
keys for each would dominate the running time. Instead, a write leaves the old dictionary intact and
creates a new one that shares everything except the path to the changed key:

    before      root                 after      root'
               / | \                           / | \
              A  B  C                         A  B' C        A and C are shared
                / \                             / \
              b1   b2                         b1   b2'       b1 is shared

A key's position is determined by its hash. The lowest five bits select one of 32 branches, the next
five select one of the 32 below that, and so on down to a leaf. A leaf is a small dict, which is
split into a branch when it exceeds 32 keys. With 10,000 keys the trie is two branches deep, so a
write copies two tuples and one dict.

The idea is from Phil Bagwell, "Ideal Hash Trees" (2001).

Left out: Bagwell's bitmaps, which save the space taken by empty branches, and merging. A trie that
was once large keeps its branches after its keys are deleted.
"""

from collections.abc import Iterator
from zlib import crc32

BITS = 5
BRANCHES = 1 << BITS
MASK = BRANCHES - 1
LEAF_KEYS = 32
MAX_DEPTH = 6
"""Six levels of five bits use up the hash, so a leaf at this depth can grow without limit."""

type Leaf[Value] = dict[str, Value]
# A tree is either a leaf or a branch, which is a tuple of 32 subtrees.
type Tree[Value] = dict[str, Value] | tuple[Tree[Value], ...]


class HashTrie[Value]:
    """An immutable dictionary with string keys. `with_item` and `without` return new ones."""

    __slots__ = ("_root", "count")

    def __init__(self, root: Tree[Value] | None = None, count: int = 0) -> None:
        self._root: Tree[Value] = {} if root is None else root
        self.count = count

    def get(self, key: str) -> Value | None:
        """Return the value of `key`, or None."""
        tree = self._root
        if isinstance(tree, tuple):  # a small directory is a single leaf and needs no hash
            key_hash = hash_key(key)
            while isinstance(tree, tuple):
                tree = tree[key_hash & MASK]
                key_hash >>= BITS
        return tree.get(key)

    def with_item(self, key: str, value: Value) -> HashTrie[Value]:
        """Return a copy in which `key` has this value."""
        count = self.count if self.get(key) is not None else self.count + 1
        root = _with_item(self._root, hash_key(key), depth=0, key=key, value=value)
        return HashTrie(root, count)

    def without(self, key: str) -> HashTrie[Value]:
        """Return a copy without `key`, which must be present."""
        return HashTrie(_without(self._root, hash_key(key), key), self.count - 1)

    def items(self) -> list[tuple[str, Value]]:
        """All items, sorted by key so that the order is independent of the trie's layout."""
        return sorted(_items(self._root), key=lambda item: item[0])


def hash_key(key: str) -> int:
    """Hash a key. Unlike Python's built-in `hash`, the result is the same on every machine."""
    return crc32(key.encode("utf-8", "surrogatepass"))


def _with_item[Value](
    tree: Tree[Value], key_hash: int, depth: int, key: str, value: Value
) -> Tree[Value]:
    """Return a subtree with `key` set. `key_hash` holds the bits that no level above has used."""
    if isinstance(tree, tuple):
        slot = key_hash & MASK
        child = _with_item(tree[slot], key_hash >> BITS, depth + 1, key, value)
        return (*tree[:slot], child, *tree[slot + 1 :])
    leaf = {**tree, key: value}
    return leaf if len(leaf) <= LEAF_KEYS or depth == MAX_DEPTH else _split(leaf, depth)


def _split[Value](leaf: Leaf[Value], depth: int) -> Tree[Value]:
    """Split a full leaf into a branch, distributing keys by the next five bits of their hash."""
    branch: list[Leaf[Value]] = [{} for _ in range(BRANCHES)]
    for key, value in leaf.items():
        slot = (hash_key(key) >> (BITS * depth)) & MASK
        branch[slot][key] = value
    return tuple(branch)


def _without[Value](tree: Tree[Value], key_hash: int, key: str) -> Tree[Value]:
    if isinstance(tree, tuple):
        slot = key_hash & MASK
        child = _without(tree[slot], key_hash >> BITS, key)
        return (*tree[:slot], child, *tree[slot + 1 :])
    leaf = tree.copy()
    del leaf[key]
    return leaf


def _items[Value](tree: Tree[Value]) -> Iterator[tuple[str, Value]]:
    if isinstance(tree, tuple):
        for child in tree:
            yield from _items(child)
    else:
        yield from tree.items()
