"""The tree: immutable directories that contain files and other directories.

    /                          writing /a/b creates a new b, a new /a
      a                        and a new root; the old and new trees
        b = 1                  share everything else
        c = 2
      d = 3

A reference to a root is therefore a free point-in-time copy of the whole key space. Forks of the
store rely on this, as do snapshots that are being saved, and the watch hub, which needs the tree as
it was before a write.

A file is represented by its `Node`. A directory is a `Node` plus a `HashTrie` of children, so one
directory of 10,000 keys performs as well as 100 directories of 100 keys.

Source: etcd 2.3 store/node.go, which modifies its tree in place and copies it for each snapshot.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import TypeAlias

from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.path import split_key
from learnetcd.etcd.store_v2.trie import HashTrie
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True, eq=False)
class Directory:
    """A directory and its children."""

    node: Node
    children: HashTrie[Item]
    """The children, keyed by the last component of their path."""


Item: TypeAlias = Node | Directory
"""A file or a directory."""


def empty_directory(node: Node) -> Directory:
    """Create an empty directory."""
    return Directory(node, HashTrie())


def node_of(item: Item) -> Node:
    """The item's node as clients see it, without any children."""
    return item.node if isinstance(item, Directory) else item


def find(root: Directory, key: str) -> Item | None:
    """Return the item at `key`, or None if there is none."""
    item: Item | None = root
    for name in split_key(key):
        if not isinstance(item, Directory):
            return None
        item = item.children.get(name)
    return item


def with_item(directory: Directory, names: list[str], item: Item) -> Directory:
    """Return a new tree with `item` at the path `names`. Its parent directories must exist."""
    name, *rest = names
    if rest:
        child = directory.children.get(name)
        assert isinstance(child, Directory), f"{name} is not a directory in {directory.node.key}"
        item = with_item(child, rest, item)
    return Directory(directory.node, directory.children.with_item(name, item))


def without(directory: Directory, names: list[str]) -> Directory:
    """Return a new tree without the item at the path `names`."""
    name, *rest = names
    if not rest:
        return Directory(directory.node, directory.children.without(name))
    child = directory.children.get(name)
    assert isinstance(child, Directory), f"{name} is not a directory in {directory.node.key}"
    return Directory(directory.node, directory.children.with_item(name, without(child, rest)))


def walk_nodes(item: Item) -> Iterator[Node]:
    """Yield every node in a tree, with parents before children and siblings in name order."""
    yield node_of(item)
    if isinstance(item, Directory):
        for _, child in item.children.items():
            yield from walk_nodes(child)


def build_listing(item: Item, now_ns: int, *, depth: int | None) -> Node:
    """Return an item as a client sees it, with `depth` levels of children (None for all).

    Differs: a directory listing is always sorted by key. etcd sorts it only with `sorted=true`, and
    otherwise returns the keys in random order.
    """
    node = node_of(item).with_ttl_at(now_ns)
    if not isinstance(item, Directory) or depth == 0:
        return node
    deeper = None if depth is None else depth - 1
    visible = [
        build_listing(child, now_ns, depth=deeper)
        for name, child in item.children.items()
        if not name.startswith("_")
    ]
    return replace(node, nodes=tuple(visible)) if visible else node
