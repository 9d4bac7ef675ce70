"""Commits: the tree holds what a dictionary would, and no page is lost or used twice."""

import random

import pytest

from learnetcd.etcd.disk.bolt.bolt_file import BoltFile
from learnetcd.etcd.disk.bolt.database import Database
from learnetcd.etcd.disk.bolt.free_pages import FreePages, free_pages
from learnetcd.etcd.disk.bolt.page import LEAF, Child, Leaf, Pair
from learnetcd.etcd.disk.errors import DataRefused, DiskFailed, Locked
from learnetcd.etcd.disk.memory_files import Fault, MemoryFiles
from tests.etcd.disk.bolt.files import THEIRS, contents, one_leaf, opened, theirs

LENGTHS = [0, 10, 100, 100, 100, 900, 6000]


def some_changes(chance, share_deleted, keys=300):
    """Changes of one commit: few or many, large and small."""
    for _ in range(chance.choice([1, 5, 40])):
        key = b"%04d" % chance.randrange(keys) * chance.choice([1, 1, 1, 40])
        value = chance.randbytes(chance.choice(LENGTHS))
        yield chance.choice([b"a", b"b"]), key, None if chance.random() < share_deleted else value


def apply(model, changes):
    for name, key, value in changes:
        bucket = model.setdefault(name, {})
        if value is None:
            bucket.pop(key, None)
        else:
            bucket[key] = value


def depths(reading, page, first=b""):
    """The depth of each leaf; and each branch must know the first keys below it exactly.

    bbolt looks for them when it changes the tree.
    """
    elements = list(page.elements())
    assert [one.key for one in elements] == sorted({one.key for one in elements})
    assert not first or elements[0].key == first
    if page.kind == LEAF:
        return {0}
    assert len(elements) > 1
    assert all(isinstance(one, Child) for one in elements)
    below = [depths(reading, reading.page(one.page), one.key) for one in elements]
    return {1 + depth for depth in set().union(*below)}


@pytest.mark.parametrize("seed", range(3))
def test_the_tree_holds_what_a_dictionary_would_and_stays_even(seed):
    chance = random.Random(seed)
    bolt, model = opened(b""), {}
    for step in range(40):
        changes = list(some_changes(chance, 0.3 if step < 25 else 0.95))
        bolt.commit(changes)
        apply(model, changes)
        with bolt.read() as reading:
            assert contents(reading) == model
            free_pages(reading)
            for name in model:
                assert len(depths(reading, reading.root.find(name)[1])) == 1
    everything = [(name, key, None) for name, bucket in model.items() for key in bucket]
    bolt.commit(everything)
    assert contents(bolt.read()) == {b"a": {}, b"b": {}}


@pytest.mark.parametrize("seed", range(3))
def test_a_high_tree_with_few_keys_in_each_page_stays_even(seed):
    """Keys of 900 bytes: four in a branch. Whole branches go, and some keep one child."""
    chance = random.Random(seed)
    bolt = opened(b"")
    keys = [b"%0900d" % number for number in range(200)]
    model = {b"a": dict.fromkeys(keys, b"")}
    bolt.commit((b"a", key, b"") for key in keys)
    for _ in range(25):
        first = chance.randrange(200)
        changes = [(b"a", key, None) for key in keys[first : first + chance.choice([1, 9, 60])]]
        changes.append((b"a", chance.choice(keys), b""))
        bolt.commit(changes)
        apply(model, changes)
        with bolt.read() as reading:
            assert contents(reading) == model
            free_pages(reading)
            assert len(depths(reading, reading.root.find(b"a")[1])) == 1


@pytest.mark.parametrize("name", THEIRS)
def test_what_etcd_wrote_can_be_changed(name):
    bolt = opened(theirs(name))
    model = contents(bolt.read())
    changes = [(b"key", key, None) for key in list(model[b"key"])[::3]]
    changes += [(b"lease", b"%08d" % number, bytes(50)) for number in range(200)]
    bolt.commit(changes)
    apply(model, changes)
    assert contents(bolt.read()) == model
    free_pages(bolt.read())


def test_a_commit_writes_what_it_changes_and_not_the_file():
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


def test_keys_that_only_grow_fill_their_pages():
    bolt = opened(b"")
    for number in range(500):
        bolt.commit([(b"key", b"%08d" % number, bytes(100))])
    with bolt.read() as reading:
        assert reading.size - free_pages(reading).count * 4096 < 1.4 * 500 * (16 + 8 + 100)


def test_a_reader_goes_on_with_the_tree_of_its_time():
    bolt = opened(theirs("many"))
    before, reading = contents(bolt.read()), bolt.read()
    for number in range(30):
        bolt.commit([(b"key", key, None) for key in list(before[b"key"])[number::30]])
    assert contents(reading) == before
    assert contents(bolt.read())[b"key"] == {}


def test_the_pages_of_a_reader_are_used_again_when_it_has_ended():
    bolt = opened(theirs("many"))
    keys = list(contents(bolt.read())[b"key"])
    bolt = opened(b"".join(bolt.read().copy()))

    def change_all():
        for number in range(5):
            bolt.commit([(b"key", key, b"%d" % number * 50) for key in keys])
        return bolt.size

    change_all()
    reading = bolt.read()
    during = change_all()
    reading.close()
    assert change_all() == during


def test_a_copy_holds_the_same_and_can_be_opened():
    bolt = opened(theirs("compacted"))
    bolt.commit([(b"key", b"x", b"1")])
    reading = bolt.read()
    copy = b"".join(reading.copy())
    assert len(copy) == reading.size
    assert contents(opened(copy).read()) == contents(reading)


def test_free_neighbours_are_joined():
    free = FreePages()
    for page in (4, 6, 5, 9):
        free.give(page, 1)
    assert (free.count, free.take(4), free.take(2)) == (4, None, 4)
    assert {free.take(1), free.take(1)} == {6, 9}
    assert (free.take(1), free.count) == (None, 0)


# --- the file of a name -------------------------------------------------------------------------


@pytest.fixture
def files():
    files = MemoryFiles()
    files.make_folder("snap", 0o700)
    return files


def test_a_defragmented_file_is_short_and_locked_and_its_readers_go_on(files):
    database = Database(files, "snap/db")
    database.commit([(b"key", b"%08d" % number, bytes(100)) for number in range(3000)], [b"empty"])
    reading = database.read()
    before = contents(reading)
    database.commit([(b"key", b"%08d" % number, None) for number in range(10, 3000)])
    left, size = contents(database.read()), database.size
    database.defragment()
    assert (contents(database.read()), contents(reading)) == (left, before)
    assert (database.size < size / 10, list(left)) == (True, [b"empty", b"key"])
    with pytest.raises(Locked):
        Database(files, "snap/db")
    database.commit([(b"key", b"new", b"")])
    database.close()


def test_a_bucket_in_a_bucket_is_kept_and_not_lost_by_a_copy(files):
    inner = Pair(b"in", bytes(16) + Leaf([Pair(b"x", b"1")]).packed(), True)
    files.open("snap/db", create=True).write(0, bytes(one_leaf(Leaf([bucket_with(inner)]))))
    database = Database(files, "snap/db")
    database.commit([(b"out", b"key", b"2")])
    assert database.read().bucket(b"out").bucket(b"in").get(b"x") == b"1"
    with pytest.raises(DataRefused, match="the bucket b'out' contains a nested bucket"):
        database.defragment()
    assert database.read().bucket(b"out").bucket(b"in").get(b"x") == b"1"


def bucket_with(pair):
    return Pair(b"out", bytes(16) + Leaf([pair]).packed(), True)


def test_after_a_failed_sync_nothing_more_is_committed(files):
    database = Database(files, "snap/db")
    database.commit([(b"key", b"a", b"1")])
    files.faults = {len(files.calls) + 3: Fault.FAILS}
    with pytest.raises(OSError, match="Input/output error"):
        database.commit([(b"key", b"a", b"2")])
    calls = len(files.calls)
    with pytest.raises(DiskFailed, match="an earlier commit failed"):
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
