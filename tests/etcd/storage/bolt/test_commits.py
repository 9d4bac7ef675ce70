"""Commits: the tree holds what a dictionary would, and no page is lost or used twice."""

import random

import pytest

from learnetcd.etcd.storage.bolt.bolt_file import BoltFile
from learnetcd.etcd.storage.bolt.database import Database
from learnetcd.etcd.storage.bolt.free_pages import FreePages, find_free_pages
from learnetcd.etcd.storage.bolt.page import LEAF, Child, Leaf, Pair
from learnetcd.etcd.storage.errors import CorruptDataError, DiskFailedError, FileLockedError
from learnetcd.etcd.storage.memory_files import Fault, MemoryFiles
from tests.etcd.storage.bolt.files import (
    ETCD_FILES,
    contents,
    etcd_file_bytes,
    open_bolt,
    single_leaf_file,
)

LENGTHS = [0, 10, 100, 100, 100, 900, 6000]


def random_changes(rng, share_deleted, keys=300):
    """Changes of one commit: few or many, large and small."""
    for _ in range(rng.choice([1, 5, 40])):
        key = b"%04d" % rng.randrange(keys) * rng.choice([1, 1, 1, 40])
        value = rng.randbytes(rng.choice(LENGTHS))
        yield rng.choice([b"a", b"b"]), key, None if rng.random() < share_deleted else value


def apply(model, changes):
    for name, key, value in changes:
        bucket = model.setdefault(name, {})
        if value is None:
            bucket.pop(key, None)
        else:
            bucket[key] = value


def depths(reader, page, first=b""):
    """The depth of each leaf; and each branch must know the first keys below it exactly.

    bbolt looks for them when it changes the tree.
    """
    elements = list(page.elements())
    assert [element.key for element in elements] == sorted({element.key for element in elements})
    assert not first or elements[0].key == first
    if page.kind == LEAF:
        return {0}
    assert len(elements) > 1
    assert all(isinstance(element, Child) for element in elements)
    below = [depths(reader, reader.page(element.page), element.key) for element in elements]
    return {1 + depth for depth in set().union(*below)}


@pytest.mark.parametrize("seed", range(3))
def test_tree_matches_a_dict_and_stays_balanced(seed):
    rng = random.Random(seed)
    bolt, model = open_bolt(b""), {}
    for step in range(40):
        changes = list(random_changes(rng, 0.3 if step < 25 else 0.95))
        bolt.commit(changes)
        apply(model, changes)
        with bolt.read() as reader:
            assert contents(reader) == model
            find_free_pages(reader)
            for name in model:
                assert len(depths(reader, reader.root.find(name)[1])) == 1
    everything = [(name, key, None) for name, bucket in model.items() for key in bucket]
    bolt.commit(everything)
    assert contents(bolt.read()) == {b"a": {}, b"b": {}}


@pytest.mark.parametrize("seed", range(3))
def test_deep_tree_with_large_keys_stays_balanced(seed):
    """Keys of 900 bytes: four in a branch. Whole branches go, and some keep one child."""
    rng = random.Random(seed)
    bolt = open_bolt(b"")
    keys = [b"%0900d" % number for number in range(200)]
    model = {b"a": dict.fromkeys(keys, b"")}
    bolt.commit((b"a", key, b"") for key in keys)
    for _ in range(25):
        first = rng.randrange(200)
        changes = [(b"a", key, None) for key in keys[first : first + rng.choice([1, 9, 60])]]
        changes.append((b"a", rng.choice(keys), b""))
        bolt.commit(changes)
        apply(model, changes)
        with bolt.read() as reader:
            assert contents(reader) == model
            find_free_pages(reader)
            assert len(depths(reader, reader.root.find(b"a")[1])) == 1


@pytest.mark.parametrize("name", ETCD_FILES)
def test_file_written_by_etcd_can_be_modified(name):
    bolt = open_bolt(etcd_file_bytes(name))
    model = contents(bolt.read())
    changes = [(b"key", key, None) for key in list(model[b"key"])[::3]]
    changes += [(b"lease", b"%08d" % number, bytes(50)) for number in range(200)]
    bolt.commit(changes)
    apply(model, changes)
    assert contents(bolt.read()) == model
    find_free_pages(bolt.read())


def test_commit_writes_only_the_changed_pages():
    files = MemoryFiles()
    bolt = BoltFile(files.open("db", create=True))
    bolt.commit((b"key", b"%08d" % number, bytes(100)) for number in range(20_000))
    size = bolt.size
    before = len(files.calls)
    for number in range(0, 20_000, 1000):
        bolt.commit([(b"key", b"%08d" % number, b"new")])
    pages = [call for call in files.calls[before:] if call.startswith("write")]
    assert len(pages) == 20 * 5, "a leaf, two branches, the root and a meta page"
    assert bolt.size < size + 10 * 4096


def test_ascending_keys_fill_their_pages():
    bolt = open_bolt(b"")
    for number in range(500):
        bolt.commit([(b"key", b"%08d" % number, bytes(100))])
    with bolt.read() as reader:
        assert reader.size - find_free_pages(reader).count * 4096 < 1.4 * 500 * (16 + 8 + 100)


def test_reader_keeps_its_snapshot_during_commits():
    bolt = open_bolt(etcd_file_bytes("many"))
    before, reader = contents(bolt.read()), bolt.read()
    for number in range(30):
        bolt.commit([(b"key", key, None) for key in list(before[b"key"])[number::30]])
    assert contents(reader) == before
    assert contents(bolt.read())[b"key"] == {}


def test_the_pages_of_a_reader_are_used_again_when_it_has_ended():
    bolt = open_bolt(etcd_file_bytes("many"))
    keys = list(contents(bolt.read())[b"key"])
    bolt = open_bolt(b"".join(bolt.read().copy()))

    def change_all():
        for number in range(5):
            bolt.commit([(b"key", key, b"%d" % number * 50) for key in keys])
        return bolt.size

    change_all()
    reader = bolt.read()
    during = change_all()
    reader.close()
    assert change_all() == during


def test_copy_has_the_same_contents_and_can_be_opened():
    bolt = open_bolt(etcd_file_bytes("compacted"))
    bolt.commit([(b"key", b"x", b"1")])
    reader = bolt.read()
    copy = b"".join(reader.copy())
    assert len(copy) == reader.size
    assert contents(open_bolt(copy).read()) == contents(reader)


def test_adjacent_free_pages_are_merged():
    free = FreePages()
    for page in (4, 6, 5, 9):
        free.free(page, 1)
    assert (free.count, free.allocate(4), free.allocate(2)) == (4, None, 4)
    assert {free.allocate(1), free.allocate(1)} == {6, 9}
    assert (free.allocate(1), free.count) == (None, 0)


# --- the file of a name -------------------------------------------------------------------------


@pytest.fixture
def files():
    files = MemoryFiles()
    files.make_folder("snap", 0o700)
    return files


def test_defragment_shrinks_the_file_and_keeps_its_lock_and_readers(files):
    database = Database(files, "snap/db")
    database.commit([(b"key", b"%08d" % number, bytes(100)) for number in range(3000)], [b"empty"])
    reader = database.read()
    before = contents(reader)
    database.commit([(b"key", b"%08d" % number, None) for number in range(10, 3000)])
    remaining, size = contents(database.read()), database.size
    database.defragment()
    assert (contents(database.read()), contents(reader)) == (remaining, before)
    assert (database.size < size / 10, list(remaining)) == (True, [b"empty", b"key"])
    with pytest.raises(FileLockedError):
        Database(files, "snap/db")
    database.commit([(b"key", b"new", b"")])
    database.close()


def test_nested_bucket_survives_commits_and_blocks_defragmentation(files):
    inner = Pair(b"in", bytes(16) + Leaf([Pair(b"x", b"1")]).pack(), True)
    files.open("snap/db", create=True).write(0, bytes(single_leaf_file(Leaf([bucket_with(inner)]))))
    database = Database(files, "snap/db")
    database.commit([(b"out", b"key", b"2")])
    assert database.read().bucket(b"out").bucket(b"in").get(b"x") == b"1"
    with pytest.raises(CorruptDataError, match="the bucket b'out' contains a nested bucket"):
        database.defragment()
    assert database.read().bucket(b"out").bucket(b"in").get(b"x") == b"1"


def bucket_with(pair):
    return Pair(b"out", bytes(16) + Leaf([pair]).pack(), True)


def test_after_a_failed_sync_nothing_more_is_committed(files):
    database = Database(files, "snap/db")
    database.commit([(b"key", b"a", b"1")])
    files.faults = {len(files.calls) + 3: Fault.FAILS}
    with pytest.raises(OSError, match="Input/output error"):
        database.commit([(b"key", b"a", b"2")])
    calls = len(files.calls)
    with pytest.raises(DiskFailedError, match="an earlier commit failed"):
        database.commit([(b"key", b"a", b"3")])
    assert len(files.calls) == calls
    assert contents(database.read()) == {b"key": {b"a": b"1"}}


def test_a_disk_that_is_full_leaves_the_old_file_as_it_was(files):
    database = Database(files, "snap/db")
    database.commit([(b"key", b"a", b"1")])
    files.faults = {len(files.calls) + 3: Fault.NO_SPACE}
    with pytest.raises(OSError, match="No space left"):
        database.defragment()
    assert files.names("snap") == ["db"]
    database.commit([(b"key", b"b", b"2")])
    assert contents(database.read()) == {b"key": {b"a": b"1", b"b": b"2"}}
