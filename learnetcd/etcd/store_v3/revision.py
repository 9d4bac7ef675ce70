"""Revisions: the logical clock that orders all changes.

The key space numbers its transactions. All changes in a transaction share its *main* revision, and
are distinguished by a *sub* revision that starts at 0:

    put a                       (2, 0)      an empty key space has revision 1
    put b                       (3, 0)
    txn: put a, delete b        (4, 0)  (4, 1)

etcd's `db` file stores each change with its revision as the key, so the changes are sorted
chronologically:

    00 00 00 00 00 00 00 04  5f  00 00 00 00 00 00 00 01  74
    main, 8 bytes            _   sub, 8 bytes             t: a tombstone, the key was deleted

Source: etcd 3.4 mvcc/revision.go, mvcc/kvstore.go (appendMarkTombstone).
"""

from struct import Struct
from typing import NamedTuple

KEY_FORMAT = Struct(">QcQ")
TOMBSTONE = b"t"


class Revision(NamedTuple):
    """When a key was changed. Revisions sort chronologically."""

    main: int
    """The transaction's number."""
    sub: int = 0
    """The change's position within the transaction."""

    def encode(self) -> bytes:
        """Encode the revision as a 17-byte database key."""
        return KEY_FORMAT.pack(self.main, b"_", self.sub)


def read_revision(data: bytes) -> tuple[Revision, bool]:
    """Decode a database key into a revision and a tombstone flag."""
    main, _, sub = KEY_FORMAT.unpack_from(data)
    return Revision(main, sub), data[KEY_FORMAT.size :] == TOMBSTONE
