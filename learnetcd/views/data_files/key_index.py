"""An index of a store: which key each stored version belongs to, and totals for each key.

It holds no values, so its size does not depend on theirs.
"""

from array import array
from collections.abc import Callable
from dataclasses import dataclass

from learnetcd.etcd.member.namespace import CLIENTS, to_client_path
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import find, walk_nodes
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.text import text_to_bytes

NO_POSITION = -1


@dataclass(slots=True)
class KeyTotals:
    """One key, summed over its stored versions."""

    key: bytes
    versions: int = 0
    total_bytes: int = 0
    size: int | None = None
    """The size of its latest value, or None if it was deleted."""
    latest: int = NO_POSITION
    """The position of its latest version in the `KeyIndex`."""


class KeyIndex:
    """The stored versions in order of revision. A *position* counts them from 0."""

    def __init__(self, unit: str, load: Callable[[int, int], KeyValue | None]) -> None:
        """Start empty. `load` reads a version from the file, given its main and sub revision."""
        self.unit = unit
        """`revision`, or `index` for the v2 store."""
        self._load = load
        self.compacted = 0
        """The revision of the last compaction, or 0."""
        self.totals: dict[bytes, KeyTotals] = {}
        self.keys: list[KeyTotals] = []
        """For each version, its key. All versions of a key share one object."""
        self.revisions = array("Q")
        self._sub_revisions = array("Q")
        self.previous = array("q")
        """For each version, the position of the same key's version before it."""

    def __len__(self) -> int:
        """The number of versions."""
        return len(self.keys)

    def add(self, main: int, sub: int, key: bytes, size: int | None) -> None:
        """Append a version. A tombstone has no size."""
        totals = self.totals.get(key)
        if totals is None:
            totals = self.totals[key] = KeyTotals(key)
        self.previous.append(totals.latest)
        totals.versions += 1
        totals.total_bytes += size or 0
        totals.size = size
        totals.latest = len(self.keys)
        self.keys.append(totals)
        self.revisions.append(main)
        self._sub_revisions.append(sub)

    def load(self, position: int) -> KeyValue | None:
        """Read a version, whose `version` is 0 for a tombstone. None if it has left the file."""
        return self._load(self.revisions[position], self._sub_revisions[position])


def index_v2_store(store: Store) -> KeyIndex:
    """Index the clients' keys in a v2 store, which has only their latest versions."""
    root = find(store.root, CLIENTS)
    nodes = []
    if root is not None:
        nodes = [node for node in walk_nodes(root) if not node.is_dir]
    versions = [
        KeyValue(
            text_to_bytes(to_client_path(node.key)),
            node.created_index,
            node.modified_index,
            version=1,
            value=text_to_bytes(node.value or ""),
        )
        for node in sorted(nodes, key=lambda node: node.modified_index)
    ]
    # The v2 store has no sub revisions, so that number holds the position in `versions` instead.
    index = KeyIndex("index", lambda _, position: versions[position])
    for position, kv in enumerate(versions):
        index.add(kv.mod_revision, position, kv.key, len(kv.value))
    return index
