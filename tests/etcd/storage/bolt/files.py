"""What the tests of bolt files share."""

import gzip
import json

from learnetcd.etcd.storage.bolt.bolt_file import BoltFile
from learnetcd.etcd.storage.bolt.meta import PAGE_BYTES, Meta
from learnetcd.etcd.storage.memory_files import MemoryFiles
from tests.support.paths import VECTORS

BOLT = VECTORS / "bolt"
ETCD_FILES = json.loads((BOLT / "files.json").read_text(encoding="utf-8"))
"""What etcd says of the files that it wrote."""


def etcd_file_bytes(name):
    """The bytes of such a file."""
    return gzip.decompress((BOLT / f"{name}.db.gz").read_bytes())


def open_bolt(data):
    """An open file in memory."""
    file = MemoryFiles().open("db", create=True)
    file.write(0, bytes(data))
    return BoltFile(file)


def contents(reader):
    """All that is in all buckets."""
    return {name: dict(bucket.items()) for name, bucket in reader.root.buckets()}


def single_leaf_file(leaf, free_list=2**64 - 1, pages=3):
    """A file whose root is one leaf."""
    data = bytearray(pages * PAGE_BYTES)
    meta = Meta(PAGE_BYTES, 2, free_list, pages, 1).pack()
    data[PAGE_BYTES : PAGE_BYTES + len(meta)] = meta
    root = leaf.pack(2)
    data[2 * PAGE_BYTES : 2 * PAGE_BYTES + len(root)] = root
    return data
