r"""An interval tree: finds the key ranges that contain a key, without looking at the others.

It is a binary search tree, ordered by where the ranges begin. Each node also stores the highest end
in its subtree, so a search skips every subtree that ends at or before the key:

                 [f, h)  reach z
                /               \
        [a, c)  reach c          [m, z)  reach z        the search for n skips [a, c)

The tree is a *treap*: each node has a pseudo-random priority, and no child outranks its parent.
That keeps the expected depth logarithmic. Nodes are immutable, so a fork shares the whole tree.

Source: Cormen et al., Introduction to Algorithms, "Interval trees". etcd 3.4 builds the same on a
red-black tree (pkg/adt/interval_tree.go).
"""

from hashlib import blake2b

from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Interval:
    """A key range in the tree."""

    keys: KeyRange
    number: int
    """Chosen by the caller, and unique in the tree."""


@fast_dataclass(frozen=True, slots=True, eq=False)
class Tree:
    """A node with its subtrees. The empty tree is None."""

    interval: Interval
    priority: bytes
    left: Tree | None
    right: Tree | None
    reach: bytes | None
    """The highest end of a range in this tree; None if one has no end."""


def find_containing(tree: Tree | None, key: bytes) -> list[int]:
    """The numbers of all intervals that contain a key."""
    numbers: list[int] = []
    while tree is not None and (tree.reach is None or key < tree.reach):
        keys = tree.interval.keys
        if key < keys.low:
            tree = tree.left  # the ranges on the right begin even later
            continue
        numbers += find_containing(tree.left, key)
        if keys.high is None or key < keys.high:
            numbers.append(tree.interval.number)
        tree = tree.right
    return numbers


def insert(tree: Tree | None, interval: Interval) -> Tree | None:
    """Return a new tree with an interval added."""
    # A hash instead of a random number: the core is deterministic.
    priority = blake2b(b"%d" % interval.number, digest_size=8).digest()
    leaf = Tree(interval, priority, left=None, right=None, reach=interval.keys.high)
    left, right = split(tree, interval)
    return join(join(left, leaf), right)


def remove(tree: Tree | None, interval: Interval) -> Tree | None:
    """Return a new tree without an interval."""
    left, right = split(tree, interval)
    return join(left, right)


def split(tree: Tree | None, at: Interval) -> tuple[Tree | None, Tree | None]:
    """Split a tree into the intervals before `at` and those after it. `at` itself is dropped."""
    if tree is None:
        return None, None
    current = tree.interval
    if current.number == at.number:
        return tree.left, tree.right
    if (current.keys.low, current.number) < (at.keys.low, at.number):
        left, right = split(tree.right, at)
        return with_children(tree, tree.left, left), right
    left, right = split(tree.left, at)
    return left, with_children(tree, right, tree.right)


def join(left: Tree | None, right: Tree | None) -> Tree | None:
    """Join two trees. All intervals of `left` must come before those of `right`."""
    if left is None or right is None:
        return left or right
    if left.priority > right.priority:
        return with_children(left, left.left, join(left.right, right))
    return with_children(right, join(left, right.left), right.right)


def with_children(node: Tree, left: Tree | None, right: Tree | None) -> Tree:
    """Return a copy of a node with other subtrees, and with its reach recomputed."""
    reach = node.interval.keys.high
    for child in (left, right):
        if child is not None and reach is not None:
            reach = None if child.reach is None else max(reach, child.reach)
    return Tree(node.interval, node.priority, left, right, reach)
